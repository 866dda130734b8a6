#!/usr/bin/env bash
# How many sections of 64 bytes eight C clients create a second, at the first of three hosts: of this build and of another revision, by turns.
# usage: Checkpoint.Trials/sections.sh --against REVISION [--rounds N]     (5 rounds of 2 s, after 5 that do not count)
# Everything it writes is in .run/sections and .build/revisions. Ports 4731 to 4733 and 4741 to 4743.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. Checkpoint.Trials/hosts.sh
. Checkpoint.Trials/measure.sh

against="" rounds=5 texts=against
read_options rounds "" "$@"
[ -n "$against" ] && [ "$rounds" -gt 0 ] || { echo "sections.sh: it needs --against REVISION, and a round" >&2; exit 2; }
rm -rf "$run"
build_host .
build_measure >&2
build_revision "$against"
"$other/Checkpoint.Native/build.sh" >&2

ours=()
trap 'pids+=("${ours[@]}"); stop_hosts' EXIT
start_hosts "$PWD" this
ours=("${pids[@]}") pids=()
start_hosts "$PWD/$other" other 4

for ((round = -4; round <= rounds; round++)); do
  this=$(measure_at "$run/this" 1 "round$round" create 64 8 2 | cut -d' ' -f2)
  that=$(LD_LIBRARY_PATH=$other/Checkpoint.Native/build measure_at "$run/other" 1 "round$round" create 64 8 2 | cut -d' ' -f2)
  [ "$round" -lt 1 ] || echo "round $round: $this a second, $commit $that" | tee -a "$run/figures"
done
median() { cut -d' ' -f"$1" "$run/figures" | sort -n | sed -n "$(((rounds + 1) / 2))p"; }
awk -v this="$(median 3)" -v that="$(median 7)" 'BEGIN { printf "medians: %.0f and %.0f a second, %.1f times as many\n", this, that, this / that }'
