#!/usr/bin/env bash
# Builds the NuGet libraries of the last release from the history, for "pack.sh --last-release".
# usage: packaging/release/last-release.sh FOLDER
set -euo pipefail
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

commit=41a6b612 # This is release 0.10.

fail() {
  echo "last-release.sh: $*" >&2
  exit 2
}

[[ $# = 1 && $1 != -* ]] || fail "usage: packaging/release/last-release.sh FOLDER"
output=$(realpath -m "$1")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
git cat-file -e "$commit^{commit}" || fail "this clone lacks the last release, $commit. Run: git fetch --unshallow"

sources=$(mktemp -d)
trap 'rm -rf "$sources"' EXIT
packaging/release/unpack-revision.sh "$commit" "$sources"
dotnet pack "$sources/packaging/libraries.slnf" -c Release -o "$output" -v quiet -nodeReuse:false -p:RunAnalyzers=false
