#!/usr/bin/env bash
# Rolling restarts under load: three hosts, each is ended with SIGTERM and started again, one after the other, N times. On each node a program of the C
# library writes (Restarts/writer.c), .NET clients write through whichever host serves them, one through the host that leaves; all open and close
# names beside it. Clients elsewhere must see no error and no gap above 0.5 s, clients of the host that leaves no error, nothing acknowledged may be lost,
# a leave takes 1 s at most, every host comes back into the one cluster there is.
# usage: tools/Checkpoint.Trials/restarts.sh [--from REVISION] [--rounds N] [--busy] [--seed S]     (10 rounds, a random seed; some 7 minutes)
# --from: an upgrade host by host. The hosts begin as that revision's, each restart changes between it and this one, and C programs run on with its library.
# --busy: two loops of normal priority compute beside it; times are told then, and not judged.
# Prints a line for each restart and one for all; exit code 0 when nothing was wrong. Everything it writes is in .run/restarts.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

rounds=10 busy=0 from="" texts=from
read_options rounds busy "$@"
build_all Restarts/writer.c Restarts/stops.c
. tools/Checkpoint.Trials/hosts.sh
again=() others=()
[ "$busy" = 0 ] || again+=(--busy)
if [ -n "$from" ]; then
  build_revision "$from"
  "$other/Checkpoint.Native/build.sh" >/dev/null
  export LD_LIBRARY_PATH=$PWD/$other/Checkpoint.Native/build
  again+=(--from "$commit") others=(--other-host "$other/$build/bin/Checkpoint.Host/release/checkpointd")
fi
echo "$rounds restarts of each host; this run again: tools/Checkpoint.Trials/restarts.sh --rounds $rounds ${again[*]} --seed $seed"
run_trial --rounds "$rounds" --busy $((2 * busy)) --programs "$run/programs" "${others[@]}"
