#!/usr/bin/env bash
# Kills and pauses three hosts under Redis clients on each, which write, run transactions and scripts, and compete for a lock.
# usage: tools/Checkpoint.Trials/redis.sh [--faults 50] [--seed S]
# Exit code 0 when no acknowledged write was lost, no transaction was torn and no lock had two holders. Logs are in .run/redis.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

faults=50
read_options faults "" "$@"
prepare checkpointd Checkpoint.Trials
run_trial redis --faults "$faults"
