#!/usr/bin/env bash
# Runs ./run.sh again and again beside busy loops. It builds first, and starts the loops afterwards.
# usage: tools/Checkpoint.Trials/busy-demonstration.sh [--runs N] [--loops N] [--kills N] [--c]     (10 runs, 30 loops, 1 kill)
# Prints a line for each run; exit code 0 when the counts matched every time. Each run's output is in .run/busy-demonstration, with the logs of a failed one.
# shellcheck source=tools/Checkpoint.Trials/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

runs=10 loops=30 kills=1 c="" matched=0 pids=()
read_options "runs loops kills" c "$@"
rm -rf "$run"
mkdir -p "$run"
./run.sh ${c:+--c} >"$run/build.log" 2>&1 || { echo "$trial.sh: ./run.sh fails without load; see $run/build.log" >&2; exit 1; }

export CHECKPOINT_IS_BUILT=1 # Beside 30 loops, finding that nothing has changed takes the SDK minutes.

trap 'kill "${pids[@]}" 2>/dev/null || true' EXIT
for ((loop = 0; loop < loops; loop++)); do
  setpriv --pdeathsig KILL sh -c 'while :; do :; done' &
  pids+=($!)
done
for ((round = 1; round <= runs; round++)); do
  began=$SECONDS
  if ./run.sh ${c:+--c} --kills "$kills" --seed $((seed % 100000000 + round)) >"$run/$round.log" 2>&1; then
    matched=$((matched + 1))
  else
    cp -r .run/demo "$run/$round"
  fi
  echo "run $round, $((SECONDS - began)) s, load $(cut -d' ' -f1 /proc/loadavg): $(tail -n 1 "$run/$round.log")"
done
echo "$matched of $runs runs matched beside $loops busy loops"
[ "$matched" = "$runs" ]
