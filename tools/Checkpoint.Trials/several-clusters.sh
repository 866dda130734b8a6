#!/usr/bin/env bash
# Runs samples/several-clusters.bash in a network namespace of its own. Then it starts Accounts with wrong lists, loses a
# cluster, kills the primary of a cluster of three hosts under deposits, and fills one cluster and three with accounts and Redis keys.
# usage: tools/Checkpoint.Trials/several-clusters.sh     (some 4 minutes; root, iproute2, curl, jq, redis-tools, nutcracker, gcc)
# Exit code 0 when nothing is lost, and three clusters hold at least 2.5 times as much as one. It writes to .run/several-clusters.
# shellcheck disable=SC2154 # The sample sets a, b, c and bank.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
read_options "" "" "$@"
need "iproute2 curl jq redis-tools nutcracker" ip curl jq redis-cli /usr/sbin/nutcracker
need_root "a network namespace"

# The sample names fixed ports, and its processes must end with the trial.
if [ -z "${CHECKPOINT_TRIAL_INSIDE-}" ]; then
  prepare checkpointd checkpoint
  env DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 \
    dotnet build samples/Accounts -v quiet -nologo "-clp:ErrorsOnly;NoSummary" -p:RunAnalyzers=false >&2
  "$native/build.sh" library >&2
  gcc samples/c/hello.c -I"$native/include" -L"$native/build/library" -Wl,-rpath,"$native/build/library" -lSaCkpt -o "$run/hello-checkpoint"
  CHECKPOINT_TRIAL_INSIDE=1 exec unshare --net --pid --fork --kill-child --mount-proc "$0" "$@"
fi

ip link set lo up
HOME=$(realpath "$run")
url=http://127.0.0.1:8211
printf '#!/bin/sh\nexec "%s" "$@" --set checkpoint.replication.memory-max=16MiB\n' "$programs/checkpointd" >~/programs/small-host
chmod +x ~/programs/small-host

wrong() { echo "WRONG: $*"; exit 1; }

checkpoint() {
  local host=()
  [ "$1" != serve ] && [ "$1" != relay ] || host=(--host-program ~/programs/small-host)
  "$programs/checkpoint" "$@" "${host[@]}"
}

# NAME
at() { checkpoint "${@:2}" --socket ~/"$1"/node1/checkpoint.sock --timeout 60s; }

# COMMAND...
await() {
  local end=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || wrong "still fails after 120 s: $*"
    sleep 0.5
  done
}

