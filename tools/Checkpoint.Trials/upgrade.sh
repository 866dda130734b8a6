#!/usr/bin/env bash
# A rolling upgrade from an earlier release, which is built from the history and kept in .build/revisions. Three hosts with stores run
# under C and .NET writers whose history is checked. One host is upgraded; hosts of both releases are drained and killed; the host is
# downgraded; all are upgraded; the protocol is raised; and the old binary is started. The C library, the .NET library and the command
# line of that release are used before and after the raise. From protocol 5 on, each step also checks Redis keys and fences,
# and from protocol 6 on paged collections.
# usage: tools/Checkpoint.Trials/upgrade.sh [--from 0.5] [--protocol N] [--etcd] [--gap MS] [--lease MS] [--seed S]
#   --from R      the release that the cluster runs at first: 0.5, 0.4 or 0.3
#   --protocol N  the cluster's first protocol, by default the newest of that release. A host of 0.4 founds a cluster of protocol 5, and
#                 a host of 0.3 one of protocol 4.
#   --etcd        with etcd and TLS instead of SQLite (etcd-server, openssl)
#   --gap MS      the longest time without a write that a planned step may cause for clients of other hosts (500)
#   --lease MS    the lease and the detection time of the hosts of all releases, up to 10000, instead of their defaults
#   --only-build  builds the releases that the other options need, and prints the path of the host of --from
# It takes about 5 minutes, and a build of each release.
# Prints a line for each step; exit code 0 when nothing was wrong. Everything it writes is in .run/upgrade.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
unset CHECKPOINT_SECRET_FILE # The trial names its credentials, and its hosts with TLS have no secret.
. tools/Checkpoint.Trials/lib/hosts.bash
declare -A commits=([0.3]=11876bc4 [0.4]=c9a503e8 [0.5]=6c9dda5b)
from=0.5 protocol="" etcd=0 gap=500 lease=0 only_build=0 options=() texts=from
read_options "protocol gap lease" "etcd only-build" "$@"
case $from:$protocol in
  0.5: | 0.5:6) protocol=6 founder=0.5 ;;
  0.5:5 | 0.4: | 0.4:5) protocol=5 founder=0.4 ;;
  0.5:4 | 0.4:4 | 0.3: | 0.3:4) protocol=4 founder=0.3 ;;
  *) usage_error "--from is 0.5 with --protocol 4, 5 or 6, 0.4 with --protocol 4 or 5, or 0.3 with --protocol 4" ;;
esac
build_revision "${commits[$founder]}" src/Checkpoint.Cli samples/Hello >&2
founder_build=$other/$build/bin
build_revision "${commits[$from]}" src/Checkpoint.Cli samples/Hello >&2
[ "$only_build" = 0 ] || { host_of "$other"; exit; }

prepare checkpointd checkpoint Checkpoint.Trials
build_c Writers/writer.c Faults/caller.c
if [ "$etcd" = 1 ]; then
  need etcd-server etcd
  . tools/Checkpoint.Trials/lib/certificates.bash
  issue node IP:127.0.0.1
  issue peer IP:127.0.0.1
  options=(--certificates "$certificates")
fi
export LD_LIBRARY_PATH=$other/Checkpoint.Native/build
run_trial upgrade --gap "$gap" --lease "$lease" --protocol "$protocol" "${options[@]}" \
  --previous "$from" --previous-build "$other/$build/bin" --founder "$founder" --founder-build "$founder_build"
