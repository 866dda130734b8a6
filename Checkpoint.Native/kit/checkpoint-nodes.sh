#!/usr/bin/env bash
# Our file for `conformance --nodes`: three hosts on this machine. docs/CONFORMANCE.md says what each function must do.
#   CKPT_NODES_DIRECTORY   has a copy of the folder hocon, and gets the data and the logs
#   CKPT_NODES_HOST        the path of checkpointd; the command checkpoint is in the same folder
# tools/Checkpoint.Trials/conformance.sh sets both and starts the hosts.
nodes=${CKPT_NODES_DIRECTORY:?names no directory}
nodes_host=${CKPT_NODES_HOST:?names no checkpointd}

# A host holds this lock as long as it lives, so no signal goes to a process that has merely got its number.
node_lives() { ! flock --shared --nonblock "$nodes/node$1.lock" true; }
node_signal() { ! node_lives "$1" || kill "-$2" "$(<"$nodes/node$1.pid")"; }
node_end() { node_signal "$1" "$2" && flock --shared --wait 90 "$nodes/node$1.lock" true; }
node_tool() { "${nodes_host%/*}/checkpoint" "${@:2}" --socket "$nodes/.run/node$1/checkpoint.sock" >&2; }
node_drop() { echo "drop = $2" >"$nodes/.run/node$1/faults.conf" && node_signal "$1" HUP; }

node_begin() {
  local until=$((SECONDS + 90))
  if ! node_lives "$1"; then
    rm -f "$nodes/.run/node$1"/{ready,faults.conf}
    (
      cd "$nodes" && flock 9 || exit
      "$nodes_host" --config "hocon/node$1.conf" --set checkpoint.faults.enabled=on >>"node$1.log" 2>&1 </dev/null &
      echo $! >"node$1.pid"
    ) 9>"$nodes/node$1.lock"
  fi
  until [ -e "$nodes/.run/node$1/ready" ]; do
    if ! node_lives "$1" || [ "$SECONDS" -ge "$until" ]; then
      echo "node$1 did not start; see $nodes/node$1.log" >&2
      return 1
    fi
    sleep 0.05
  done
}

# A host that was evicted during a pause may still be exiting.
node_start() { { node_lives "$1" && node_begin "$1" 2>/dev/null; } || node_begin "$1"; }
node_stop() { node_end "$1" TERM; }
node_kill() { node_end "$1" KILL; }
node_pause() { node_signal "$1" STOP; }
node_resume() { node_signal "$1" CONT; }
node_cut() { node_drop "$1" 1; }
# An evicted host exits, and node_start takes the part of its supervisor.
node_heal() { flock --shared --wait 10 "$nodes/node$1.lock" true || node_drop "$1" 0; }
node_lock() { node_tool "$1" drain "node$1" --yes && flock --shared --wait 90 "$nodes/node$1.lock" true; }
node_unlock() { node_start "$1"; }
node_fault() { node_tool "$1" fault "${@:2}"; }
node_run() { CHECKPOINT_SOCKET=$nodes/.run/node$1/checkpoint.sock "${@:2}"; }
