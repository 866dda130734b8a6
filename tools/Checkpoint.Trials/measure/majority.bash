# shellcheck shell=bash
# Sourced by measure.sh for the figure majority.
rounds=10 failed=0
read_options rounds "" "$@"
need_positive rounds
checkpoint() { checkpoint_at 1 "$@"; }
wrong() { echo "WRONG: $*"; failed=1; }

prepare checkpointd checkpoint
trap kill_hosts EXIT
for ((round = 1; round <= rounds; round++)); do
  start_hosts "$PWD" hosts
  checkpoint put safCkpt=force key --text "round $round" >/dev/null
  kill -STOP "${pids[1]}" "${pids[2]}"
  while checkpoint status >/dev/null 2>&1; do sleep 0.1; done
  # Refused as long as they count as heard.
  until since=$EPOCHREALTIME && checkpoint force node2 node3 --yes >"$run/said" 2>&1; do
    grep -q 'has just sent a heartbeat' "$run/said" || { wrong "round $round: $(<"$run/said")"; break; }
  done
  served=$EPOCHREALTIME
  [ "$(checkpoint get safCkpt=force key)" = "round $round" ] || wrong "round $round: the content is not there"
  checkpoint put safCkpt=force key --text written >/dev/null || wrong "round $round: no write is taken"
  awk -v round="$round" -v since="$since" -v served="$served" -v written="$EPOCHREALTIME" \
    'BEGIN { printf "round %d: %.2f s until it served, %.2f s until a read and a write were answered\n", round, served - since, written - since }'
  kill_hosts
done
exit "$failed"
