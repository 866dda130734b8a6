#!/usr/bin/env bash
# Sourced by trials whose hosts each have a network namespace, and PostgreSQL for their journal; after common.sh.
[ "$(id -u)" = 0 ] || { echo "$trial.sh: network namespaces need root" >&2; exit 2; }
command -v ip >/dev/null || { echo "$trial.sh: apt-get install iproute2" >&2; exit 2; }
. tools/Checkpoint.Trials/postgresql.sh

# HOSTS: after build_all, before use_profile. The server's socket is in $journal.
use_machines() {
  trap stop_postgresql EXIT
  inside=(unshare --net --mount bash tools/Checkpoint.Trials/Partitions/network.sh "$1")
  config=$run/host.conf
  printf 'include "%s"\ncheckpoint.insecure-network = on\n' "$PWD/hocon/host.conf" >"$config"
  start_postgresql
}
