#!/usr/bin/env bash
# Pacemaker moves a program whose state is in a checkpoint, as docs/FROM-OPENSAF.md says: three machines with systemd, Corosync
# and Pacemaker, made of
# namespaces, on a network of their own. ocf-tester tries both resource agents; then the program is killed, a host, another one whose journal is away, and the
# machine of the program loses its power.
# usage: tools/Checkpoint.Trials/pacemaker.sh [--folder FOLDER] [--packages FOLDER] [--keep]     (some minutes; root; debootstrap, systemd-container and postgresql installed)
#   --folder FOLDER     where the Debian is made, once, and kept for the next time (.run/debian)
#   --packages FOLDER   what packaging/deb.sh has made there, instead of making them
#   --keep              kills nothing, and runs commands that are typed: node1 crm_mon -1
# Exit code 0 when the program has gone on each time with the number after its last.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

folder=.run/debian packages="" keep="" texts="folder packages"
read_options "" keep "$@"
. tools/Checkpoint.Trials/lib/debian.bash
page=docs/FROM-OPENSAF.md
network=ckpt-pacemaker
postgresql=$(compgen -G '/usr/lib/postgresql/*/bin' | tail -1) || { echo "$trial.sh: apt-get install postgresql" >&2; exit 2; }
journal=$(mktemp -d)
finish() {
  end_machines
  runuser -u postgres -- "$postgresql/pg_ctl" -D "$journal/data" -m immediate -w stop >/dev/null 2>&1 || true
  for node in "" 1 2 3; do ip netns delete "$network$node" 2>/dev/null || true; done
  rm -rf "$journal"
}
trap finish EXIT

