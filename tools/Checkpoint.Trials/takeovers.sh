#!/usr/bin/env bash
# Takeovers: one host is killed N times. It orders the checkpoint and the one that says who is active, has the checkpoint's entity, and serves the active program.
# Told: how long until a standby at another host has opened the checkpoint by its name and read it, how long nobody's write was acknowledged, until the next
# program is active (RunAsActiveAsync), until the standby's host had found the loss, and until the program at the victim was told.
# usage: tools/Checkpoint.Trials/takeovers.sh [--kills N] [--hosts 2|3] [--stops] [--carrier] [--network]     (100 kills, three hosts; some 8 minutes)
#   --stops    the host is stopped (SIGSTOP), as if its machine hung, and killed when the others have taken over
#   --carrier  with the profile hocon/carrier.conf
#   --network  each host has an address and a network namespace of its own, and the journal is PostgreSQL (root)
# Prints a line for each kill and a table; exit code 0 when nothing was lost, the fencing numbers rose and no host logged an ERROR. Times are not judged.
# Everything it writes is in .run/takeovers.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

kills=100 hosts=3 stops=0 carrier=0 network=0 journal=""
read_options "kills hosts" "stops carrier network" "$@"
[ "$network" = 0 ] || . tools/Checkpoint.Trials/Partitions/machines.sh
build_all
[ "$network" = 0 ] || use_machines "$hosts"
[ "$carrier" = 0 ] || use_profile carrier
run_trial --kills "$kills" --hosts "$hosts" --stops "$stops" ${journal:+--postgresql "$journal"}
