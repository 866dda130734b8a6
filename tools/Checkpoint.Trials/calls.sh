#!/usr/bin/env bash
# Calls around deaths: three hosts, one is killed with kill -9 and started again, N times; around each kill names are created, opened, unlinked,
# shown, closed and retained through the two others, at +0, +0.1 ... +3 s, 2 s a call: a third of the names over the local socket, a third by .NET
# clients, a third by one of each. 8 more are open in a .NET client of the victim, which goes on with its handles on another host. Every call must
# be answered, with the truth.
# usage: tools/Checkpoint.Trials/calls.sh [--kills N] [--names N] [--seed S]     (30 kills, 96 names, a random seed; some 7 minutes)
# Prints counts and the slowest calls; exit code 0 when no call failed. Everything it writes is in .run/calls.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

kills=30 names=96
read_options "kills names" "" "$@"
build_all
echo "$kills kills, $names names around each; this run again: tools/Checkpoint.Trials/calls.sh --kills $kills --names $names --seed $seed"
run_trial --kills "$kills" --names "$names"