# CONNECTION-STRING...: the list of the parts.
start_bank() {
  local index options=(--ConnectionStrings:checkpoint "$1")
  for ((index = 2; index <= $#; index++)); do options+=("--ConnectionStrings:checkpoint-$index" "${!index}"); done
  dotnet samples/Accounts/bin/Debug/net11.0/Accounts.dll --port 8111 --seeds 8111 --urls "$url" "${options[@]}" >~/accounts.log 2>&1 &
  bank=$!
}

stop_bank() {
  kill "$bank"
  wait "$bank"
}

# Prints how many of the 26 accounts of the page answer with this total.
count_accounts() { curl -s --parallel "$url/[a-z]" 2>/dev/null | jq -s "map(select(.balance.total == $1)) | length"; }

has_all_accounts() { [ "$(count_accounts "$1")" = 26 ]; }

count_keys() { printf 'get key%s\n' {1..30} | redis-cli -p 22121 | grep -c '^kept$' || true; }

# NAME PORT OPTION...
start_cluster() {
  checkpoint serve --data ~/"$1" --port "$2" --redis "${@:3}" >>~/"$1.log" 2>&1 &
  await at "$1" status
}

# NAME: its serve would restart a killed host, so it ends first.
kill_cluster() {
  local host
  host=$(cat ~/"$1"/node1/checkpointd.pid)
  kill -KILL "$(awk '/^PPid:/ { print $2 }' "/proc/$host/status")" "$host"
}

run_sample() {
  # The sample is built already, and the namespace reaches no package registry.
  # shellcheck disable=SC1090
  . <(grep -v '^dotnet build' samples/several-clusters.bash) >~/sample.log
  has_all_accounts 150 || wrong "the move has lost deposits"
  grep -q 'has talked for 10 s' ~/sample.log || wrong "the C program has not run"
  at b show safCkpt=call >/dev/null
  echo "ok: the sample has run"
}

refuse_list() {
  start_bank "$@"
  ! wait "$bank" || wrong "Accounts has accepted a wrong list"
  echo "ok: $(grep 'cannot start' ~/accounts.log)"
}

try_wrong_lists() {
  stop_bank
  refuse_list "$a" "$b" "$b"
  refuse_list "$a" "$c" "$b"
  refuse_list "$a" "$b"
  refuse_list "$a" "$b" "$c" "$c"
  refuse_list "$a"
  start_bank "$a" "$b" "$c"
  await has_all_accounts 150
}

lose_cluster() {
  local accounts keys
  printf 'set key%s kept\n' {1..30} | redis-cli -p 22121 >/dev/null
  accounts=$((26 - $(at c show accounts-3 --sections --json | jq '.sections | length') + 1))
  keys=$((30 - $(redis-cli -p 16725 keys 'key*' | wc -l)))

  # A single host has only its store, which lacks the writes of the last second.
  sleep 2
  kill_cluster c
  [ "$(count_accounts 150) $(count_keys)" = "$accounts $keys" ] || wrong "the other clusters do not serve their $accounts accounts and $keys keys"
  echo "ok: without one cluster, $accounts of 26 accounts and $keys of 30 keys are served"
  start_cluster c 16711
  await has_all_accounts 150
  [ "$(count_keys)" = 30 ] || wrong "the cluster has returned without its keys"
}

kill_primary() {
  local number primary three="127.0.0.1:17711,127.0.0.1:17712,127.0.0.1:17713;SecretFile=$HOME/d/secret"
  start_cluster d 17711 --hosts 3
  await at d status --expect 3
  stop_bank
  at c export ~/third.export accounts-3 >/dev/null
  at d import ~/third.export >/dev/null
  at c unlink accounts-3 >/dev/null
  start_bank "$a" "$b" "$three"
  await has_all_accounts 150
  primary=$(at d show accounts-3 --json | jq -r .orderer)

  # The sample refuses a deposit whose predecessor is lost.
  for number in {3..22}; do
    [ "$number" != 10 ] || kill -KILL "$(cat ~/d/"$primary"/checkpointd.pid)" &
    curl -sf --retry 60 --retry-delay 1 -X PUT "$url/[a-z]/$number?amount=1" >/dev/null
  done
  has_all_accounts 170 || wrong "the kill of $primary has lost deposits"
  echo "ok: 520 deposits are kept through the kill of $primary, the primary in a cluster of three hosts"
  stop_bank
  at a unlink accounts >/dev/null
  at b unlink accounts-2 >/dev/null
}

# PORT: prints how many keys it takes before the first refusal.
fill_keys() {
  local value
  value=$(printf 'v%.0s' {1..8000})
  seq 8000 | sed "s/.*/set fill& $value/" | redis-cli -p "$1" | awk '!/^OK$/ && !full { full = NR } END { print full - 1 }'
}

# CONNECTION-STRING...: sets $filled to the number of accounts before the first refusal.
fill_accounts() {
  start_bank "$@"
  await curl -sf "$url/a"
  filled=$({ curl -sf --fail-early -w '\n' -X PUT "$url/[a-z][a-z][a-z][a-z]/1?amount=1" || true; } | grep -c total)
  stop_bank
}

# WHAT ONE THREE
compare() {
  (($2 > 0 && 10 * $3 >= 25 * $2)) || wrong "one cluster holds $2 $1, and three hold $3"
  echo "ok: one cluster holds $2 $1, and three hold $3"
}

fill_clusters() {
  local name one three
  one=$(fill_keys 14725)
  redis-cli -p 14725 flushall >/dev/null
  three=$(fill_keys 22121)
  compare "Redis keys" "$one" "$three"

  # Keys take all but half a megabyte of each cluster, so that some thousand accounts fill it.
  for name in 14725 15725 16725; do
    redis-cli -p "$name" flushall >/dev/null
    fill_keys "$name" >/dev/null
    redis-cli -p "$name" del fill{1..64} >/dev/null
  done
  fill_accounts "$a"
  one=$filled
  at a unlink accounts >/dev/null
  fill_accounts "$a" "$b" "$c"
  compare accounts "$one" "$filled"
  start_bank "$a" "$b" "$c"
  await curl -sf "$url/aaaa"
  echo "ok: Accounts starts at full hosts"
}

run_sample
try_wrong_lists
lose_cluster
kill_primary
fill_clusters
