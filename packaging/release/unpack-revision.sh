#!/usr/bin/env bash
# Writes the sources of an earlier commit into a folder, so that this checkout's SDK builds them for its own runtime.
# usage: packaging/release/unpack-revision.sh COMMIT FOLDER
set -euo pipefail

[[ $# = 2 ]] || { sed -n '2,3s/^# //p' "$0" >&2; exit 2; }
folder=$(realpath -m "$2")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

framework_of() { sed -n 's:.*<TargetFramework>\(.*\)</TargetFramework>.*:\1:p' "$1/Directory.Build.props"; }

mkdir -p "$folder"
git archive "$1" | tar -x -C "$folder"
cp global.json "$folder"
earlier=$(framework_of "$folder")
grep -rlIZF "$earlier" "$folder" | xargs -0 sed -i "s/$earlier/$(framework_of .)/g"

# A later SDK has warnings that those sources could not know.
sed -i '/TreatWarningsAsErrors>/d' "$folder/Directory.Build.props"
