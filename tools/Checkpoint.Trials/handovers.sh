#!/usr/bin/env bash
# Handovers of `checkpoint run --active`: three hosts, each with one `run` of a script that leaves children and daemons (handovers/worker.sh).
# In turn the leader's `run` gets TERM, HUP and KILL, and its host is killed. Every worker holds one lock, so any overlap of two is detected.
# usage: tools/Checkpoint.Trials/handovers.sh [--handovers N] [--programs FOLDER] [--directory FOLDER] [--ports "A B C"]     (50 handovers, some 2 minutes)
#   --programs FOLDER   has checkpointd and checkpoint; nothing is built
# Exit code 0 when two workers never ran at once. It writes to .run/handovers, or to --directory. Ports 4731 to 4733.
# shellcheck source=tools/Checkpoint.Trials/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

handovers=50 programs="" directory=$run ports="4731 4732 4733" texts="programs directory ports"
read_options handovers "" "$@"
read -ra port <<<"$ports"
hosts=() runs=()

end() {
  kill -KILL "${runs[@]}" "${hosts[@]}" 2>/dev/null || true
  { wait; } 2>/dev/null
}

fail() { echo "handovers.sh: $*; the logs are in $directory" >&2; exit 1; }

await() { # WHAT COMMAND...
  local limit=$((SECONDS + 120))
  until "${@:2}"; do
    [ "$SECONDS" -lt "$limit" ] || fail "waited 120 s for $1"
    sleep 0.05
  done
}

start_host() { # INDEX
  local node=node$(($1 + 1)) seeds
  printf -v seeds '"akka.tcp://checkpoint@127.0.0.1:%s",' "${port[@]}"
  rm -f "$directory/$node/ready"
  "$host_program" --config "hocon/$node.conf" --set "checkpoint.data-directory=$directory/$node" --set "checkpoint.secret-file=$directory/secret" \
    --set "checkpoint.journal.file=$directory/journal.db" --set "akka.remote.checkpoint-tcp.port=${port[$1]}" \
    --set "akka.cluster.seed-nodes=[${seeds%,}]" --set checkpoint.replication.detection=10s >>"$directory/$node.log" 2>&1 &
  hosts[$1]=$!
  disown # The shell would report each kill.
}

await_host() { await "node$(($1 + 1))" test -e "$directory/node$(($1 + 1))/ready"; }

start_run() { # INDEX
  env --default-signal=HUP "$command_line" run --active handovers --timeout 2m --socket "$directory/node$(($1 + 1))/checkpoint.sock" -- \
    tools/Checkpoint.Trials/handovers/worker.sh "$directory/lock" "$1" >>"$directory/workers" 2>>"$directory/run$(($1 + 1)).log" &
  runs[$1]=$!
  disown
}

has_ended() { ! kill -0 "$1" 2>/dev/null; }

# Has another worker started since the last call? Sets $leader.
has_new_leader() {
  local lines
  mapfile -t lines <"$directory/workers"
  [[ ${lines[*]} != *overlap* ]] || fail "TWO WORKERS at handover $handover ($fault)"
  [ "${#lines[@]}" -gt "$workers" ] || return 1
  workers=${#lines[@]}
  read -r _ leader _ <<<"${lines[-1]}"
}

if [ -n "$programs" ]; then
  host_program=$programs/checkpointd command_line=$programs/checkpoint
else
  build_host .
  ./checkpoint --version >/dev/null
  host_program=$build/bin/Checkpoint.Host/release/checkpointd command_line=./checkpoint
fi
[ "$directory" != "$run" ] || rm -rf "$run"
mkdir -p "$directory"
: >"$directory/workers"
trap end EXIT

for index in 0 1 2; do start_host "$index"; done
for index in 0 1 2; do await_host "$index"; done
for index in 0 1 2; do start_run "$index"; done
faults=(TERM HUP KILL host) fault=start handover=0 workers=0
await "the first worker" has_new_leader
for ((handover = 1; handover <= handovers; handover++)); do
  fault=${faults[(handover - 1) % 4]} victim=$leader
  if [ "$fault" = host ]; then kill -KILL "${hosts[victim]}"; else kill "-$fault" "${runs[victim]}"; fi
  await "a successor after $fault" has_new_leader
  echo "handover $handover: $fault on node$((victim + 1)), node$((leader + 1)) leads"
  if [ "$fault" != host ]; then
    await "the end of run after $fault" has_ended "${runs[victim]}"
    start_run "$victim"
  elif [ "$handover" -lt "$handovers" ]; then
    start_host "$victim"
    await_host "$victim"
  fi
done
kill -KILL "${runs[@]}"
runs=()
await "the end of the last worker" flock --nonblock "$directory/lock" true
echo "$handovers handovers, never two workers"
