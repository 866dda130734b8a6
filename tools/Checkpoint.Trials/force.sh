#!/usr/bin/env bash
# Two of three hosts are silent at one blow, so that the third cannot know whether they are dead, and waits. An operator says that they are, by `checkpoint force`: how long until
# the third answers reads and takes writes again, and is the content there?
# usage: tools/Checkpoint.Trials/force.sh [--rounds N]     (10 rounds, some 2 minutes)
# Prints the seconds of each round, from the command's start: until it has ended, and until a read and a write by further commands were answered. Exit code 0 when nothing was
# wrong. Everything it writes is in .run/force. Ports 4731 to 4733.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/hosts.sh

rounds=10 failed=0
read_options rounds "" "$@"
checkpoint() { CHECKPOINT_SOCKET=$run/hosts/.run/node1/checkpoint.sock ./checkpoint "$@"; }
fault() { echo "FAULT: $*"; failed=1; }
end() {
  [ ${#pids[@]} -eq 0 ] || kill -KILL "${pids[@]}" 2>/dev/null || true # Also those that stand still.
  { wait; } 2>/dev/null # It would tell of each that was killed.
  pids=()
}
trap end EXIT

build_host .
./checkpoint --version >/dev/null # Built before anything is measured.
for ((round = 1; round <= rounds; round++)); do
  start_hosts "$PWD" hosts
  checkpoint put safCkpt=force key --text "round $round" >/dev/null
  kill -STOP "${pids[1]}" "${pids[2]}"
  while checkpoint status >/dev/null 2>&1; do sleep 0.1; done
  # Refused as long as they count as heard.
  until since=$EPOCHREALTIME && checkpoint force node2 node3 --yes >"$run/said" 2>&1; do
    grep -q 'has just sent a heartbeat' "$run/said" || { fault "round $round: $(<"$run/said")"; break; }
  done
  served=$EPOCHREALTIME
  [ "$(checkpoint get safCkpt=force key)" = "round $round" ] || fault "round $round: the content is not there"
  checkpoint put safCkpt=force key --text written >/dev/null || fault "round $round: no write is taken"
  awk -v round="$round" -v since="$since" -v served="$served" -v written="$EPOCHREALTIME" \
    'BEGIN { printf "round %d: %.2f s until it served, %.2f s until a read and a write were answered\n", round, served - since, written - since }'
  end
done
exit "$failed"
