#!/usr/bin/env bash
# Seeded schedules of faults, in one process without a network or a clock: the code that hosts run, and a judge of every answer (docs/PROPERTIES.md).
# usage: tools/Checkpoint.Trials/schedules.sh [--schedules N] [--seed S] [--kind KIND] [--transcript FILE]     (10,000 of each kind, a random first seed)
# KIND: faulty (writes and reads), sliced (vectors in slices), throwing (work on content throws), owners (ephemeral sections), names (creating,
# opening, closing, unlinking), disks (stores, power cuts, restores), journals, upgrades, remotes (remote sessions), transactions,
# firewalls (gossip is cut), redis (commit queues), or all of them.
# Prints what was broken with its seed, what a schedule is like, and how many ran in a minute; exit code 0 when no promise was broken. A transcript
# has every step; it is meant for --schedules 1.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

schedules=10000 kind=all transcript="" texts="kind transcript"
read_options "schedules" "" "$@"
build_programs Checkpoint.Simulation
echo "this run again: tools/Checkpoint.Trials/schedules.sh --schedules $schedules --seed $seed --kind $kind"
exec "$programs/Checkpoint.Simulation" --schedules "$schedules" --seed "$seed" --kind "$kind" ${transcript:+--transcript "$transcript"}
