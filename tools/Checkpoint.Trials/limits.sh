#!/usr/bin/env bash
# Each default limit at its value, on three new hosts: checkpoints, handles, clients, trackers, iterations, ephemeral.
# At each, one more must be refused, and hosts are killed. Every second kill hits the host of Sharding's coordinator.
# usage: tools/Checkpoint.Trials/limits.sh [--kills N] [--only LIMIT,...]     (20 kills at the first two limits, 2 at the others; about 25 minutes)
# Prints the figures, each with its bound. Exit code 0 when all are within their bounds and no host logged an ERROR. Everything it writes is in .run/limits.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

kills=20 only="" texts=only
read_options kills "" "$@"
# shellcheck disable=SC2119 # It has no C programs.
build_all
run_trial --kills "$kills" ${only:+--only "$only"}
