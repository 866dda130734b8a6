#!/usr/bin/env bash
# Injects one kind of fault again and again, and prints for how long no write was acknowledged.
# usage: tools/Checkpoint.Trials/failover.sh --fault KIND [OPTION...]
#   kill, pause   [--rounds 100] [--hosts 2|3] [--carrier] [--network] [--against REVISION]
#       A host gets SIGKILL or SIGSTOP. It is the checkpoint's primary, has its entity, and serves the leader of RunAsActiveAsync.
#       Every second victim has Sharding's coordinator. Also printed: the time until a standby has read the checkpoint, and until it leads.
#   partition     [--rounds 5] [--hosts 2|3|5] [--carrier]     (root, iproute2, PostgreSQL)
#       In each round the network is cut in several ways, for at least 5 s each. Only one side may acknowledge writes.
#   machine       [--rounds 40] [--seconds 60] [--carrier]     (root, iproute2, etcd)
#       Each of three machines has a host and a member of etcd. One is cut off and killed, every second time that of etcd's leader.
#       In the end all of etcd is down for --seconds, while checkpoints are created, written, read and unlinked.
#   gossip        (root, iproute2, nftables, PostgreSQL)
#       A firewall drops Akka's port of one host, then of the next, then of all, and lets replication through. Only the first may be evicted.
#   stale         [--reads 100000] [--store]
#       Stale reads under writes must return whole, committed values. Then two of three hosts hang, and the third must answer them.
#   majority      [--rounds 10]
#       Two of three hosts are paused, and `checkpoint force` declares them dead. Times count from the start of that command.
#   journal-stop, journal-hang   [--seconds 60]     (PostgreSQL)
#       The journal's server is stopped or paused. Writes must continue; a create, an unlink and a new retention must wait and then succeed.
# --carrier   with the profile hocon/carrier.conf
# --network   each host has its own address and network namespace, and the journal is PostgreSQL (root, iproute2)
# --against   also the hosts of another revision, by turns of 10 rounds; prints its medians divided by those of this build
# Exit code 1 for wrong behaviour, such as a lost write or no recovery. Times are not judged. Logs are in .run/failover.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/hosts.bash

fault="" hosts=3 carrier=0 network=0 against="" journal="" certificates="" texts=fault
[[ " $* " =~ \ --fault\ ([^ ]+) ]] && fault=${BASH_REMATCH[1]}

use_carrier() { [ "$carrier" = 0 ] || use_profile carrier; }

# NAME CHECKOUT ROUNDS
take_turn() {
  echo "== $1"
  (run=$run/$1-$left host_program=$(host_of "$2") config=$2/$config run_trial takeovers --kills "$3" --hosts "$hosts" --stops "$pauses") |
    tee -a "$run/$1.txt"
}

# NAME FIELD: the median of that time in the lines of the kills
median() {
  sed -n 's/^kill .*: //p' "$run/$1.txt" | tr -cs '0-9\n' ' ' | awk -v field="$2" '{ print $field }' | sort -n | sed -n "$(((rounds + 1) / 2))p"
}

compare_revisions() {
  local left what field=0
  build_revision "$against"
  for ((left = rounds; left > 0; left -= 10)); do
    take_turn this "$PWD" $((left < 10 ? left : 10))
    take_turn "$commit" "$other" $((left < 10 ? left : 10))
  done
  for what in "open by name and read" "without a write" "until the next is active"; do
    field=$((field + 1))
    awk -v what="$what" -v other="$(median "$commit" $field)" -v this="$(median this $field)" \
      'BEGIN { printf "%-26s other %d ms / this %d ms = %.2f\n", what, other, this, other / this }'
  done
}

case $fault in
  kill | pause)
    rounds=100 texts+=" against"
    read_options "rounds hosts" "carrier network" "$@"
    need_positive rounds
    [ -z "$against" ] || [ "$network$carrier" = 00 ] || usage_error "--against works only with the default settings on loopback"
    [ "$fault" = pause ] && pauses=1 || pauses=0
    [ "$network" = 0 ] || . tools/Checkpoint.Trials/lib/machines.bash
    prepare checkpointd Checkpoint.Trials
    [ "$network" = 0 ] || use_machines_with_postgresql "$hosts"
    use_carrier
    if [ -n "$against" ]; then
      compare_revisions
    else
      run_trial takeovers --kills "$rounds" --hosts "$hosts" --stops "$pauses" ${journal:+--postgresql "$journal"}
    fi
    ;;
  partition)
    rounds=5
    read_options "rounds hosts" carrier "$@"
    need_positive rounds
    . tools/Checkpoint.Trials/lib/machines.bash
    prepare checkpointd Checkpoint.Trials
    use_machines_with_postgresql "$hosts"
    use_carrier
    run_trial partitions --hosts "$hosts" --rounds "$rounds" --postgresql "$journal"
    ;;
  machine)
    rounds=40 seconds=60
    read_options "rounds seconds" carrier "$@"
    need_positive rounds seconds
    . tools/Checkpoint.Trials/lib/machines.bash
    need etcd-server etcd
    prepare checkpointd Checkpoint.Trials
    use_machines_with_tls 3
    echo "checkpoint.store.level = background" >>"$config"
    use_carrier
    run_trial machines --kills "$rounds" --away "$seconds" --certificates "$certificates"
    ;;
  gossip)
    read_options "" "" "$@"
    . tools/Checkpoint.Trials/lib/machines.bash
    need nftables nft
    prepare checkpointd checkpoint Checkpoint.Trials
    build_c Writers/writer.c Faults/caller.c
    use_machines_with_postgresql 3
    run_trial gossip --postgresql "$journal"
    ;;
  stale)
    reads=100000 store=0 options=()
    read_options reads store "$@"
    need_positive reads
    prepare checkpointd checkpoint Checkpoint.Trials
    [ "$store" = 0 ] || options=(--store 1)
    run_trial stale --reads "$reads" "${options[@]}"
    ;;
  majority) . tools/Checkpoint.Trials/failover/majority.bash ;;
  journal-stop | journal-hang)
    seconds=60
    read_options seconds "" "$@"
    need_positive seconds
    . tools/Checkpoint.Trials/lib/postgresql.bash
    prepare checkpointd checkpoint Checkpoint.Trials
    build_c Writers/writer.c
    start_postgresql
    run_trial journal-outage --order "${fault#journal-}" --seconds "$seconds" --postgresql "$journal"
    ;;
  *)
    [[ " $* " != *" --help "* && " $* " != *" -h "* ]] || read_options "" "" --help
    usage_error "--fault is one of kill, pause, partition, machine, gossip, stale, majority, journal-stop and journal-hang"
    ;;
esac
