#!/usr/bin/env bash
# One host restores a checkpoint of 200-byte sections from its store, beside Redis with the same keys in its snapshot. Then the sections are overwritten at random.
# usage: tools/Checkpoint.Trials/restore.sh [--sections N] [--minutes N]     (1,000,000 sections, 60 minutes of overwrites)
# Exit code 1 when restored content is wrong. The times and the store's size are printed, not judged. Everything it writes is in .run/restore.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/peers.bash

sections=1000000 minutes=60
read_options "sections minutes" "" "$@"
prepare checkpointd Checkpoint.Trials
link_redis
run_trial restore --sections "$sections" --minutes "$minutes"
