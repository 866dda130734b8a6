#!/usr/bin/env bash
# Two faults that ./checkpoint doctor has to find, with real hosts: one of another release, and one whose clock is 40 s ahead (by libfaketime).
# usage: tools/Checkpoint.Trials/doctor.sh [--other REVISION]     (HEAD~1, which is built as well)
# Prints what doctor says; exit code 0 when it has found what there was, and nothing else. Everything it writes is in .run/doctor and .build. Ports 4731 to 4733.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/hosts.sh
revision=HEAD~1 other=""
[ "${1:-}" != --other ] || { revision=${2:?doctor.sh: --other needs a revision}; shift 2; }
read_options "" "" "$@"
faketime=$(compgen -G '/usr/lib/*/faketime/libfaketimeMT.so.1') || { echo "$trial.sh: apt-get install libfaketime" >&2; exit 2; }

trap stop_hosts EXIT
build_host .
build_revision "$revision"
./checkpoint --help >/dev/null # Builds itself when it has changed.

root=$PWD program=$PWD/$build/bin/Checkpoint.Host/release/checkpointd
place=$PWD/$run/hosts failed=0
finds() { # how much, and a pattern for each
  local said count=$1 pattern
  shift
  said=$(cd "$place" && "$root/checkpoint" --socket .run/node1/checkpoint.sock doctor hocon/node1.conf --host-program "$program") || true
  printf '%s\n' "$said"
  [ "$(grep -c '^  next: ' <<<"$said")" = "$count" ] || { echo "FAULT: not $count findings"; failed=1; }
  for pattern in "$@"; do
    grep -q "$pattern" <<<"$said" || { echo "FAULT: nothing of $pattern"; failed=1; }
  done
}

echo "== three hosts of this build, with one clock"
start_hosts "$root" hosts
finds 0 "^nothing found"

echo "== node2 is of $commit, and node3's clock is 40 s ahead"
for i in 2 3; do
  kill "${pids[i - 1]}"
  wait "${pids[i - 1]}" || true
done
start_host "$root/$other" "$place" 2
launcher=(env "LD_PRELOAD=$faketime" FAKETIME=+40s FAKETIME_DONT_FAKE_MONOTONIC=1)
start_host "$root" "$place" 3
for i in 2 3; do await_host "$place" "$i"; done
finds 2 "release" "^the clocks of the hosts are \(39\|40\)\.. s apart"
exit "$failed"
