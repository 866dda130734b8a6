#!/usr/bin/env bash
# Three machines as network namespaces, each with a host and a member of etcd, all with mutual TLS. A machine's network is cut and its processes are killed,
# every second time the machine of etcd's leader. Wrong is: a lost write that was acknowledged, or more than 1 in 20 failovers above 3 s (1.2 s with --carrier).
# Then all of etcd is killed, and checkpoints are created, written, opened, read and unlinked.
# usage: tools/Checkpoint.Trials/etcd.sh [--kills N] [--away SECONDS] [--carrier]     (40 kills, 60 s; some 6 minutes; root, iproute2, etcd-server, etcd-client)
#        tools/Checkpoint.Trials/etcd.sh --lives ROUNDS     instead: the times of create, close and unlink, by turns with a SQLite journal
# Exit code 0 when nothing was wrong. Everything it writes is in .run/etcd.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

kills=40 away=60 lives=0 carrier=0 limit=3000
read_options "kills away lives" carrier "$@"
[ "$(id -u)" = 0 ] || { echo "etcd.sh: network namespaces need root" >&2; exit 2; }
{ command -v ip && command -v etcd; } >/dev/null || { echo "etcd.sh: apt-get install iproute2 etcd-server" >&2; exit 2; }
# shellcheck disable=SC2119 # It needs no C program.
build_all
. tools/Checkpoint.Trials/certificates.sh
for machine in 1 2 3; do issue "node$machine" "IP:10.78.0.1$machine"; done
issue peer IP:10.78.0.1
config=$run/host.conf
printf 'include "%s"\ncheckpoint.store.level = background\n' "$PWD/hocon/host.conf" >"$config"
inside=(unshare --net --mount bash tools/Checkpoint.Trials/Partitions/network.sh 3)
if [ "$carrier" = 1 ]; then
  use_profile carrier
  limit=1200
fi
run_trial --kills "$kills" --away "$away" --lives "$lives" --limit "$limit" --certificates "$certificates"
