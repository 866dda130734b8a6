#!/usr/bin/env bash
# Installs a release's packages in the image's Debian system, starts them, and fails unless they serve. Needs root, gcc, iproute2 and 1 GB of memory.
# That system is a chroot in memory, with its own network and processes, so nothing is installed or left running on this machine.
# usage: packaging/release/smoke-test.sh RELEASE VERSION DOTNET      (the release's folder, its version, and the path of dotnet)
set -Eeuo pipefail
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 022
patience=180
password=only-for-this-test

fail() {
  echo "smoke-test.sh: $*" >&2
  [ ! -s "${log-}" ] || tail -n 30 "$log" >&2
  exit 1
}

if [ "${1-}" != --isolated ]; then
  [[ $# = 3 && -d $1 ]] || fail "usage: packaging/release/smoke-test.sh RELEASE VERSION DOTNET"
  root=$(mktemp -d)
  trap 'rmdir "$root"' EXIT
  unshare --mount --net --ipc --pid --mount-proc --kill-child "$0" --isolated "$root" "$@"
  exit
fi
[ $$ = 1 ] || fail "--isolated is only for this script's own use"
root=$2 release=$3 version=$4 dotnet=$5
log=$root/host.log
trap 'echo "smoke-test.sh: line $LINENO has failed" >&2' ERR

environment=(env -i PATH="$PATH" HOME=/tmp/user DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1)
as_root() { "${environment[@]}" timeout --foreground --kill-after=10 "$patience" chroot "$root" "$@"; }
as_user() { as_root "${user[@]}" "$@"; }
user=(setpriv --reuid=checkpoint --regid=checkpoint --clear-groups env)

# FOLDER PATH-IN-THE-CHROOT
share() {
  mkdir -p "$root$2"
  mount --bind --read-only "$1" "$root$2"
}

unpack_root() {
  local device
  mount -t tmpfs -o mode=755 tmpfs "$root"
  tar -C "$root" --numeric-owner -xf "$release/image/root.tar"
  mount -t proc proc "$root/proc"
  for device in null zero random urandom; do
    touch "$root/dev/$device"
    mount --bind "/dev/$device" "$root/dev/$device"
  done
  install -d -m 1777 "$root/dev/shm"
  echo "127.0.0.1 localhost $HOSTNAME" >"$root/etc/hosts"
  ip link set lo up
}

# Follows the Containerfile, so that a release needs no container engine.
build_image() {
  local instruction rest
  share "$release/image" /tmp/packages
  # shellcheck disable=SC2162 # A backslash continues a line, as in the Containerfile.
  while read instruction rest; do
    case $instruction in
      RUN) as_root sh -c "${rest#--mount=* }" </dev/null >/dev/null ;;
      ENTRYPOINT) read -ra entry_point <<<"${rest//[][\",]/}" ;;
      CMD) read -ra default_arguments <<<"${rest//[][\",]/}" ;;
    esac
  done <"$release/image/Containerfile"
  as_user mkdir /tmp/user
}

# PATTERN COMMAND...
expect() {
  local output
  output=$("${@:2}") || fail "'${*:2}' has failed: $output"
  [[ $output =~ $1 ]] || fail "'${*:2}' has printed '$output' instead of '$1'"
}

# TOOL SOCKET COMMAND...: starts a host with that command, and writes and reads through the command line.
start_host() {
  local tool=(as_user "CHECKPOINT_SOCKET=$2" "$1") deadline=$((SECONDS + patience)) status
  expect "^$version" "${tool[@]}" --version
  "${environment[@]}" chroot "$root" "${user[@]}" "${@:3}" >"$log" 2>&1 &
  host=$!
  until status=$("${tool[@]}" status --expect 1 2>&1); do
    [ -d "/proc/$host" ] || fail "'${*:3}' has exited"
    [ "$SECONDS" -lt "$deadline" ] || fail "'${*:3}' does not serve after $patience s: $status"
    sleep 1
  done
  "${tool[@]}" put smoke-test greeting hello >/dev/null
  expect '^hello$' "${tool[@]}" get smoke-test greeting
}

stop_host() {
  kill -TERM "$host"
  timeout "$patience" tail --pid="$host" --follow /dev/null || fail "the host has not stopped within $patience s"
  wait "$host" || fail "the host has stopped with exit code $?"
}

# A script also shows that Lua's native library loads.
run_redis_script() {
  exec 3<>/dev/tcp/127.0.0.1/6379
  printf '%s\r\n' "AUTH $password" "EVAL \"return redis.call('incrby', KEYS[1], 42)\" 1 counter" >&3
  timeout "$patience" head -n 2 <&3
}

# PACKAGE...
install_packages() {
  local package file
  for package in "$@"; do
    file=$(basename "$release/debian/${package}_"*.deb)
    as_root dpkg --install "/tmp/debian/$file" >/dev/null
  done
}

# TOOL DATA-FOLDER
try_serve() {
  start_host "$1" "$2/node1/checkpoint.sock" "$1" serve --hosts 1 --data "$2"
  stop_host
}

unpack_root
build_image
for package in checkpointd checkpoint-tools; do
  [ -s "$root/usr/share/doc/$package/THIRD-PARTY" ] || fail "the image lacks the notices of $package"
done
start_host checkpoint /run/checkpoint/checkpoint.sock \
  CHECKPOINT_REDIS_PASSWORD="$password" CHECKPOINT_REDIS_PLAIN_TCP=on "${entry_point[@]}" "${default_arguments[@]}"
expect ':42' run_redis_script
echo "ok: the image serves the command line and a Redis client"

share "$release/debian" /tmp/debian
install_packages libsackpt libsackpt-dev
gcc -I"$root/usr/include" "$root/usr/share/doc/libsackpt-dev/examples/hello.c" "$root"/usr/lib/*/libSaCkpt.so -o "$root/tmp/hello"
expect 'talked for 10 s' as_user /tmp/hello
as_root dpkg --remove libsackpt-dev libsackpt >/dev/null
install_packages checkpoint-opensaf
expect 'talked for 20 s' as_user /tmp/hello
stop_host
echo "ok: a C program writes with libsackpt, and reads that with checkpoint-opensaf"

# The image has deleted this package's own host. Each "serve" must work without the hosts of the other packages.
as_root dpkg --remove checkpointd >/dev/null
install_packages checkpoint-tools
try_serve checkpoint /tmp/user/debian
as_root dpkg --remove checkpoint-tools >/dev/null
echo "ok: 'checkpoint serve' of checkpoint-tools serves"

# The SDK comes last, because the Debian packages must work without it.
share "$(dirname "$(realpath "$dotnet")")" /usr/share/dotnet
share "$release/nuget" /tmp/nuget
environment+=(PATH="$PATH:/usr/share/dotnet" DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_GENERATE_ASPNET_CERTIFICATE=false)
expect 'successfully installed' as_root env HOME=/root dotnet tool install Checkpoint.Tool --version "$version" --source /tmp/nuget --tool-path /opt/tool
try_serve /opt/tool/checkpoint /tmp/user/nuget
echo "ok: 'checkpoint serve' of the NuGet tool serves"
