# shellcheck shell=bash
# Sourced by run.sh, for trials whose hosts each have a network namespace.

# COUNT: the trial will run in a network of so many machines. After prepare, before use_profile.
use_machines() {
  need_root "a network namespace"
  need iproute2 ip
  inside=(unshare --net --mount bash tools/Checkpoint.Trials/Partitions/network.sh "$1")
  config=$run/host.conf
  echo "include \"$PWD/hocon/host.conf\"" >"$config"
}

# COUNT: the same with mutual TLS; the certificates are in $certificates.
use_machines_with_tls() {
  local i
  use_machines "$1"
  for ((i = 1; i <= $1; i++)); do issue "node$i" "IP:10.78.0.1$i"; done
  issue peer IP:10.78.0.1
}

# COUNT: the same without TLS, and with PostgreSQL as journal; its socket is in $journal.
use_machines_with_postgresql() {
  use_machines "$1"
  echo "checkpoint.insecure-network = on" >>"$config"
  use_postgresql
}

# Four machines with TLS. The bridge also has the addresses at which handshakes are broken off.
use_machines_for_handshakes() {
  local i lanes
  use_machines 4
  # shellcheck disable=SC2016 # The inner shell expands them.
  inside+=(bash -c 'for last in 4 {101..116}; do ip address add "10.78.0.$last/24" dev bridge; done; exec "$@"' -)
  lanes=$(printf ',IP:10.78.0.%s' {101..116})
  for i in 1 2 3; do issue "node$i" "IP:10.78.0.1$i$lanes"; done
  issue node4 IP:10.78.0.4
  issue peer "IP:10.78.0.1$lanes"
}

need_delay() { need "vde-switch vde-wirefilter" vde_switch wirefilter; }
