#!/usr/bin/env bash
# Puts precompiled images of assemblies into a build's output. precompile.targets calls it.
# usage: precompile.sh CROSSGEN FRAMEWORK OPTIONS OUTPUT ASSEMBLY...
# All programs and configurations share the images in .build/precompiled, so each assembly is compiled once.
set -euo pipefail
export crossgen=$1 framework=$2 options=$3 output=${4%/}
cache=$(realpath -m "$(dirname "${BASH_SOURCE[0]}")/../../.build/precompiled")
export cache

precompile() { # ASSEMBLY
  local name hash image
  name=$(basename "$1" .dll)
  hash=$(sha256sum <<<"$crossgen $options $(sha256sum <"$1")")
  image=$cache/$name-${hash:0:16}.dll
  if [ ! -e "$image" ]; then
    find "$cache" -name "$name-*" -mtime +0 -delete
    # One thread for each assembly needs less CPU time than several threads for one.
    # shellcheck disable=SC2086 # The options are several words.
    "$crossgen" "$1" -o "$image.new" -r "$output/*.dll" -r "$framework/*.dll" -O --parallelism 1 $options >/dev/null
    mv "$image.new" "$image"
  fi
  cp -p --remove-destination "$image" "$output/$name.dll"
}
export -f precompile

mkdir -p "$cache"
# The projects of one build may need the same image at the same time.
exec 9>"$cache/lock"
flock 9
# The largest go first, so that all cores finish together.
stat --printf '%s %n\0' "${@:5}" | sort -znr | cut -zd ' ' -f 2- | xargs -0 -n 1 -P "$(nproc)" bash -efc 'precompile "$@"' bash
