#!/usr/bin/env bash
# One checkpoint of millions of 200-byte sections on three hosts, beside Redis with the same keys: fill, random overwrites, iteration, export, failover, refill.
# Stages: hosts; embedded (the first host, which is the primary, runs in an application); full-small and full-large (memory-max is filled with 16 B and 1 MiB).
# usage: tools/Checkpoint.Trials/millions.sh [--sections N] [--minutes N] [--only STAGE,...]     (3,000,000 sections, 10 minutes of overwrites; about 50 minutes, 8 GiB)
# Prints the figures, each with its bound. Exit code 0 when all are within their bounds and no host logged an ERROR. Everything it writes is in .run/millions.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/measure.sh

sections=3000000 minutes=10 only="" texts=only
read_options "sections minutes" "" "$@"
# shellcheck disable=SC2119 # It has no C programs.
build_all
[ -n "${CHECKPOINT_IS_BUILT-}" ] || env DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 dotnet build src/Checkpoint.Cli -c Release --artifacts-path "$build" -v quiet -nologo
ln -s "$PWD/$build/bin/Checkpoint.Cli/release/checkpoint" "$run/programs/checkpoint"
link_redis
run_trial --sections "$sections" --minutes "$minutes" --programs "$run/programs" ${only:+--only "$only"}
