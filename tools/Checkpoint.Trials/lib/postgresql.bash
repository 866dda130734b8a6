# shellcheck shell=bash
# Sourced by trials whose hosts need a PostgreSQL server as journal; after common.bash. Its data and its socket are in $journal.
# Run by such a trial, `bash postgresql.bash stop|start|hang|continue JOURNAL` takes the server away and brings it back.
postgresql=$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | tail -1) || true
[ -n "$postgresql" ] || { echo "${trial:-postgresql}.sh: apt-get install postgresql" >&2; exit 2; }
journal=""

# PostgreSQL refuses to run as root.
[ "$(id -u)" = 0 ] && as_postgres=(runuser -u postgres --) || as_postgres=()

server() { "${as_postgres[@]}" "$postgresql/pg_ctl" -D "$journal/data" -w -l "$journal/log" "$@"; }

# Without a network: the hosts reach it by its socket, whatever is cut between them. It ends with the trial.
start_postgresql() {
  trap stop_postgresql EXIT
  journal=$(mktemp -d "${TMPDIR:-/tmp}/ckpg-XXXXXX")
  [ ${#as_postgres[@]} -eq 0 ] || chown postgres "$journal"
  "${as_postgres[@]}" "$postgresql/initdb" -D "$journal/data" -U ckpt -A trust -E UTF8 --no-sync --no-instructions >"$run/postgresql.log"
  printf '%s\n' "unix_socket_directories = '$journal'" "listen_addresses = ''" "max_connections = 200" >>"$journal/data/postgresql.conf"
  server start >>"$run/postgresql.log"
}

# For the end of a trial: its data goes too.
stop_postgresql() {
  [ -n "$journal" ] || return 0
  signal_server CONT
  server -m immediate stop >/dev/null 2>&1 || true
  rm -rf "$journal"
}

# SIGNAL: to the server and the processes of its connections.
signal_server() {
  local main
  main=$(head -n 1 "$journal/data/postmaster.pid" 2>/dev/null) || return 0
  kill -s "$1" "$main" $(pgrep -P "$main") 2>/dev/null || true
}

if [ "${BASH_SOURCE[0]}" = "$0" ]; then
  journal=$2
  case $1 in
    stop) server -m immediate stop ;;
    start) server start ;;
    hang) signal_server STOP ;;
    continue) signal_server CONT ;;
  esac
fi
