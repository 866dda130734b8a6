#!/usr/bin/env bash
# What metrics cost: two clusters of three hosts, one with checkpoint.http.endpoint, whose hosts are asked for /metrics in each of its turns. A C program writes 1 KiB to each
# by turns, as ./checkpoint bench --peers does, when all hosts are warm.
# usage: tools/Checkpoint.Trials/metrics.sh [--rounds N] [--turns N]     (3 rounds with new hosts, of 10 turns of 3 s for each cluster; 1.6 minutes a round)
# Prints a line for each round, and the medians of all turns. Exit code 0 when metrics cost less than 5 % of the writes a second.
# Needs curl and libhiredis-dev. Everything it writes is in .run/metrics. Ports 4731 to 4733, 4741 to 4743 and 4751 to 4753.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/hosts.sh

rounds=3 turns=10
read_options "rounds turns" "" "$@"
build_all
"$native/build.sh"
gcc -std=c11 -D_GNU_SOURCE -O2 -Wall -Wextra -Werror -pthread -I"$native/include" -I"$native/bench" \
  tools/Checkpoint.Trials/Peers/*.c "$native"/bench/{loop,histogram,service}.c -o "$run/programs/measure" -L"$native/build" -Wl,-rpath,"$native/build" -lSaCkpt -lhiredis

declare -A hosts
stop_all() {
  pids=(${hosts[*]})
  stop_hosts
  hosts=()
}
trap stop_all EXIT

start() { # with|without
  local digit=3
  pids=() settings=()
  [ "$1" = without ] || digit=4 settings=("--set=checkpoint.http.endpoint=475@")
  start_hosts "$PWD" "$1" "$digit"
  hosts[$1]=${pids[*]}
}

# with|without MILLISECONDS: writes a second, µs of processor time of the three hosts for each
write() {
  local before after said
  before=$(ticks "$1")
  said=$("$run/programs/measure" checkpoint "$run/$1/.run/node1/checkpoint.sock" "safCkpt=$calls" sync-write 1024 1 "$2")
  after=$(ticks "$1")
  awk -v ticks=$((after - before)) '{ for (i = 4; i <= NF; i++) { split($i, bucket, ":"); n += bucket[2] }; printf "%.0f %.1f\n", n * 1e9 / $1, ticks * 1e4 / n }' <<<"$said"
}
ticks() { for pid in ${hosts[$1]}; do cat "/proc/$pid/stat"; done | awk '{ sub(/.*\) /, ""); sum += $12 + $13 } END { print sum }'; }

ask() { curl --silent --show-error --fail http://127.0.0.1:475{1,2,3}/metrics >/dev/null; }

median() { sort -n | awk '{ value[NR] = $1 } END { print (value[int((NR + 1) / 2)] + value[int(NR / 2) + 1]) / 2 }'; }
of() { awk -v kind="$1" -v column="$2" -v round="$3" '$1 == kind && (round == "" || $2 == round) { print $column }' "$run/figures" | median; } # with|without COLUMN [ROUND]
line() { # TITLE [ROUND]
  awk -v title="$1" -v a="$(of with 3 "${2:-}")" -v b="$(of without 3 "${2:-}")" -v c="$(of with 4 "${2:-}")" -v d="$(of without 4 "${2:-}")" 'BEGIN {
    printf "%-8s writes a second %6.0f with, %6.0f without metrics: %.3f   processor time each %6.1f and %6.1f us: %.3f\n", title, a, b, a / b, c, d, c / d; exit a / b < 0.95 }'
}

calls=0
for ((round = 1; round <= rounds; round++)); do
  start without
  start with
  write without 30000 >/dev/null & # Both at once: they only have to become warm.
  calls=$((calls + 1))
  write with 30000 >/dev/null
  wait $!
  for ((turn = 0; turn < turns; turn++)); do
    for kind in $( ((turn % 2)) && echo with without || echo without with); do
      [ "$kind" = without ] || ask &
      echo "$kind $round $(write "$kind" 3000)" >>"$run/figures"
      calls=$((calls + 1)) # Each turn has a checkpoint of its own.
    done
  done
  line "round $round" "$round" || true
  stop_all
done
line "all"
