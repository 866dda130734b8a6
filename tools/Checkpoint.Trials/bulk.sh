#!/usr/bin/env bash
# Small writes and heartbeats beside large writes: a C program at each of three hosts overwrites a section of 64 MiB again and again, another one writes 64 bytes.
# usage: tools/Checkpoint.Trials/bulk.sh [--minutes N]     (10 minutes)
# Prints what the writes took, and the gaps between heartbeats as `checkpoint status` shows them. Exit code 0 when the small writes' p50 is below ten times what it is
# alone, their p99 below 50 ms, and p99.9 of the gaps below 300 ms on every link. Everything it writes is in .run/bulk. Ports 4731 to 4733.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/hosts.sh
. tools/Checkpoint.Trials/measure.sh

minutes=10
read_options minutes "" "$@"
rm -rf "$run"
build_host .
build_measure >&2
./checkpoint --help >/dev/null
trap stop_hosts EXIT # Programs end with their hosts.
start_hosts "$PWD" hosts
place=$run/hosts

measure_at "$place" 1 warm sync-write 64 1 20 >/dev/null # What runs often is compiled by then.
measure_at "$place" 1 alone sync-write 64 1 10 >"$run/64-B-alone"
large=()
for i in 1 2 3; do
  measure_at "$place" "$i" "large$i" sync-write $((64 << 20)) 1 $((minutes * 60)) >"$run/64-MiB-node$i" &
  large+=($!)
done
measure_at "$place" 1 beside sync-write 64 1 $((minutes * 60)) >"$run/64-B-beside"
for pid in "${large[@]}"; do wait "$pid"; done

echo "writes           calls  a second    p50 ms    p99 ms   longest"
for file in "$run"/64-*; do
  awk -v name="${file##*/}" '{ printf "%-12s %9d %9.1f %9.3f %9.3f %9.1f\n", name, $1, $2, $3 / 1000, $4 / 1000, $5 / 1000 }' "$file"
done
gap=$(for i in 1 2 3; do ./checkpoint --socket "$place/.run/node$i/checkpoint.sock" status --json; done | grep -o '"p999": *[0-9]*' | tr -d ' ' | cut -d: -f2 | sort -n | tail -1)
read -r _ _ alone _ <"$run/64-B-alone"
read -r _ _ p50 p99 _ <"$run/64-B-beside"
awk -v alone="$alone" -v p50="$p50" -v p99="$p99" -v gap="$gap" 'BEGIN {
  printf "small writes: p50 %.1f times what it is alone, p99 %.1f ms; heartbeat gaps: p99.9 %.0f ms on the worst link\n", p50 / alone, p99 / 1000, gap / 1e6
  exit !(p50 < 10 * alone && p99 < 50000 && gap < 3e8) }'
