#!/usr/bin/env bash
# One host restores a checkpoint of 200-byte sections from its store, beside Redis with the same keys in its snapshot. Then the sections are overwritten at random.
# usage: tools/Checkpoint.Trials/restore.sh [--sections N] [--minutes N]     (1,000,000 sections, 60 minutes of overwrites)
# Prints the times and the store's size, each with its bound. Exit code 0 when all are within their bounds. Everything it writes is in .run/restore.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. tools/Checkpoint.Trials/measure.sh

sections=1000000 minutes=60
read_options "sections minutes" "" "$@"

# shellcheck disable=SC2119 # It has no C programs.
build_all
link_redis
run_trial --sections "$sections" --minutes "$minutes" --programs "$run/programs"
