#!/usr/bin/env bash
# Kills and pauses member relays and three hosts. A C program and a .NET program track the membership on each of them. All must see the
# same changes in the same order, and no relay may write after it was reported as gone.
# usage: tools/Checkpoint.Trials/members.sh [--relays 8] [--minutes 5] [--seed S]
# Exit code 0 when nothing was wrong. Logs are in .run/members.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

relays=8 minutes=5
read_options "relays minutes" "" "$@"
[ "$relays" -ge 2 ] || usage_error "--relays has to be at least 2"
prepare checkpointd Checkpoint.Trials
build_c Relays/tracker.c
run_trial members --relays "$relays" --minutes "$minutes"
