#!/usr/bin/env bash
# A node of ../kubernetes.sh, from inside its namespaces: node.sh NUMBER PLACE IMAGE...
set -euo pipefail
number=$1 place=$2
shift 2
hostname "node$number"
mount --make-rshared /
for setting in "$place"/kernel/*; do
  name=${setting##*/}
  mount --bind "$setting" "/proc/sys/${name//.//}"
done
mount --bind "$place/run" /run
mount --bind "$place/var" /var
ip link set lo up
until ip link show eth0 >/dev/null 2>&1; do sleep 0.1; done
ip link add cni0 type bridge
ip link set eth0 master cni0
ip address add "10.79.$number.1/16" dev cni0
ip link set eth0 up
ip link set cni0 up

containerd --config "$place/containerd.toml" >"$place/containerd.log" 2>&1 &
until ctr version >/dev/null 2>&1; do sleep 0.2; done
for image in "$@"; do ctr --namespace k8s.io images import "$image"; done
version=$(sed -n 's/^appVersion: //p' packaging/helm/checkpoint/Chart.yaml)
ctr --namespace k8s.io images tag --force localhost/checkpointd:latest "localhost/checkpointd:$version"
exec kubelet --config="$place/kubelet.yaml" --kubeconfig="$KUBECONFIG" --hostname-override="node$number" --node-ip="10.79.$number.1" >"$place/kubelet.log" 2>&1
