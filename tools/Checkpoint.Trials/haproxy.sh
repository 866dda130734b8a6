#!/usr/bin/env bash
# packaging/haproxy.cfg before three hosts of hocon/node-production.conf, each in a network namespace. Django's cache writes through it with
# the settings of docs/REDIS-SETUP.md, and a worker waits in BLPOP. Their host is killed, hangs, is cut off from the other hosts, and is unplugged.
# It also hangs just after a reload of the proxy. Last, its machine is lost, and replaced by one with another address and an empty disk.
# usage: tools/Checkpoint.Trials/haproxy.sh [--idle SECONDS] [--faults LIST]
#   It takes some 5 minutes, and needs root, haproxy, etcd-server, dnsmasq-base and python3-django-redis.
#   --idle SECONDS   how long the worker first waits without a fault, and must keep its connection (70)
#   --faults LIST    which faults to cause (kill,hang,cut,unplug,reload,replace)
# Exit code 0 when both worked again within 15 s of each fault, and no acknowledged write was lost. Everything it writes is in .run/haproxy.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
idle=70 texts=faults
all_faults=kill,hang,cut,unplug,reload,replace
faults=$all_faults
read_options idle "" "$@"
for fault in ${faults//,/ }; do
  [[ ,$all_faults, == *",$fault,"* ]] || usage_error "$fault is not one of $all_faults"
done

# The trial starts again as the first process of its own namespaces, so the kernel ends all that it leaves.
if [ $$ != 1 ]; then
  need_root "a network namespace"
  need "haproxy etcd-server iproute2 dnsmasq-base" haproxy etcd ip dnsmasq
  /usr/bin/python3 -c 'import django_redis' || usage_error "django-redis is missing: apt-get install python3-django-redis"
  prepare checkpointd checkpoint
  exec unshare --net --mount --pid --fork --kill-child --mount-proc \
    bash tools/Checkpoint.Trials/Partitions/network.sh 3 "$PWD/tools/Checkpoint.Trials/$trial.sh" "$@"
fi
trap 'exit 130' INT TERM
place=$(realpath "$run")
names=([1]=ckpt-a ckpt-b ckpt-c)
pids=()

start_host() { # number
  local name=${names[$1]}
  mkdir -p "$run/$name"
  sed "s|/etc/checkpoint/ckpt-a|$place/tls/$name|; s|/etc/checkpoint|$place/tls|" hocon/node-production.conf >"$run/$name.conf"
  cat >>"$run/$name.conf" <<END
checkpoint {
  node-name = $name
  data-directory = "$place/$name"
  gateway.socket = "/run/netns/$name.sock"
  journal.etcd.endpoints = ["https://etcd.example:2379"]
}
akka.remote.checkpoint-tcp.hostname = "$name.example"
END
  ip netns exec "ckpt-cut$1" "$programs/checkpointd" --config "$run/$name.conf" >>"$run/$name.log" 2>&1 &
  pids[$1]=$!
  disown
}

await() { # what is waited for, command
  local since=$SECONDS
  until "${@:2}" >"$run/await.log" 2>&1; do
    if ((SECONDS - since > 120)); then
      echo "$trial.sh: waited in vain for $1; see $run" >&2
      exit 1
    fi
    sleep 1
  done
}

await_hosts() { await "three hosts" env CHECKPOINT_SOCKET=/run/netns/ckpt-a.sock "$programs/checkpoint" status --expect 3; }

is_victim_gone() { [ ! -e "/proc/${pids[victim]}" ]; }

is_in_use() { [[ $(grep "Server hosts/${names[$1]} is" "$run/haproxy.log" | tail -n 1) != *"is DOWN"* ]]; }

# The proxy must use exactly one host, and each fault is aimed at that one.
find_victim() {
  local number used=()
  for number in 1 2 3; do
    if is_in_use "$number"; then used+=("$number"); fi
  done
  [ "${#used[@]}" = 1 ] || return 1
  victim=${used[0]}
}

restart_victim() {
  local restarted=$victim
  is_victim_gone || kill -KILL "${pids[victim]}"
  await "the end of ${names[victim]}" is_victim_gone
  ip link set "to$victim" up
  ip -n "ckpt-cut$victim" route flush type blackhole
  start_host "$victim"
  await_hosts
  await "the proxy to use one host" find_victim
  if [ "$victim" = "$restarted" ]; then
    echo "$trial.sh: the proxy has gone back to the restarted host" >&2
    exit 1
  fi
}

# The clients have no timeouts, so a proxy that leaves them at a dead host would make the trial hang.
clients() { timeout --verbose $((idle + 40)) /usr/bin/python3 tools/Checkpoint.Trials/haproxy/clients.py "$@"; }

# It has a master process, as under systemd.
start_proxy() { # variables
  env "$@" haproxy -c -dW -f "$run/haproxy.cfg"
  env "$@" haproxy -W -db -f "$run/haproxy.cfg" >"$run/haproxy.log" 2>&1 &
  proxy=$!
  await "the proxy" bash -c ': </dev/tcp/127.0.0.1/6380'
  await "the proxy to use one host" find_victim
}

# The file is mounted as /etc/hosts, so it is rewritten in place.
change_names() { # script for sed
  local changed
  changed=$(sed "$1" "$run/hosts")
  echo "$changed" >"$run/hosts"
  kill -HUP "$dns"
}

replace_machine() {
  local lost=$victim name=${names[victim]} round
  dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --local=/example/ >"$run/dns.log" 2>&1 &
  dns=$!
  kill "$proxy"
  wait "$proxy" || [ $? = 143 ]
  start_proxy CHECKPOINT_DNS=1

  change_names "/ $name.example/d"
  clients loss "ip link set to$lost down; kill -KILL ${pids[lost]}"
  # The proxy must be able to start while the name is gone.
  haproxy -c -q -f "$run/haproxy.cfg"

  rm -r "${run:?}/$name"
  ip -n "ckpt-cut$lost" -4 address flush dev eth0
  ip -n "ckpt-cut$lost" address add 10.78.0.14/24 dev eth0
  change_names "1a 10.78.0.14 $name.example"
  restart_victim

  # The new machine becomes the primary when both others have restarted.
  for round in 1 2; do
    restart_victim
    [ "$victim" != "$lost" ] || break
  done
  if [ "$victim" != "$lost" ]; then
    echo "WRONG: the proxy does not use the new machine after $round restarts of the others" >&2
    exit 1
  fi
  clients idle 1
  echo "replace: the proxy uses $name at its new address, without a reload"
}

printf '%s\n' "127.0.0.1 localhost" "10.78.0.1 etcd.example" \
  "10.78.0.11 ckpt-a.example" "10.78.0.12 ckpt-b.example" "10.78.0.13 ckpt-c.example" >"$run/hosts"
mount --bind "$run/hosts" /etc/hosts
echo "nameserver 127.0.0.1" >"$run/resolv.conf"
mount --bind "$run/resolv.conf" /etc/resolv.conf
"$programs/checkpoint" certs init "$run/tls" --host={etcd,ckpt-a,ckpt-b,ckpt-c}.example >"$run/setup.log" 2>&1
export REDIS_PASSWORD=trial-$SRANDOM-$SRANDOM
"$programs/checkpoint" users set "$run/tls/redis-users" shop write:sessions --password-stdin <<<"$REDIS_PASSWORD" >>"$run/setup.log"

etcd --data-dir "$run/etcd" --listen-client-urls https://10.78.0.1:2379 --advertise-client-urls https://etcd.example:2379 \
  --cert-file "$run/tls/etcd.example.pem" --key-file "$run/tls/etcd.example.key" >"$run/etcd.log" 2>&1 &
for number in 1 2 3; do start_host "$number"; done
await_hosts
sed "s|/etc/haproxy|$place/tls|" packaging/haproxy.cfg >"$run/haproxy.cfg"
start_proxy

clients idle "$idle"
for fault in ${faults//,/ }; do
  case $fault in
    kill) clients kill "kill -KILL ${pids[victim]}" ;;
    hang) clients hang "kill -STOP ${pids[victim]}" ;;
    cut) clients cut "ip -n ckpt-cut$victim route add blackhole 10.78.0.8/29" ;;
    unplug) clients unplug "ip link set to$victim down" ;;
    reload) clients reload "kill -USR2 $proxy; kill -STOP ${pids[victim]}" ;;
    replace) replace_machine ;;
  esac
  [ "$fault" = replace ] || restart_victim
done
