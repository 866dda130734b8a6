#!/usr/bin/env bash
# Sourced by trials that measure with Peers/measure.c; after common.sh.

# Debian's redis-tools has the server under the name redis-check-rdb; the package redis-server adds no program, but a service that would run from then on.
install_missing() {
  local missing=()
  command -v redis-server redis-check-rdb >/dev/null || missing+=(redis-tools)
  [ -f /usr/include/hiredis/hiredis.h ] || missing+=(libhiredis-dev)
  [ ${#missing[@]} -gt 0 ] || return 0
  echo "installing ${missing[*]} ..."
  local root=()
  [ "$(id -u)" -eq 0 ] || root=(sudo -n)
  if ! { "${root[@]}" apt-get update -q && "${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${missing[@]}"; }; then
    echo "peers.sh: could not install them; as an administrator: apt-get install --no-install-recommends ${missing[*]}" >&2
    exit 1
  fi
}

# As $run/programs/redis-server.
link_redis() {
  install_missing
  ln -s "$(command -v redis-server || command -v redis-check-rdb)" "$run/programs/redis-server"
}

# As $run/programs/measure.
build_measure() {
  install_missing
  mkdir -p "$run/programs"
  "$native/build.sh"
  gcc -std=c11 -D_GNU_SOURCE -O2 -Wall -Wextra -Werror -pthread -I"$native/include" -I"$native/bench" \
    tools/Checkpoint.Trials/Peers/*.c "$native"/bench/{loop,histogram,service}.c \
    -o "$run/programs/measure" -L"$native/build" -Wl,-rpath,"$native/build" -lSaCkpt -lhiredis
}

# PLACE NUMBER of a host, NAME of a new checkpoint, OPERATION BYTES CLIENTS SECONDS: prints calls, calls a second, and p50, p99 and the longest in µs
measure_at() {
  "$run/programs/measure" checkpoint "$1/.run/node$2/checkpoint.sock" "safCkpt=$3" "$4" "$5" "$6" $(($7 * 1000)) | awk '
    $1 == "error" { print > "/dev/stderr"; exit 1 }
    function quantile(share,  i, below) { for (i = 4; below < share * calls; i++) below += count[i]; return time[i - 1] / 1000 }
    {
      for (i = 4; i <= NF; i++) { split($i, bucket, ":"); time[i] = bucket[1]; calls += count[i] = bucket[2] }
      printf "%d %.1f %.0f %.0f %.0f\n", calls, calls / $1 * 1e9, quantile(0.5), quantile(0.99), $3 / 1000
    }'
}