# What the three machines have in common.
make_layer pacemaker pacemaker corosync pacemaker-cli-utils resource-agents crmsh libxml2-utils
mount_disk installed "$folder/pacemaker:$folder/base"
common=$folder/machines/installed/all
mkdir "$common/srv/packages"
cp "$packages"/*.deb "$common/srv/packages"
run_on_disk installed 'dpkg -i /srv/packages/*.deb && systemctl disable checkpointd corosync pacemaker' >"$run/dpkg" 2>&1
rm -r "$common/srv/packages"
cat >"$common/etc/hosts" <<END
127.0.0.1 localhost
10.78.0.11 node1
10.78.0.12 node2
10.78.0.13 node3
END
# The page's program: that of docs/THREE-MACHINES.md.
sed -n '/^each# cat >.*count <</,/^> END/p' docs/THREE-MACHINES.md | sed '1d; $d; s/^> //' >"$common/usr/local/bin/count"
chmod +x "$common/usr/local/bin/count"
{
  echo "property stonith-enabled=false"
  sed -n '/^    primitive host/,/^    clone hosts/s/^    //p' "$page"
} >"$common/srv/hosts"
sed -n '/^    primitive counter/,/^    colocation/s/^    //p' "$page" >"$common/srv/counters"
{
  printf '%s\n' "totem {" "version: 2" "cluster_name: trial" "transport: udpu" "token: 5000" "}" "quorum {" "provider: corosync_votequorum" "}" \
    "logging {" "to_syslog: yes" "}" "nodelist {"
  for node in 1 2 3; do printf '  node {\n    ring0_addr: 10.78.0.1%s\n    name: node%s\n    nodeid: %s\n  }\n' "$node" "$node" "$node"; done
  echo "}"
} >"$common/etc/corosync/corosync.conf"
umount "$common"

ip netns add "$network"
ip -n "$network" link add bridge type bridge
ip -n "$network" address add 10.78.0.1/24 dev bridge
ip -n "$network" link set bridge up
chown postgres "$journal"
runuser -u postgres -- "$postgresql/initdb" -D "$journal/data" -U checkpoint -A trust --no-sync --no-instructions >"$run/postgresql"
echo "host all all 10.78.0.0/24 trust" >>"$journal/data/pg_hba.conf"
ip netns exec "$network" runuser -u postgres -- "$postgresql/pg_ctl" -D "$journal/data" -w -l "$journal/log" \
  -o "-k $journal -c listen_addresses=10.78.0.1" start >>"$run/postgresql"
runuser -u postgres -- "$postgresql/createdb" -h "$journal" -U checkpoint checkpoint

for node in 1 2 3; do
  ip netns add "$network$node"
  ip -n "$network$node" link set lo up
  ip -n "$network" link add "node$node" type veth peer name eth0 netns "$network$node"
  ip -n "$network" link set "node$node" master bridge up
  ip -n "$network$node" address add "10.78.0.1$node/24" dev eth0
  ip -n "$network$node" link set eth0 up
  mount_disk "node$node" "$folder/machines/installed/upper:$folder/pacemaker:$folder/base"
  cat >"$folder/machines/node$node/all/etc/checkpoint/node.conf" <<END
include "host.conf"
checkpoint {
  node-name = node$node
  data-directory = "/var/lib/checkpoint"
  gateway.socket = "/run/checkpoint/checkpoint.sock"
  insecure-network = on
  store.level = memory
  journal { kind = postgresql, connection-string = "Host=10.78.0.1;Database=checkpoint;Username=checkpoint;Timeout=5;Command Timeout=10" }
}
akka {
  remote.checkpoint-tcp { hostname = node$node, port = 4711 }
  cluster.seed-nodes = ["akka.tcp://checkpoint@node1:4711", "akka.tcp://checkpoint@node2:4711", "akka.tcp://checkpoint@node3:4711"]
}
END
  boot "node$node" "--network-namespace-path=/run/netns/$network$node"
done

if [ -z "$keep" ]; then
  echo "== ocf-tester"
  agents=/usr/lib/ocf/resource.d/checkpoint
  inside node1 "ocf-tester -n host $agents/host" | tail -n 1
  inside node1 "systemctl start checkpointd; ocf-tester -n counter -o name=tester -o 'program=sleep 1000' $agents/active; systemctl stop checkpointd" | tail -n 1
fi

# Waits until a machine other than $1 has counted on, and says where and after how long.
log=/var/log/checkpoint-counter.log
numbers() { # of a machine, as it has said them
  local file=$folder/machines/$1/all$log
  [ ! -f "$file" ] || sed -n 's/^node[0-9] \([0-9]*\)$/\1/p' "$file"
}
await_count() { # machine or "", number that is already there
  local since=$SECONDS node number
  while ((SECONDS - since < 600)); do
    for node in node1 node2 node3; do
      number=$(numbers "$node" | tail -n 1)
      if [ "$node" != "$1" ] && [ -n "$number" ] && ((number > $2)); then
        active=$node waited=$((SECONDS - since))
        return
      fi
    done
    sleep 0.2
  done
  inside node1 "crm_mon -1r" || true
  echo "$trial.sh: nobody counts on after $2" >&2
  exit 1
}

echo "== Pacemaker"
for node in node1 node2 node3; do inside "$node" "systemctl start --no-block corosync pacemaker"; done
until inside node1 "crm_mon -1" 2>/dev/null | grep -q 'Online: \[ node1 node2 node3 \]'; do sleep 1; done
inside node2 "crm configure load update /srv/hosts" >"$run/crm" 2>&1
until inside node2 "checkpoint put safCkpt=demo count --text 0 --retention forever" >>"$run/crm" 2>&1; do sleep 1; done
inside node2 "crm configure load update /srv/counters" >>"$run/crm" 2>&1
await_count "" 2
echo "$active counts, $waited s after the resources were made"

if [ -n "$keep" ]; then
  echo "The machines stay until the end of the input; their disks are $folder/machines/node1/all to node3. A line runs a command on one: node1 crm_mon -1"
  while read -r name command; do
    if [ -n "${first[$name]:-}" ]; then inside "$name" "$command" || echo "exit code $?"; else echo "machines: ${!first[*]}"; fi
  done
  exit
fi

# Another machine than $victim goes on, with the number after its last, which may have been written and not been said.
goes_on() { # what became of $victim
  local last next
  last=$(numbers "$victim" | tail -n 1)
  await_count "$victim" "$last"
  next=$(numbers "$active" | awk -v last="$last" '$1 > last { print; exit }')
  echo "$victim $1 at $last; $active went on with $next after $waited s"
  ((next == last + 1 || next == last + 2))
}

# Every machine may be the next one: what has failed there is forgotten, and its host serves.
all_stand_by() {
  until inside node1 "crm_mon -1" >"$run/crm_mon" && grep -q 'Unpromoted: \[ node[1-3] node[1-3] \]' "$run/crm_mon"; do sleep 1; done
}

victim=$active
inside "$victim" "pkill -KILL -x count"
goes_on "lost its program"
inside "$victim" "grep 'ended by signal 9' $log"
all_stand_by

victim=$active
inside "$victim" "pkill -KILL -f '^/usr/lib/checkpoint/checkpointd'"
goes_on "lost its host"
all_stand_by

# What it sends to its journal gets lost, so that the host is slow to start again. Nobody may wait for it.
victim=$active
ip -n "$network${victim#node}" neighbour replace 10.78.0.1 lladdr 02:00:00:00:00:01 dev eth0 nud permanent
inside "$victim" "pkill -KILL -f '^/usr/lib/checkpoint/checkpointd'"
goes_on "lost its host, which cannot start,"
((waited < 60)) # checkpoint.startup-timeout
ip -n "$network${victim#node}" neighbour delete 10.78.0.1 dev eth0
all_stand_by

victim=$active
kill -KILL "${first[$victim]}"
goes_on "lost its power"
