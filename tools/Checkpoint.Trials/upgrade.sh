#!/usr/bin/env bash
# A rolling upgrade from the previous release, which is built from the history and kept in .build/revisions. Three hosts with stores run
# under C and .NET writers whose history is checked. One host is upgraded; an old and a new primary are killed; the host is downgraded;
# all are upgraded; the protocol is raised; and an old binary is started. The C library, the .NET library and the command line of the
# previous release are used before and after the raise.
# usage: tools/Checkpoint.Trials/upgrade.sh [--etcd] [--gap MS] [--lease MS] [--seed S]     (about 2 minutes, and a build)
#   --etcd        with etcd and TLS instead of SQLite (etcd-server, openssl)
#   --gap MS      the longest time without a write that a planned step may cause for clients of other hosts (500)
#   --lease MS    the lease and the detection time of the hosts of both releases, up to 10000, instead of their defaults
#   --only-build  builds the previous release, and prints the path of its host
# Prints a line for each step; exit code 0 when nothing was wrong. Everything it writes is in .run/upgrade.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
unset CHECKPOINT_SECRET_FILE # The trial names its credentials, and its hosts with TLS have no secret.
. tools/Checkpoint.Trials/lib/hosts.bash
previous=11876bc4
etcd=0 gap=500 lease=0 only_build=0 options=()
read_options "gap lease" "etcd only-build" "$@"
build_revision "$previous" src/Checkpoint.Cli samples/Hello >&2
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
run_trial upgrade --gap "$gap" --lease "$lease" --previous "$other/$build/bin" "${options[@]}"
