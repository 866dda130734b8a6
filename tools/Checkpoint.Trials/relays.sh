#!/usr/bin/env bash
# Kills and pauses relays and three hosts. Behind each relay a C program checks its writes to a synchronous and a collocated checkpoint,
# both with a retention of 0. Four .NET programs compete for one leadership.
# usage: tools/Checkpoint.Trials/relays.sh [--relays 24] [--minutes 10] [--gap 100] [--previous] [--seed S]
#   --gap MS     the longest that a write at another relay may take while a relay is killed or paused
#   --previous   with the C library of the previous release, which is built from the history
# Exit code 0 when nothing was wrong. Logs are in .run/relays.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

relays=24 minutes=10 gap=100 previous=0
read_options "relays minutes gap" previous "$@"
[ "$relays" -ge 2 ] || usage_error "--relays has to be at least 2"
prepare checkpointd Checkpoint.Trials
build_c Writers/writer.c
if [ "$previous" = 1 ]; then
  old_host=$(tools/Checkpoint.Trials/upgrade.sh --only-build)
  export LD_LIBRARY_PATH=${old_host%/"$build"/*}/Checkpoint.Native/build
fi
run_trial relays --relays "$relays" --minutes "$minutes" --gap "$gap"
