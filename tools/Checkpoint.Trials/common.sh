#!/usr/bin/env bash
# Sourced by the trials beside it: what each of them is given, builds and starts. Their first comment is their help.
set -euo pipefail
# Relative paths: a Unix socket's path is limited to 107 bytes, wherever this checkout lies.
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

trial=$(basename "$0" .sh)
build=.build/demo
run=.run/$trial
native=$PWD/Checkpoint.Native
seed=$((RANDOM * 32768 + RANDOM))
config=hocon/node1.conf inside=() texts=""

# "names of numbers" "names of switches" ARGUMENT...: --NAME N sets NAME to N, a switch to 1. --seed is always one of the numbers.
# $texts: names of those whose value is any text.
read_options() {
  local numbers=" seed $1 " switches=" $2 " name
  shift 2
  while [ $# -gt 0 ]; do
    name=${1#--}
    if [ "$1" = --help ] || [ "$1" = -h ]; then
      sed -n '2,/^[^#]/s/^# \{0,1\}//p' "tools/Checkpoint.Trials/$trial.sh"
      exit 0
    elif [[ $1 == --* && $numbers == *" $name "* ]]; then
      [[ ${2:-} =~ ^[0-9]{1,9}$ ]] || { echo "$trial.sh: $1 needs a number" >&2; exit 2; }
      printf -v "$name" %s "$2"
      shift
    elif [[ $1 == --* && " $texts " == *" $name "* ]]; then
      [ $# -gt 1 ] || { echo "$trial.sh: $1 needs a value" >&2; exit 2; }
      printf -v "$name" %s "$2"
      shift
    elif [[ $1 == --* && $switches == *" $name "* ]]; then
      printf -v "$name" %s 1
    else
      echo "$trial.sh: $1? (--help)" >&2
      exit 2
    fi
    shift
  done
}

# Hosts, the trial, the C library, and each C source named: as $run/programs/NAME. With $CHECKPOINT_IS_BUILT hosts and trial were built a moment ago.
build_all() {
  local project source
  rm -rf "$run"
  mkdir -p "$run/programs"
  for project in Checkpoint.Host tools/Checkpoint.Trials; do
    [ -n "${CHECKPOINT_IS_BUILT-}" ] || dotnet build "$project" -c Release --artifacts-path "$build" -v quiet -nologo
  done
  [ $# -eq 0 ] || "$native/build.sh"
  for source in "$@"; do
    gcc -std=c11 -D_GNU_SOURCE -O2 -Wall -Wextra -Werror -pthread -I"$native/include" "tools/Checkpoint.Trials/$source" \
      -o "$run/programs/$(basename "$source" .c)" -L"$native/build" -Wl,-rpath,"$native/build" -Wl,--as-needed -lSaCkpt
  done
}

# default|carrier: hosts have that profile. After build_all.
use_profile() {
  case $1 in
    default) ;;
    carrier)
      printf 'include "%s"\n' "$PWD/$config" "$PWD/hocon/$1.conf" >"$run/profile.conf"
      config=$run/profile.conf
      ;;
    *) echo "$trial.sh: --profile is default or carrier" >&2; exit 2 ;;
  esac
}

build_simulation() {
  dotnet build tools/Checkpoint.Simulation -c Release --artifacts-path "$build" -v quiet -nologo
}

# DIRECTORY [OPTION...]: the host of the sources there, which may be another revision's.
build_host() {
  (cd "$1" && dotnet build Checkpoint.Host -c Release --artifacts-path "$build" -v quiet -nologo "-clp:ErrorsOnly;NoSummary" "${@:2}")
}

# OPTION...: the trial itself, with the hosts of the checkout $hosts_of and by way of $inside where that is set. Where nothing is to be tidied up after it, this process becomes it: signals reach it.
run_trial() {
  local command=("${inside[@]}" "$build/bin/Checkpoint.Trials/release/Checkpoint.Trials" "$trial" "$@" --seed "$seed"
    --directory "$run" --host-program "${hosts_of:+$hosts_of/}$build/bin/Checkpoint.Host/release/checkpointd" --config "$config")
  [ -n "$(trap -p EXIT)" ] || exec "${command[@]}"
  "${command[@]}"
}
