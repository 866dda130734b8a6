#!/usr/bin/env bash
# Installs the JavaScript libraries of RedisLibrarySpecs into .build/redis-libraries, unless they are already there.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

wanted=Checkpoint.Tests/Redis/Libraries/package.json
folder=$PWD/.build/redis-libraries

# This copy is made last, so an installation that was interrupted is repeated.
installed=$folder/node_modules/.installed-package.json

mkdir -p "$folder"

# Two test runs in one checkout must not install at the same time.
exec 9>"$folder/lock"
flock 9

if cmp --silent "$wanted" "$installed"; then
  exit 0
fi

cp "$wanted" "$folder/package.json"
npm install --prefix "$folder" --engine-strict --ignore-scripts --no-audit --no-fund --prefer-offline --loglevel=error
cp "$wanted" "$installed"
