#!/bin/sh
# usage: worker.sh LOCK NAME
# A start script that does not exec. It leaves a child, a double-forked daemon and a daemon in its own session, which is slow to stop.
# All of them inherit one lock, so the lock is free exactly when the last one is gone. Prints "started NAME PID PARENT" or "overlap NAME".
exec 9>>"$1"
flock --nonblock 9 || { echo "overlap $2"; exit 99; }
sleep 120 &
(sleep 120 &)
# shellcheck disable=SC2016 # The inner shell expands its own argument.
(setsid sh -c 'trap "sleep 0.2; exit" TERM; sleep 120 & echo "$1"; wait' daemon "started $2 $$ $PPID" &)
trap 'exit 5' USR1
sleep 120 &
wait $!
