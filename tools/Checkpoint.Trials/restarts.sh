#!/usr/bin/env bash
# Rolling restarts under load: three hosts, each is ended with SIGTERM and started again, one after the other, N times. On each node a program of the C
# library writes (Writers/writer.c), .NET clients write through whichever host serves them, one through the host that leaves; all open and close
# names beside it. No client may see an error, nothing acknowledged may be lost, and every host must come back into the one cluster there is.
# The times of the leaves and the gaps between writes are printed, not judged.
# usage: tools/Checkpoint.Trials/restarts.sh [--rounds N] [--busy] [--seed S]     (10 rounds, a random seed; some 7 minutes)
# --busy: two loops of normal priority compute beside it. No host may be evicted, unless the whole machine stood still.
# Prints a line for each restart and one for all; exit code 0 when nothing was wrong. Everything it writes is in .run/restarts.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

rounds=10 busy=0
read_options rounds busy "$@"
prepare checkpointd Checkpoint.Trials
build_c Writers/writer.c Restarts/stops.c
again=()
[ "$busy" = 0 ] || again+=(--busy)
echo "$rounds restarts of each host; this run again: tools/Checkpoint.Trials/restarts.sh --rounds $rounds ${again[*]} --seed $seed"
run_trial restarts --rounds "$rounds" --busy $((2 * busy))
