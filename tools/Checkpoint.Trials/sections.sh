#!/usr/bin/env bash
# How many sections of 64 bytes eight C clients create a second, at the first of three hosts: of this build and of another revision, by turns.
# usage: tools/Checkpoint.Trials/sections.sh --against REVISION [--rounds N] [--warm N]
#   (5 rounds with new hosts; in each a turn of 2 s counts, after 10 in which the hosts compile what runs often)
# Everything it writes is in .run/sections and .build/revisions. Ports 4731 to 4733.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/hosts.sh
. tools/Checkpoint.Trials/measure.sh

against="" rounds=5 warm=10 texts=against
read_options "rounds warm" "" "$@"
[ -n "$against" ] && [ "$rounds" -gt 0 ] || { echo "sections.sh: it needs --against REVISION, and a round" >&2; exit 2; }
rm -rf "$run"
build_host .
build_measure >&2
build_revision "$against"
"$other/Checkpoint.Native/build.sh" >&2

trap stop_hosts EXIT

# ROOT NAME: sets $rate. Its hosts run alone: those of an old revision are busy at rest, and for seconds after a load.
measure() {
  local turn
  start_hosts "$1" "$2"
  for ((turn = 0; turn <= warm; turn++)); do
    rate=$(LD_LIBRARY_PATH=$1/Checkpoint.Native/build measure_at "$run/$2" 1 "turn$turn" create 64 8 2 | cut -d' ' -f2)
  done
  stop_hosts
}

for ((round = 1; round <= rounds; round++)); do
  measure "$PWD" this
  this=$rate
  measure "$PWD/$other" other
  echo "round $round: $this a second, $commit $rate" | tee -a "$run/figures"
done
median() { cut -d' ' -f"$1" "$run/figures" | sort -n | sed -n "$(((rounds + 1) / 2))p"; }
awk -v this="$(median 3)" -v that="$(median 7)" 'BEGIN { printf "medians: %.0f and %.0f a second, %.1f times as many\n", this, that, this / that }'
