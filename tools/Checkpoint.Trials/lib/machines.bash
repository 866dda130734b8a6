# shellcheck shell=bash
# Sourced by trials whose hosts each have a network namespace; after common.bash.
need_root "a network namespace"
need iproute2 ip

# COUNT: the trial will run in a network of so many machines. After prepare, before use_profile.
use_machines() {
  inside=(unshare --net --mount bash tools/Checkpoint.Trials/Partitions/network.sh "$1")
  config=$run/host.conf
  echo "include \"$PWD/hocon/host.conf\"" >"$config"
}

# COUNT: the same with mutual TLS; the certificates are in $certificates.
use_machines_with_tls() {
  local i
  use_machines "$1"
  . tools/Checkpoint.Trials/lib/certificates.bash
  for ((i = 1; i <= $1; i++)); do issue "node$i" "IP:10.78.0.1$i"; done
  issue peer IP:10.78.0.1
}

# COUNT: the same without TLS, and with PostgreSQL as journal; its socket is in $journal.
use_machines_with_postgresql() {
  use_machines "$1"
  echo "checkpoint.insecure-network = on" >>"$config"
  . tools/Checkpoint.Trials/lib/postgresql.bash
  start_postgresql
}
