#!/usr/bin/env bash
# Sourced by trials that measure three hosts from outside, of this build and of another revision by turns; after common.sh.
pids=()

stop_hosts() {
  [ ${#pids[@]} -eq 0 ] || kill "${pids[@]}" 2>/dev/null || true
  wait
  pids=()
}

# ROOT of the sources, PLACE, NUMBER: a host, whose process is $pids[NUMBER - 1]. $settings are for each, with @ for its number; $launcher becomes the host.
settings=() launcher=()
start_host() {
  rm -f "$2/.run/node$3/ready"
  (cd "$2" && exec "${launcher[@]}" "$1/$build/bin/Checkpoint.Host/release/checkpointd" --config "hocon/node$3.conf" "${settings[@]//@/$3}") >>"$2/node$3.log" 2>&1 &
  pids[$3 - 1]=$!
}

await_host() { # PLACE NUMBER
  local waited
  for ((waited = 0; ; waited++)); do
    [ ! -e "$1/.run/node$2/ready" ] || break
    [ "$waited" -lt 600 ] && kill -0 "${pids[$2 - 1]}" 2>/dev/null || { echo "$trial.sh: node$2 did not start; see $1/node$2.log" >&2; exit 1; }
    sleep 0.1
  done
}

# ROOT of the sources, NAME, DIGIT: three hosts in $run/NAME, at ports 47DIGIT1 to 47DIGIT3 (3)
start_hosts() {
  local root=$1 place=$run/$2 digit=${3:-3} i
  rm -rf "$place"
  mkdir -p "$place"
  cp -r "$root/hocon" "$place/hocon"
  sed -i "s/\b471\([123]\)\b/47$digit\1/g" "$place"/hocon/node?.conf
  for i in 1 2 3; do start_host "$root" "$place" "$i"; done
  for i in 1 2 3; do await_host "$place" "$i"; done
}

# PID: processor time (ticks of 10 ms), context switches, resident and private KiB
usage() {
  local stat
  stat=$(<"/proc/$1/stat")
  set -- "$1" ${stat##*) }
  cat "/proc/$1"/task/*/status "/proc/$1/smaps_rollup" 2>/dev/null | awk -v ticks=$((${13} + ${14})) '
    /ctxt_switches/ { switches += $2 } /^Rss:/ { resident = $2 } /^Private_/ { private += $2 }
    END { print ticks, switches, resident, private }'
}

# REVISION: builds its hosts as well, in $other; $commit is its short name
build_revision() {
  commit=$(git rev-parse --short "$1^{commit}")
  other=.build/revisions/$commit
  [ -d "$other" ] || { mkdir -p "$other" && git archive "$commit" | tar -x -C "$other"; }
  # Else it would say that it is of the revision around it.
  build_host "$other" -p:EnableSourceControlManagerQueries=false "-p:SourceRevisionId=$commit"
}
