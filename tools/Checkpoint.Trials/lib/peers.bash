# shellcheck shell=bash
# Sourced by trials that compare with Redis, or measure with Peers/measure.c; after common.bash.

# PACKAGE of Debian
install_package() {
  echo "installing $1 ..."
  local root=()
  [ "$(id -u)" -eq 0 ] || root=(sudo -n)
  if ! { "${root[@]}" apt-get update -q && "${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q -o DPkg::Lock::Timeout=300 --no-install-recommends "$1"; }; then
    echo "$trial.sh: could not install it; as an administrator: apt-get install --no-install-recommends $1" >&2
    exit 1
  fi
}

# [PROGRAM]: that server, or else the installed Redis, as $run/programs/redis-server. Debian's redis-tools has the server under the name
# redis-check-rdb; the package redis-server adds no program, but a service that would run from then on.
link_redis() {
  local server version
  if [ -n "$*" ]; then
    server=$(type -P "$*") || usage_error "--server: '$*' is no program. Give its full path"
  else
    command -v redis-server redis-check-rdb >/dev/null || install_package redis-tools
    server=$(command -v redis-server || command -v redis-check-rdb)
  fi
  ln -s "$(realpath "$server")" "$run/programs/redis-server"
  version=$("$run/programs/redis-server" --version)
  echo "the figures for Redis are those of: $version"
}

# As $run/programs/valkey-server, if it is on the PATH.
link_valkey() {
  command -v valkey-server >/dev/null || return 0
  ln -s "$(command -v valkey-server)" "$run/programs/valkey-server"
  echo "the figures for Valkey are those of: $(valkey-server --version)"
}

# As $run/programs/measure.
build_measure() {
  [ -f /usr/include/hiredis/hiredis.h ] || install_package libhiredis-dev
  "$native/build.sh"
  gcc -std=c11 -D_GNU_SOURCE -O2 -Wall -Wextra -Werror -pthread -I"$native/include" -I"$native/bench" \
    tools/Checkpoint.Trials/Peers/*.c "$native"/bench/{loop,histogram,service}.c \
    -o "$run/programs/measure" -L"$native/build" -Wl,-rpath,"$native/build" -lSaCkpt -lhiredis
}
