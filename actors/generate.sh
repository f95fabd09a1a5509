#!/bin/sh
# Writes the Go code of the schemas below this directory. Needs protoc; the plugin is built from the version in go.mod.
set -eu
cd "$(dirname "$0")/.."
bin=$(mktemp -d)
trap 'rm -rf "$bin"' EXIT
go build -o "$bin/protoc-gen-go" google.golang.org/protobuf/cmd/protoc-gen-go
protoc --plugin="$bin/protoc-gen-go" --go_out=. --go_opt=module=muster $(find actors -name "*.proto" | sort)
