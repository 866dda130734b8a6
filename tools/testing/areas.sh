#!/usr/bin/env bash
# Prints the areas of the long suite whose folders are as they were at the commit BASE, one per line. Their tests have the trait Area.
# usage: areas.sh [BASE]. Without BASE it prints all areas.
set -euo pipefail

declare -A folders=(
  [Browser]="Checkpoint.Host/Http Checkpoint.Host/Overview Checkpoint.Tests/Web"
  [Packaging]="packaging pack.sh checkpoint tools/build Checkpoint.Host/Metrics Checkpoint.Tests/Packaging *.csproj *.props *.targets"
  [RedisLibraries]="src/Checkpoint.Redis Checkpoint.Host/Redis Checkpoint.Tests/Redis tools/Checkpoint.RedisLibraries"
  [Vendors]="Checkpoint.Native Checkpoint.Tests/Native"
)

[ $# -gt 0 ] || exec printf '%s\n' "${!folders[@]}"
for area in "${!folders[@]}"; do
  read -ra paths <<<"${folders[$area]}"
  changed=$(git -c safe.directory='*' diff --name-only --no-renames --merge-base "$1" -- "${paths[@]}")
  new=$(git -c safe.directory='*' ls-files --others --exclude-standard -- "${paths[@]}")
  [ -n "$changed$new" ] || echo "$area"
done | sort
