#!/usr/bin/env bash
# Cut networks: each host has a network namespace of its own, and a client of its own that writes synchronously all the time. The network is cut in several ways
# (one host alone, two and three, either way only, two that see only a third), for 5 s; then it heals, and who was left out is started again.
# Told: who went on, and how long nobody's write was acknowledged there. Wrong is: an update that a host of the smaller part acknowledges although it was asked for after
# the cut, a host of the larger part that does not go on, an acknowledged update that is lost, hosts that differ afterwards.
# usage: tools/Checkpoint.Trials/partitions.sh [--hosts 2|3|5] [--rounds N] [--carrier] [--seed S]     (three hosts, 5 rounds of each way; some 6 minutes; root)
#   --carrier  with the profile hocon/carrier.conf
# Exit code 0 when nothing was wrong. Everything it writes is in .run/partitions.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

hosts=3 rounds=5 carrier=0
read_options "hosts rounds" "carrier" "$@"
. tools/Checkpoint.Trials/Partitions/machines.sh
build_all
use_machines "$hosts"
[ "$carrier" = 0 ] || use_profile carrier
run_trial --hosts "$hosts" --rounds "$rounds" --postgresql "$journal"
