#!/bin/sh
# tree.sh MUSTER RUNS PREFIX [ROOT]: puts MUSTER and what belongs to it below PREFIX, such as /usr/local, in ROOT if it
# is for another system. RUNS is the same program for this machine.
set -eu
muster=$1 runs=$(realpath "$2") prefix=$3 dir=${4-}$3
umask 022
here=$(dirname "$0")
share=$dir/share
mkdir -p "$dir/bin" "$dir/lib/systemd/system" "$share/bash-completion/completions" "$share/zsh/site-functions" \
  "$share/fish/vendor_completions.d" "$share/doc/muster"
install -m 755 "$muster" "$dir/bin/muster"
sed "s|/usr/local/bin|$prefix/bin|" "$here/../../deploy/muster.service" >"$dir/lib/systemd/system/muster.service"
install -m 644 "$here/../../LICENSE" "$share/doc/muster/LICENSE"
"$runs" version | cut -d " " -f 2 >"$share/doc/muster/VERSION"
"$runs" completion bash >"$share/bash-completion/completions/muster"
"$runs" completion zsh >"$share/zsh/site-functions/_muster"
"$runs" completion fish >"$share/fish/vendor_completions.d/muster.fish"
# The example settings are those that muster init makes, for where the unit looks for them.
made=$(mktemp -d)
trap 'rm -rf "$made"' EXIT
"$runs" init "$made" >/dev/null
sed "s|$made/data|/var/lib/muster|; s|$made|/etc/muster|" "$made/muster.yaml" >"$share/doc/muster/muster.yaml"
