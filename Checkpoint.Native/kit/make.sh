#!/usr/bin/env bash
# make.sh FOLDER [ARGUMENT...]: runs make in the current directory with OUT=FOLDER. Both build.sh scripts end here.
set -euo pipefail
out=$1
shift

command -v make >/dev/null || { echo "build.sh: GNU make is missing: apt-get install make" >&2; exit 1; }
mkdir -p "$out"
# Without the lock, one build could link objects that another has only half written.
exec {lock}>"$out/lock"
flock "$lock"

# make cannot handle spaces, colons and the like in file names, so it reaches such a folder through a file descriptor.
if [[ ! $out =~ ^[[:alnum:]_./+-]+$ ]]; then
  exec {folder}<"$out"
  out=/dev/fd/$folder
fi

# The options and variables of a calling make, such as a package build, are not meant for this one.
unset MAKEFLAGS MFLAGS MAKELEVEL
CC=${CC:-gcc} exec make --silent --no-print-directory --jobs="$(nproc)" OUT="$out" "$@"
