#!/usr/bin/env bash
# Is "status --expect" a safe signal to go on? Two hosts without stores are joined by a slow link. As soon as the command succeeds at
# either host, or the ready file appears, the one that has run longer is killed, and the other must have all the content.
# usage: tools/Checkpoint.Trials/catch-up.sh [--rounds N] [--mebibytes N] [--megabits N] [--hosts REVISION]     (20, 500, 400; root)
#   --megabits N      per second, in each direction
#   --hosts REVISION  the hosts are of that revision, and only the command line is of this one
# Prints a line for each restart; exit code 0 when nothing was lost. Everything it writes is in .run/catch-up.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
rounds=20 mebibytes=500 megabits=400 hosts="" texts=hosts
read_options "rounds mebibytes megabits" "" "$@"
need_positive rounds mebibytes megabits
. tools/Checkpoint.Trials/lib/machines.bash
. tools/Checkpoint.Trials/lib/hosts.bash
prepare checkpointd checkpoint Checkpoint.Trials
if [ -n "$hosts" ]; then
  build_revision "$hosts"
  host_program=$(host_of "$other")
fi
use_machines_with_postgresql 2
run_trial catch-up --rounds "$rounds" --mebibytes "$mebibytes" --megabits "$megabits" --postgresql "$journal"
