#!/usr/bin/env bash
# Broken handshakes: three hosts with mutual TLS, each in a network namespace of its own, PostgreSQL as journal, C and .NET clients that write all the
# time. Handshakes that a host accepts and such that it makes are broken off at N points spread over their bytes, each by reset, close, silence and
# garbage. Meanwhile every host is restarted again and again, and a fourth one joins and leaves, or is killed; its first connections are broken off, and
# something else answers at its address while it is away. No other host may end, no client may end, nothing acknowledged may be lost.
# usage: tools/Checkpoint.Trials/handshakes.sh [--rounds N] [--points N] [--seed S]     (10 rounds, 200 points, a random seed; some 10 minutes; root)
# Prints a line for each step and one for all; exit code 0 when nothing was wrong. Everything it writes is in .run/handshakes.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

rounds=10 points=200
read_options "rounds points" "" "$@"
[ "$points" -ge 8 ] || usage_error "--points has to be at least 8" # One for each lane.
need_root "a network namespace"
need iproute2 ip
. tools/Checkpoint.Trials/lib/postgresql.bash

prepare checkpointd Checkpoint.Trials
build_c Restarts/writer.c
. tools/Checkpoint.Trials/lib/certificates.bash

namespaces=(ckpt-trial ckpt-node1 ckpt-node2 ckpt-node3 ckpt-node4)
end() {
  stop_postgresql
  for name in "${namespaces[@]}"; do ip netns del "$name" 2>/dev/null || true; done
}
trap end EXIT

# The trial's own namespace has the bridge, and the addresses at which handshakes are broken off.
for name in "${namespaces[@]}"; do ip netns add "$name"; ip -n "$name" link set lo up; done
ip -n ckpt-trial link add bridge type bridge
for last in 1 4 {101..116}; do ip -n ckpt-trial address add "10.77.0.$last/24" dev bridge; done
ip -n ckpt-trial link set bridge up
for i in 1 2 3 4; do
  ip -n ckpt-trial link add "to$i" type veth peer name eth0 netns "ckpt-node$i"
  ip -n ckpt-trial link set "to$i" master bridge up
  ip -n "ckpt-node$i" address add "10.77.0.1$i/24" dev eth0
  ip -n "ckpt-node$i" link set eth0 up
done

lanes=$(printf ',IP:10.77.0.%s' {101..116})
for i in 1 2 3; do issue "node$i" "IP:10.77.0.1$i$lanes"; done
issue node4 IP:10.77.0.4
issue peer "IP:10.77.0.1$lanes"

start_postgresql

config=$run/host.conf inside=(ip netns exec ckpt-trial)
echo "include \"$PWD/hocon/host.conf\"" >"$config"
echo "$rounds rounds, $points points; this run again: tools/Checkpoint.Trials/handshakes.sh --rounds $rounds --points $points --seed $seed"
run_trial handshakes --rounds "$rounds" --points "$points" --programs "$run/programs" --certificates "$certificates" --postgresql "$journal"
