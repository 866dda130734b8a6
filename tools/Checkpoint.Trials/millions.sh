#!/usr/bin/env bash
# One checkpoint of millions of 200-byte sections on three hosts, beside Redis with the same keys: fill, random overwrites, iteration, export, failover, refill.
# Stages: hosts; embedded (the first host, which is the primary, runs in an application); full-small and full-large (memory-max is filled with 16 B and 1 MiB).
# usage: tools/Checkpoint.Trials/millions.sh [--sections N] [--minutes N] [--only STAGE,...]     (3,000,000 sections, 10 minutes of overwrites; about 50 minutes, 8 GiB)
#   --lease MS   the lease and the detection time of all hosts, also the embedded one, instead of their defaults
# Exit code 1 when a call fails, content is wrong, a host is evicted or logs an ERROR, or keeps more memory than its quota counts plus 256 MiB.
# Other figures are printed, not judged. Logs are in .run/millions.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/peers.bash

sections=3000000 minutes=10 lease=0 only="" texts=only
read_options "sections minutes lease" "" "$@"
prepare checkpointd checkpoint Checkpoint.Trials
link_redis
run_trial millions --sections "$sections" --minutes "$minutes" --lease "$lease" --only "$only"
