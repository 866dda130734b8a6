#!/bin/sh
# The commands with which AMF starts the component and cleans up after it. The program "counter" is in the same folder.
# usage: counter.sh instantiate|cleanup      AMF sets SA_AMF_COMPONENT_NAME, and COUNTER_SLOT from model.xml.
set -eu
: "${SA_AMF_COMPONENT_NAME:?is set by AMF}" "${COUNTER_SLOT:?is set by AMF}"
pid_file=/run/counter-$COUNTER_SLOT.pid

# The id of a dead component may belong to another process by now.
is_component() { grep -qsxzF "SA_AMF_COMPONENT_NAME=$SA_AMF_COMPONENT_NAME" "/proc/$1/environ"; }

case ${1:-} in
  instantiate)
    "$(dirname "$0")/counter" "$COUNTER_SLOT" </dev/null >>"/var/log/counter-$COUNTER_SLOT.log" 2>&1 &
    echo $! >"$pid_file"
    ;;
  cleanup)
    [ -f "$pid_file" ] || exit 0
    pid=$(cat "$pid_file")
    # AMF makes the standby active when this command ends, so the program must be gone by then. AMF's timeout bounds the wait.
    while is_component "$pid"; do
      kill -KILL "$pid" || true # It may just have ended.
      sleep 0.1
    done
    rm "$pid_file"
    ;;
  *)
    echo "usage: counter.sh instantiate|cleanup" >&2
    exit 2
    ;;
esac
