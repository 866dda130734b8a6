#!/usr/bin/env bash
# Builds the programs of this checkout if their sources have changed, and otherwise takes a few milliseconds. Messages go to standard error.
#   programs.sh          the command line with the demonstration, in .build/cli/now
#   programs.sh --host   the host too, in .build/demo/bin/Checkpoint.Host/release
set -euo pipefail
cd "${BASH_SOURCE[0]%/*}/../.."
artifacts=$PWD/.build/demo
tools=$PWD/.build/cli
host_stamp=$artifacts/bin/Checkpoint.Host/release/stamp

# PATH...: the path, time and size of each file of a program. A file that differs, appears or disappears changes it.
sources() {
  find "$@" src/Checkpoint.{Abstractions,Protocol,Transport} Directory.{Build,Packages}.props global.json tools/build \
    \( -name bin -o -name obj \) -prune -o -type f -printf '%P %h %T@ %s\n' | LC_ALL=C sort
}

tool_sources=$(sources src/Checkpoint.{Cli,Demonstration,Launcher} Checkpoint.Client samples/WordCount \
  packaging/{etcd.env,haproxy.cfg,node.conf})
host_sources=""
[ "${1-}" != --host ] || host_sources=$(sources Checkpoint.{Actors,Host} src/Checkpoint.Redis hocon)

has_stamp() { [ -f "$1" ] && [ "$(<"$1")" = "$2" ]; }
is_tool_current() { has_stamp "$tools/now/stamp" "$tool_sources"; }
is_host_current() { [ -z "$host_sources" ] || has_stamp "$host_stamp" "$host_sources"; }

say() { echo "checkpoint: $1" >&2; }

# Turns MSBuild's output into a few lines, so that nobody wonders whether a first build hangs.
progress() {
  local line status
  while true; do
    IFS= read -r -t 20 line && status=0 || status=$?
    if [ "$status" -gt 128 ]; then
      say "  still building, after $SECONDS s"
    elif [ "$status" -ne 0 ]; then
      return 0
    else
      case $line in
        *"Determining projects to restore"*) say "  looking for packages; those that are missing are fetched" ;;
        *" -> "*) line=${line%% -> *} && say "  ${line##* } is built" ;;
        *precompiling*) say "  precompiling${line#*precompiling}" ;;
      esac
    fi
  done
}

build() { # WHAT PROJECTS
  say "building $1, once for these sources ..."
  . tools/build/sdk.bash
  # A build server that stays would keep the lock on descriptor 9.
  sdk build "$2" -c Release --artifacts-path "$artifacts" -p:RunAnalyzers=false -v minimal -tl:off 2>&1 9>&- |
    tee "$artifacts/log" | progress && return
  cat "$artifacts/log" >&2
  say "the build failed; its log is $artifacts/log"
  exit 70
}

# Each build of the command line gets a folder of its own, so that a running command keeps its files.
install_tool() {
  local next old unused
  next=$(date +%s)-$$
  cp -rp "$artifacts/bin/Checkpoint.Cli/release" "$tools/$next"
  printf '%s' "$tool_sources" >"$tools/$next/stamp"
  old=$(readlink "$tools/now" || true)
  ln -s "$next" "$tools/now.$$"
  mv -T "$tools/now.$$" "$tools/now"
  # The one before may be starting. An older one stays while it runs: "run --active" executes itself again for each term as leader.
  while IFS= read -r -d '' unused; do
    [ -n "$(find /proc/[0-9]*/exe -maxdepth 0 -lname "$unused/*" 2>/dev/null)" ] || rm -rf "$unused"
  done < <(find "$tools" -mindepth 1 -maxdepth 1 -type d ! -name "$next" ! -name "${old:-none}" -print0)
}

is_tool_current && is_host_current && exit 0
{ mkdir -p "$artifacts" "$tools" && exec 9>"$tools/lock"; } || {
  say "cannot build into $PWD/.build; build once as a user who may write there"
  exit 70
}
flock 9

# Another call may have built them while this one waited.
is_tool_current && is_host_current && exit 0
if is_host_current; then
  build "the command line" src/Checkpoint.Cli
else
  build "the host and the command line" tools/build/programs.slnf
  printf '%s' "$host_sources" >"$host_stamp"
fi
is_tool_current || install_tool
say "built in $SECONDS s"
