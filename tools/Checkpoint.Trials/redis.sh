#!/usr/bin/env bash
# Kills three hosts, pauses them and slows their links, under Redis clients on each. These write, run transactions and scripts, compete for
# a lock, extend keys just before their end, resend after a timeout, change collections, publish and subscribe.
# usage: tools/Checkpoint.Trials/redis.sh [--faults 50] [--seed S]
# Exit code 0 when no acknowledged write was lost, no transaction or collection was torn, no lock had two holders, no expired key came back,
# and no subscriber missed a message. Logs are in .run/redis.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

faults=50
read_options faults "" "$@"
prepare checkpointd Checkpoint.Trials
run_trial redis --faults "$faults"
