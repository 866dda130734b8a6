# shellcheck shell=bash
# Sourced by every trial: its build, and the options of a trial in shell, whose first comment is its help.
#   CHECKPOINT_TRIAL_PROGRAMS    a folder with checkpointd, checkpoint, Checkpoint.Trials and Checkpoint.Simulation; they are not built then
#   CHECKPOINT_TRIAL_DIRECTORY   takes the place of .run
set -Eeuo pipefail
# Relative paths: a Unix socket's path is limited to 107 bytes, wherever this checkout lies.
cd -P "$(dirname "${BASH_SOURCE[0]}")/../../.."
. tools/build/sdk.bash
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

trial=$(basename "$0" .sh)
# A command that fails silently must not end a trial without a word.
trap 'failure=$?; [[ $- != *e* ]] || echo "$trial.sh: exit code $failure at ${BASH_SOURCE[0]-}:$LINENO" >&2' ERR
build=.build/demo
run=.run/$trial
[ -z "${CHECKPOINT_TRIAL_DIRECTORY-}" ] || run=$(realpath --relative-to=. "$CHECKPOINT_TRIAL_DIRECTORY")/$trial
programs=$(realpath -m "${CHECKPOINT_TRIAL_PROGRAMS:-$build/programs}")
native=$PWD/Checkpoint.Native
seed=$(((RANDOM * 32768 + RANDOM) % 1000000000)) # An option takes at most nine digits.
config=hocon/node1.conf inside=() provided=() texts=""

usage_error() { echo "$trial.sh: $*" >&2; exit 2; }

need_root() { [ "$(id -u)" = 0 ] || usage_error "$1 needs root"; }

# "Debian packages" PROGRAM...
need() {
  local program
  for program in "${@:2}"; do
    command -v "$program" >/dev/null || usage_error "$program is missing: apt-get install $1"
  done
}

# NAME...: these options have to be above 0.
need_positive() {
  local name
  for name in "$@"; do [ "${!name}" -gt 0 ] || usage_error "--$name has to be at least 1"; done
}

# "names of numbers" "names of switches" ARGUMENT...: --NAME N sets NAME to N, a switch to 1. --seed is always one of the numbers,
# and fixes all that a trial draws but its ports and keys.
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
      printf -v "${name//-/_}" %s 1
    else
      echo "$trial.sh: $1? (--help)" >&2
      exit 2
    fi
    shift
  done
  RANDOM=$seed
}

# NAME...: checkpointd, checkpoint, or a project of tools/ or samples/, as $programs/NAME.
build_programs() {
  local name project
  [ -z "${CHECKPOINT_TRIAL_PROGRAMS-}" ] || return 0
  mkdir -p "$programs"
  for name in "$@"; do
    if [ "$name" = checkpoint ]; then
      ./checkpoint --version >/dev/null # It builds itself.
      ln -sfr checkpoint "$programs/$name"
    elif [ "$name" = checkpointd ]; then
      tools/build/programs.sh --host
      ln -sfr "$build/bin/Checkpoint.Host/release/$name" "$programs/$name"
    else
      project=tools/$name
      [ -d "$project" ] || project=samples/$name
      sdk build "$project" -c Release --artifacts-path "$build" -p:RunAnalyzers=false -v quiet "-clp:ErrorsOnly;NoSummary"
      ln -sfr "$build/bin/$name/release/$name" "$programs/$name"
    fi
  done
}

# NAME...: an empty $run, and these programs.
prepare() {
  echo "$trial.sh: --seed $seed" >&2
  rm -rf "$run"
  mkdir -p "$run/programs"
  build_programs "$@"
}

# SOURCE...: the C library, and each of these C programs as $run/programs/NAME.
build_c() {
  local source
  "$native/build.sh"
  for source in "$@"; do
    gcc -std=c11 -D_GNU_SOURCE -O2 -Wall -Wextra -Werror -pthread -I"$native/include" "tools/Checkpoint.Trials/$source" \
      -o "$run/programs/$(basename "$source" .c)" -L"$native/build" -Wl,-rpath,"$native/build" -Wl,--as-needed -lSaCkpt -lSaClm
  done
}
