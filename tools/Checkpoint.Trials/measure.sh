#!/usr/bin/env bash
# Measures one figure of docs/PERFORMANCE.md. Use an otherwise quiet machine.
# usage: tools/Checkpoint.Trials/measure.sh FIGURE [OPTION...]
#   lifecycle     [--rounds 3] [--warm 60] [--seconds 20] [--same] [--against REVISION]     (strace, sqlite3)
#       A C program creates, closes and unlinks checkpoints at the level background, with new names or always the --same. For each checkpoint:
#       the times of the calls, the CPU time of three hosts above idle, their context switches and, under strace, system calls and journal rows.
#       The default warm-up outlasts the entities of the first checkpoints, which stop after 35 s: that is part of the cost.
#   idle          [--rounds 1] [--warm 60] [--seconds 30] [--threads] [--against REVISION]
#       CPU time, context switches and memory of three hosts that hold 300 KiB and get no call. --threads: also by thread, for the first host.
#   bulk          [--warm 20] [--seconds 600] [--mebibytes 64]     (libhiredis-dev)
#       Writes of 64 bytes, and the gaps between heartbeats, while a C program at each of three hosts overwrites a large section.
#   first-write   [--rounds 7] [--host PATH]     (the installed tool `checkpoint` on the PATH)
#       From the start of `checkpoint serve` to the first acknowledged write; by turns with Garnet if garnet-server is on the PATH.
#       Each client is a C program that is tried every 20 ms. --host: another checkpointd than the tool's.
#   etcd          [--rounds 10] [--warm 20]     (root, iproute2, etcd)
#       Create, write, close and unlink with etcd and with a SQLite journal, by turns of 1 s.
#   unlink        [--mebibytes 1024] [--hosts 1]
#       The median and the longest write at the level fsync while another checkpoint of that size is unlinked.
#   backup        [--checkpoints 2000] [--rounds 3] [--warm 45] [--synchronous 10]     (redis-tools)
#       Export and import of checkpoints with 100 sections of 200 bytes, by turns with Redis. Then exports during 10,000 writes per second.
#       --synchronous: the percentage of them that wait for all hosts. A share that the cores cannot serve adds a queue to every such write.
#       The default warm-up outlasts the hosts' first gossip and sweep after the import, which delay writes also without an export.
#   container     [--mebibytes 512] [--bytes 1024]     (root)
#       How much a host holds under that memory limit, in sections of that size, and its peak while it is overwritten, exported and joined.
#   waiters       [--rounds 5]     (redis-tools)
#       From a push at one host to a blocked Redis client at another, beside a SET. Then what 5,000 idle waiters cost the hosts and other clients.
#   relay         [--relays 24] [--rounds 3] [--seconds 4]     (libhiredis-dev)
#       A write through a relay beside a local one, the hosts' CPU time with one relay and with all, and what an idle relay uses.
#   collections   [--elements 100000] [--rounds 7]
#       Redis commands on one element of a collection of that size, by turns with one of 100; also while another host's client writes the key.
# --warm      seconds before the measurement, in which the runtime compiles what runs often
# --against   also another revision of this repository, by turns; prints this build's figures divided by the other's
# Exit code 1 when a call fails. Figures are not judged. It writes to .run/measure and, for --against, to .build/revisions.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/hosts.bash

figure=${1-} against="" certificates=""
[ $# -eq 0 ] || shift

# HEADING: calls `measure ROOT NAME ROUND` for each round, with this build and with that of $against
by_turns() {
  local round
  [ -z "$against" ] || build_revision "$against"
  trap kill_hosts EXIT
  echo "$1"
  for ((round = 1; round <= rounds; round++)); do
    measure "$PWD" this "$round"
    [ -z "$against" ] || measure "$other" "$commit" "$round"
  done
}

case $figure in
  lifecycle) . tools/Checkpoint.Trials/measure/lifecycle.bash ;;
  idle) . tools/Checkpoint.Trials/measure/idle.bash ;;
  bulk) . tools/Checkpoint.Trials/measure/bulk.bash ;;
  first-write) . tools/Checkpoint.Trials/measure/first-write.bash ;;
  unlink)
    mebibytes=1024 hosts=1
    read_options "mebibytes hosts" "" "$@"
    need_positive mebibytes hosts
    prepare checkpointd Checkpoint.Trials
    run_trial unlink --mebibytes "$mebibytes" --hosts "$hosts"
    ;;
  backup)
    checkpoints=2000 rounds=3 warm=45 synchronous=10
    read_options "checkpoints rounds warm synchronous" "" "$@"
    need_positive checkpoints rounds synchronous
    [ "$synchronous" -le 100 ] || usage_error "--synchronous is at most 100"
    . tools/Checkpoint.Trials/lib/peers.bash
    prepare checkpointd checkpoint Checkpoint.Trials
    link_redis
    run_trial backup --checkpoints "$checkpoints" --rounds "$rounds" --warm "$warm" --synchronous "$synchronous"
    ;;
  container) . tools/Checkpoint.Trials/measure/container.bash ;;
  collections)
    elements=100000 rounds=7
    read_options "elements rounds" "" "$@"
    need_positive elements rounds
    prepare checkpointd Checkpoint.Trials
    run_trial collections --elements "$elements" --rounds "$rounds"
    ;;
  waiters)
    rounds=5
    read_options rounds "" "$@"
    need_positive rounds
    need redis-tools redis-benchmark
    prepare checkpointd Checkpoint.Trials
    run_trial waiters --rounds "$rounds"
    ;;
  relay)
    relays=24 rounds=3 seconds=4
    read_options "relays rounds seconds" "" "$@"
    need_positive relays rounds seconds
    . tools/Checkpoint.Trials/lib/peers.bash
    prepare checkpointd Checkpoint.Trials
    build_measure
    run_trial relay-figures --relays "$relays" --rounds "$rounds" --seconds "$seconds"
    ;;
  etcd)
    rounds=10 warm=20
    read_options "rounds warm" "" "$@"
    need_positive rounds
    . tools/Checkpoint.Trials/lib/machines.bash
    need etcd-server etcd
    prepare checkpointd Checkpoint.Trials
    use_machines_with_tls 3
    run_trial journals --rounds "$rounds" --warm "$warm" --certificates "$certificates"
    ;;
  -h | --help) read_options "" "" --help ;;
  *) usage_error "the figure is one of lifecycle, idle, bulk, first-write, unlink, backup, container, collections, waiters, relay and etcd" ;;
esac
