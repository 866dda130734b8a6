#!/usr/bin/env bash
# Calls of C and .NET clients while everything around them fails: clients of both kinds create, delete, write and read the sections of one checkpoint with replicas on
# all hosts (WR_ALL_REPLICAS), alone and as vectors, small ones and one that is sent in pieces, let some expire, open, create and unlink names, take turns as the
# active program, and keep a copy. Meanwhile hosts are killed, stopped (SIGSTOP), ended by SIGTERM, ended again and again while they start, and two at once where a
# third is left; an active program is killed; a host's clock is wrong; the journal's disk is full. The next thing fails as soon as the service is back, while others
# still last and hosts still start. Every call is recorded; when each kind of fault has had its turn a checker decides whether one order of the calls explains all
# answers (linearizability). TIMEOUT means done once or never, every other failure not done.
# Beside that, with a few calls a second: asynchronous checkpoints, retention, iterations, races for the last free sections, and at rest the count of openers and
# the bytes of all hosts (S2, S3, S9, S13, S17, S15, S18 of docs/PROPERTIES.md). The line "also judged" says how much of each.
# usage: ./checkpoint faults [--minutes N | --each N] [--kinds KIND,...] [--seed S] [--nodes 2|3|5] [--profile default|carrier] [--network | --etcd]
#        (10 minutes, all kinds, a random seed, 3 hosts)
#        ./checkpoint faults --store [--no-fsync] [--each N] [--kinds KIND,...] [--seed S] [--nodes N]     (3 of each kind)
#   --store    instead, hosts with stores, which all end at once under load: kill all, stop all, power cut, store wiped, store truncated, store flipped, store full
#   --no-fsync with --store: no name has the level fsync, as in the packages
#   --each N   until there were N faults of each kind, however long that takes
#   --kinds    only these, as the last line names them: --kinds "kill,two at once"
#   --network  as on several machines: mutual TLS; a PostgreSQL server as journal, which ends or hangs; a network between the hosts that is cut, cut one way, slow,
#              resets connections, and damages bytes (root, iproute2, nftables)
#   --etcd     the same with three members of etcd instead of PostgreSQL. They are cut off with a host and without, killed, stopped, and restored from an old
#              snapshot (etcd-server, etcd-client)
# Prints a line for each fault and for each window of calls, the few calls that contradict one another if any do, and one line for all. Exit code 0 when there was none, 1 when there was,
# or one that could not be decided, or anything else was wrong (a host ended as none should, a client was not served again, two leaders had one number), or the run
# broke off. Everything it writes is in .run/faults.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

minutes=10 each=0 kinds= nodes=3 profile=default network=0 etcd=0 store=0 no_fsync=0 texts="profile kinds" options=()
read_options "minutes each nodes" "network etcd store no-fsync" "$@"
[ "$no_fsync" = 0 ] || [ "$store" = 1 ] || usage_error "--no-fsync needs --store"
[ "$etcd" = 0 ] || network=1

if [ "$store" = 1 ]; then
  prepare checkpointd Checkpoint.Trials
  gcc -std=c11 -D_GNU_SOURCE -O2 -Wall -Wextra -Werror -shared -fPIC tools/Checkpoint.Trials/Stores/disk.c -o "$run/programs/disk.so"
  [ "$each" != 0 ] || each=3
  [ "$no_fsync" = 0 ] || options=(--no-fsync)
  echo "this run again: ./checkpoint faults --store${options[*]:+ ${options[*]}} --each $each${kinds:+ --kinds \"$kinds\"} --nodes $nodes --seed $seed"
  run_trial stores --each "$each" --nodes "$nodes" --kinds "$kinds" --no-fsync "$no_fsync"
fi
if [ "$network" = 1 ]; then
  . tools/Checkpoint.Trials/lib/machines.bash
  need nftables nft
  if [ "$etcd" = 0 ]; then . tools/Checkpoint.Trials/lib/postgresql.bash; else need "etcd-server etcd-client" etcd etcdctl; fi
fi
prepare checkpointd Checkpoint.Trials
build_c Faults/caller.c
if [ "$network" = 1 ]; then
  use_machines_with_tls $((nodes + 3 * etcd))
  options=(--certificates "$certificates")
  if [ "$etcd" = 1 ]; then
    journal=$run options+=(--etcd 1)
  else
    start_postgresql
  fi
else
  # A disk of its own, which only the trial's processes see.
  journal=$run/journal
  mkdir "$journal"
  [ "$(id -u)" = 0 ] && user=() || user=(--map-root-user)
  inside=(unshare --mount "${user[@]}" bash -c 'mount -t tmpfs -o size=16m tmpfs "$0" && exec "$@"' "$journal")
fi
use_profile "$profile"
[ "$each" = 0 ] && length=(--minutes "$minutes") || length=(--each "$each")
echo "this run again: ./checkpoint faults ${length[*]}${kinds:+ --kinds \"$kinds\"} --nodes $nodes --profile $profile$([ "$network" = 0 ] || echo " --network")$([ "$etcd" = 0 ] || echo " --etcd") --seed $seed"
run_trial faults --minutes "$minutes" --each "$each" --nodes "$nodes" --kinds "$kinds" --journal "$journal" "${options[@]}"
