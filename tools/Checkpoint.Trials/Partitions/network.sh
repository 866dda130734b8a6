#!/usr/bin/env bash
# HOSTS COMMAND...: runs it in a network of its own with so many machines: a namespace ckpt-cut1, ckpt-cut2 ... for each host, at 10.78.0.11, 10.78.0.12 ..., joined by a
# bridge whose address, 10.78.0.1, is the command's. Start it by unshare --net --mount: then it sees no other network, and nothing of it is left when the command ends.
set -euo pipefail
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
hosts=$1
shift
ip link set lo up
ip link add bridge type bridge
ip address add 10.78.0.1/24 dev bridge
ip link set bridge up
for ((i = 1; i <= hosts; i++)); do
  ip netns add "ckpt-cut$i"
  ip -n "ckpt-cut$i" link set lo up
  ip link add "to$i" type veth peer name eth0 netns "ckpt-cut$i"
  ip link set "to$i" master bridge up
  ip -n "ckpt-cut$i" address add "10.78.0.1$i/24" dev eth0
  ip -n "ckpt-cut$i" link set eth0 up
done
exec "$@"
