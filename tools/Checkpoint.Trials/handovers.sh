#!/usr/bin/env bash
# Handovers of `checkpoint run --active`: three hosts, each with one `run` of a script that leaves children and daemons (handovers/worker.sh).
# In turn the leader's `run` gets TERM, HUP and KILL, and its host is killed. Every worker holds one lock, so any overlap of two is detected.
# usage: tools/Checkpoint.Trials/handovers.sh [--handovers N]     (50 handovers, some 2 minutes)
# Exit code 0 when two workers never ran at once. Logs are in .run/handovers.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/hosts.bash

handovers=50 runs=()
read_options handovers "" "$@"
settings=(--set checkpoint.replication.detection=10s)

end() {
  kill -KILL "${runs[@]}" 2>/dev/null || true
  kill_hosts
}

fail() { echo "handovers.sh: $*; the logs are in $run" >&2; exit 1; }

await() { # WHAT COMMAND...
  local limit=$((SECONDS + 120))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$limit" ] || fail "waited 120 s for $1"
    sleep 0.05
  done
}

start_run() { # INDEX
  env --default-signal=HUP "$programs/checkpoint" run --active handovers --timeout 2m --socket "$run/hosts/.run/node$(($1 + 1))/checkpoint.sock" -- \
    tools/Checkpoint.Trials/handovers/worker.sh "$run/lock" "$1" >>"$run/workers" 2>>"$run/run$(($1 + 1)).log" &
  runs[$1]=$!
  disown
}

has_ended() { ! kill -0 "$1" 2>/dev/null; }

# Has another worker started since the last call? Sets $leader.
has_new_leader() {
  local lines
  mapfile -t lines <"$run/workers"
  [[ ${lines[*]} != *overlap* ]] || fail "TWO WORKERS at handover $handover ($fault)"
  [ "${#lines[@]}" -gt "$workers" ] || return 1
  workers=${#lines[@]}
  read -r _ leader _ <<<"${lines[-1]}"
}

prepare checkpointd checkpoint
: >"$run/workers"
trap end EXIT

start_hosts "$PWD" hosts
disown -a # The shell would report each kill.
for index in 0 1 2; do start_run "$index"; done
faults=(TERM HUP KILL host) fault=start handover=0 workers=0
await "the first worker" has_new_leader
for ((handover = 1; handover <= handovers; handover++)); do
  fault=${faults[(handover - 1) % 4]} victim=$leader
  if [ "$fault" = host ]; then kill -KILL "${pids[victim]}"; else kill "-$fault" "${runs[victim]}"; fi
  await "a successor after $fault" has_new_leader
  echo "handover $handover: $fault on node$((victim + 1)), node$((leader + 1)) leads"
  if [ "$fault" != host ]; then
    await "the end of run after $fault" has_ended "${runs[victim]}"
    start_run "$victim"
  elif [ "$handover" -lt "$handovers" ]; then
    start_host "$PWD" "$run/hosts" $((victim + 1))
    disown
    await_host "$run/hosts" $((victim + 1))
  fi
done
kill -KILL "${runs[@]}"
runs=()
await "the end of the last worker" flock --nonblock "$run/lock" true
echo "$handovers handovers, never two workers"
