#!/usr/bin/env bash
# Sourced by ../kubernetes.sh in its own namespaces: a control plane (etcd, API server, controllers, scheduler, CoreDNS) at 10.79.0.1, and nodes. A node is a
# network namespace with a containerd and a kubelet of its own; its pods are on the same flat network, 10.79.N.0/16. kube-proxy serves only the trial's own clients, so the API server has its cluster address itself.
control=10.79.0.1 service=10.79.200.1

start_control_plane() {
  ip link set lo up
  ip link add bridge type bridge
  ip address add "$control/16" dev bridge
  ip address add "$service/16" dev bridge
  ip link set bridge up

  export KUBECONFIG=$run/kubeconfig
  openssl genrsa -out "$run/service.key" 2048 2>/dev/null
  echo "trial,trial,trial,system:masters" >"$run/tokens"
  cat >"$KUBECONFIG" <<END
apiVersion: v1
kind: Config
current-context: trial
contexts: [{ name: trial, context: { cluster: trial, user: trial } }]
clusters: [{ name: trial, cluster: { server: "https://$control:443", insecure-skip-tls-verify: true } }]
users: [{ name: trial, user: { token: trial } }]
END
  etcd --data-dir "$run/etcd" --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 \
    --listen-peer-urls http://127.0.0.1:2380 >"$run/etcd.log" 2>&1 &
  kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir="$run/certs" --advertise-address="$control" --secure-port=443 --token-auth-file="$run/tokens" \
    --authorization-mode=RBAC --kubelet-preferred-address-types=InternalIP --service-cluster-ip-range="${service%.1}.0/24" --service-account-issuer=https://trial \
    --service-account-key-file="$run/service.key" --service-account-signing-key-file="$run/service.key" >"$run/apiserver.log" 2>&1 &
  until kubectl get --raw /readyz >/dev/null 2>&1; do
    kill -0 $! || { tail -n 5 "$run/apiserver.log" "$run/etcd.log"; exit 2; }
    sleep 0.5
  done
  kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --service-account-private-key-file="$run/service.key" \
    --root-ca-file="$run/certs/apiserver.crt" >"$run/controllers.log" 2>&1 &
  kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false >"$run/scheduler.log" 2>&1 &
  # The size of the connection table belongs to the whole machine, and 0 leaves it alone.
  kube-proxy --kubeconfig="$KUBECONFIG" --hostname-override=node1 --conntrack-max-per-core=0 --oom-score-adj=0 >"$run/proxy.log" 2>&1 &
  # As kubeadm configures it.
  printf '%s\n' "cluster.local {" "bind $control" "errors" "cache 30" "kubernetes {" "kubeconfig $KUBECONFIG trial" "ttl 30" "}" "}" >"$run/Corefile"
  coredns -conf "$run/Corefile" >"$run/coredns.log" 2>&1 &
}

# Its files are in $run/nodeN; /run and /var are its own, and what a kubelet would set in the kernel for the whole machine has been set already, as far as it sees.
start_node() { # number; $images are the files of its images
  local place=$run/node$1 setting
  mkdir -p "$place"/{run,cni,kernel} "$place"/var/{lib,log,tmp}
  mkdir "$place/containerd"
  mount -t tmpfs images "$place/containerd" # 1 GB, which would take minutes to delete from some disks.
  make_cgroups "node$1"
  for setting in vm.overcommit_memory=1 vm.panic_on_oom=0 kernel.panic=10 kernel.panic_on_oops=1 kernel.keys.root_maxkeys=1000000 kernel.keys.root_maxbytes=25000000; do
    echo "${setting#*=}" >"$place/kernel/${setting%=*}"
  done
  cat >"$place/cni/10-trial.conflist" <<END
{ "cniVersion": "0.4.0", "name": "trial", "plugins": [{ "type": "bridge", "bridge": "cni0", "ipam": { "type": "host-local", "dataDir": "$place/addresses",
  "ranges": [[{ "subnet": "10.79.0.0/16", "rangeStart": "10.79.$1.10", "rangeEnd": "10.79.$1.250" }]] } }] }
END
  cat >"$place/containerd.toml" <<END
version = 2
root = "$place/containerd"
state = "/run/containerd"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  restrict_oom_score_adj = true # A sandbox may forbid what would protect containerd.
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "$place/cni"
END
  cat >"$place/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: 10.79.$1.1
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
cgroupDriver: cgroupfs
cgroupRoot: /$trial-node$1
enforceNodeAllocatable: []
clusterDNS: ["$control"]
clusterDomain: cluster.local
resolvConf: ""
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
evictionHard: { memory.available: 100Mi }
END
  unshare --mount --net --uts bash "$PWD/tools/Checkpoint.Trials/kubernetes/node.sh" "$1" "$place" "${images[@]}" >"$place/log" 2>&1 &
  node[$1]=$!
  until [ "$(readlink "/proc/${node[$1]}/ns/net")" != "$(readlink /proc/self/ns/net)" ]; do sleep 0.05; done
  ip link add "node$1" type veth peer name eth0 netns "${node[$1]}"
  ip link set "node$1" master bridge up
}

# Control groups are the machine's, in whatever namespace: these go when the trial's processes have ended.
make_cgroups() { # name
  local tree
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    mkdir -p "/sys/fs/cgroup/$trial-$1"
    return
  fi
  for tree in /sys/fs/cgroup/*/; do mkdir -p "$tree$trial-$1"; done
  for tree in cpuset.cpus cpuset.mems; do cat "/sys/fs/cgroup/cpuset/$tree" >"/sys/fs/cgroup/cpuset/$trial-$1/$tree"; done
}
remove_cgroups() { find /sys/fs/cgroup -depth -type d -path "*/$trial-node*" -exec rmdir {} \;; }
