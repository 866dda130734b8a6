#!/usr/bin/env bash
# Each default limit at its value, on three new hosts: checkpoints, handles, clients, trackers, iterations, ephemeral.
# At each, one more must be refused, and hosts are killed. Every second kill hits the host of Sharding's coordinator.
# usage: tools/Checkpoint.Trials/limits.sh [--kills N] [--only LIMIT,...]     (20 kills at the first two limits, 2 at the others; about 25 minutes)
# Exit code 1 when a limit is not enforced, a call fails, content is lost or a host logs an ERROR. Times and sizes are printed, not judged. Logs are in .run/limits.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

kills=20 only="" texts=only
read_options kills "" "$@"
prepare checkpointd Checkpoint.Trials
run_trial limits --kills "$kills" --only "$only"
