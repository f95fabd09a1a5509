#!/usr/bin/env sh
# Runs the C# client's own tests and the conformance suite on .NET. The arguments go to the suite.
set -eu
cd "$(dirname "$0")/../../.."

# DOTNET selects an installed SDK. By default, micromamba installs one in bin/dotnet.
if [ -z "${DOTNET:-}" ]; then
  DOTNET=$PWD/bin/dotnet/lib/dotnet/dotnet
  if [ ! -x "$DOTNET" ]; then
    command -v micromamba >/dev/null 2>&1 || {
      echo "Install micromamba, which then gets .NET from conda-forge, or set DOTNET to the dotnet program" >&2
      exit 1
    }
    rm -rf bin/dotnet
    micromamba create --quiet --yes --prefix "$PWD/bin/dotnet" --override-channels --channel conda-forge dotnet-sdk=10
  fi
fi

out=$PWD/bin/dotnet-build
export DOTNET_CLI_HOME="$out" DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false
export DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1 DOTNET_SKIP_WORKLOAD_INTEGRITY_CHECK=1
export DOTNET_ADD_GLOBAL_TOOLS_TO_PATH=false DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_LTTNG=0
mkdir -p "$out"

build() { # NAME SOURCES
  "$DOTNET" build clients/csharp/dotnet --disable-build-servers --verbosity quiet --configuration Release \
    --artifacts-path "$out/$1-objects" --output "$out/$1" --property:Sources="$PWD/$2"
}
build tests clients/csharp/testdata
build adapter test/conformance/adapters/csharp

"${GO:-go}" test -count=1 ./clients/csharp -run TestClient -runner "$DOTNET $out/tests/Program.dll"
"${GO:-go}" test -count=1 -timeout 30m ./test/conformance -adapter "$DOTNET $out/adapter/Program.dll" "$@"
