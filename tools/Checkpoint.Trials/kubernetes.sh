#!/usr/bin/env bash
# packaging/helm/checkpoint/README.md on a real Kubernetes: an API server with its controllers, and three nodes with containerd and a kubelet each, in namespaces of this machine.
# The page's commands start three hosts; one hangs, is cut off and is killed, a pod is deleted, all are restarted one by one, a node is drained, and in the end all pods are deleted.
# Then the plain manifest takes over, is deleted and applied again, and the page's rescue follows a loss of the journal.
# usage: tools/Checkpoint.Trials/kubernetes.sh [--folder FOLDER] [--packages FOLDER | --image FILE] [--keep]     (some 10 minutes, and the packages; root; 12 GB of memory)
#   --folder FOLDER     where the image's Debian is made, once, and kept for the next time (.run/debian)
#   --packages FOLDER   what packaging/deb.sh has made there, instead of making them
#   --image FILE        what `podman save checkpointd` has written, instead of building it
#   --keep              then runs commands that are typed: kubectl get pods
# Kubernetes comes from conda-forge: micromamba create -p FOLDER -c conda-forge kubernetes-server kubernetes-node kubernetes-client kubernetes-helm etcd coredns, and PATH=FOLDER/bin:$PATH
# Prints a line for each thing that was looked at; exit code 0 when all are as they should be. Logs are in .run/kubernetes.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

folder=.run/debian packages="" image="" keep="" texts="folder packages image"
read_options "" keep "$@"
[ -z "$image" ] || [ -z "$packages" ] || usage_error "--image and --packages exclude each other"
run=$PWD/$run
images=("$run/pause.tar" "$run/checkpointd.tar")
. tools/Checkpoint.Trials/kubernetes/cluster.sh

# The images, and then the trial in namespaces of its own, of which it is the first process: the kernel ends all that it has started.
if [ $$ != 1 ]; then
  [ "$(id -u)" = 0 ] || { echo "$trial.sh: namespaces need root" >&2; exit 2; }
  for tool in etcd kube-apiserver kube-controller-manager kube-scheduler kube-proxy kubelet kubectl helm coredns; do
    command -v "$tool" >/dev/null || { echo "$trial.sh: $tool is missing (--help)" >&2; exit 2; }
  done
  for tool in containerd:containerd runc:runc podman:podman debootstrap:debootstrap ip:iproute2 gcc:gcc iptables:iptables redis-cli:redis-tools; do
    command -v "${tool%:*}" >/dev/null || { echo "$trial.sh: ${tool%:*} is missing: apt-get install ${tool#*:}" >&2; exit 2; }
  done
  [ -x /usr/lib/cni/bridge ] || { echo "$trial.sh: apt-get install containernetworking-plugins" >&2; exit 2; }
  rm -rf "$run"
  mkdir -p "$run/pause" "$folder"
  . tools/Checkpoint.Trials/kubernetes/images.sh
  [ -n "${CHECKPOINT_TRIAL_PROGRAMS-}" ] || ./checkpoint --help >/dev/null # Builds itself when it has changed.
  code=0
  unshare --mount --pid --net --fork --kill-child --mount-proc "$PWD/tools/Checkpoint.Trials/$trial.sh" "$@" || code=$?
  remove_cgroups
  rm -rf "$run"/node?/{var,run} "$run"/*.tar
  exit "$code"
fi

declare -A node
mount --make-rprivate /
start_control_plane
for number in 1 2 3; do start_node "$number"; done
kubectl config set-context --current --namespace checkpoint >/dev/null
failed=0
check() { # what command
  local since=$SECONDS
  if bash -c "set -eo pipefail; $2" >"$run/said" 2>&1; then
    echo "ok    $1 ($((SECONDS - since)) s)"
  else
    echo "FAIL  $1: $2"
    tail -n 30 "$run/said" | sed 's/^/      /'
    failed=1
  fi
}
# Within some minutes.
soon() { check "$1" "for i in \$(seq 300); do if $2; then exit 0; fi; sleep 1; done; kubectl get pods -o wide; kubectl get events | tail; exit 1"; }
ready="kubectl wait --for=condition=Ready --timeout=1s"
all_ready="$ready pod/checkpoint-0 pod/checkpoint-1 pod/checkpoint-2"
at() { echo "kubectl exec checkpoint-$1 -- checkpoint"; }

page() { sed -n '/^## Install/,/^## Connect/s/^    //p' packaging/helm/checkpoint/README.md; }

echo "== the page"
soon "three nodes are ready" "[ \$(kubectl get nodes --no-headers | grep -c ' Ready ') = 3 ]"
mkdir "$run/page"
ln -s "$PWD/packaging" "$run/page/packaging"
page | sed '/helm install/,$d' >"$run/before"
page | sed -n '/helm install/,$p' >"$run/after"
check "its commands" "cd '$run/page'; PATH=${CHECKPOINT_TRIAL_PROGRAMS:-$PWD}:\$PATH; source '$run/before' >output"
for number in 1 2 3; do # This cluster has no storage class.
  install -d -o 471 -g 471 "$run/volume$number"
  kubectl apply --filename - >/dev/null <<END
{"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "data$number"},
 "spec": {"capacity": {"storage": "6Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "$run/volume$number"}}}
END
done
check "its last one" "cd '$run/page'; source '$run/after'"
check "Helm has waited for three ready hosts" "$all_ready"
check "each is on a node of its own" "kubectl get pods -o wide; [ \$(kubectl get pods -o jsonpath='{range .items[*]}{.spec.nodeName}{\"\n\"}{end}' | sort -u | wc -l) = 3 ]"
check "no limit is lowered but that on Redis connections" "! kubectl logs checkpoint-0 | grep -v redis.connections-max | grep 'is lowered'"

content() { # says where it can be read
  local number
  for number in 0 1 2; do soon "$1, checkpoint-$number has the content" "[ \"\$($(at $number) get safCkpt=trial section)\" = kept ]"; done
}
check "a program writes" "$(at 0) put safCkpt=trial section --text kept --retention forever --timeout 60s"
content "written"
name=hosts.checkpoint.svc.cluster.local
check "by the network, with a certificate" "[ \"\$($(at 0) --host checkpoint-2.$name --certificate /etc/checkpoint/tls/checkpoint-0.$name.pem get safCkpt=trial section)\" = kept ]"

account="kubectl auth can-i --as system:serviceaccount:checkpoint:checkpoint"
check "the hosts may patch their ConfigMap, and nothing else" "$account patch configmap/checkpoint-views && ! $account get configmap/checkpoint && ! $account get secrets"
views="kubectl get configmap checkpoint-views -o jsonpath={.binaryData.checkpoint-views}"
upgrade="helm upgrade checkpoint packaging/helm/checkpoint --reset-then-reuse-values"
check "an upgrade cannot change the number of hosts" "! $upgrade --set hosts=5"
check "an upgrade keeps the views" "before=\$($views); $upgrade; [ -n \"\$before\" ] && [ \"\$($views)\" = \"\$before\" ]"
check "their ConfigMap is deleted" "kubectl delete configmap checkpoint-views"
soon "status says so" "$(at 0) status | grep 'answers 404'"
check "a program creates a checkpoint meanwhile" "$(at 1) put safCkpt=meanwhile section --text new"
check "an upgrade creates it again" "$upgrade"
soon "the hosts have written their view again" "[ -n \"\$($views)\" ]"

echo "== one address for Redis clients"
. tools/Checkpoint.Trials/kubernetes/redis.sh

echo "== hosts end"
check "kill -9 of a host" "kill -KILL \$(pgrep -f '^/usr/lib/checkpoint/checkpointd .*node-name=checkpoint-1')"
soon "its container is started again" "[ \$(kubectl get pod checkpoint-1 -o jsonpath='{.status.containerStatuses[0].restartCount}') = 1 ] && $ready pod/checkpoint-1"
check "a pod is deleted, without time to leave" "kubectl delete pod checkpoint-2 --grace-period=0 --force"
soon "another one is in its place" "$ready pod/checkpoint-2"
content "after both"
check "a rolling restart" "sh packaging/helm/checkpoint/restart.sh"
content "after it"

echo "== evictions"
check "a node is drained" "kubectl drain \$(kubectl get pod checkpoint-0 -o jsonpath={.spec.nodeName}) --timeout=120s"
check "a second one is not: the budget forbids it" "! said=\$(kubectl drain \$(kubectl get pod checkpoint-1 -o jsonpath={.spec.nodeName}) --timeout=15s 2>&1) || exit 1
  grep 'disruption budget' <<<\"\$said\""
check "both may have pods again" "kubectl uncordon node1 node2 node3"
soon "three hosts are ready" "$all_ready"
content "after the drain"

echo "== all pods are deleted at once"
check "the chart is uninstalled" "helm uninstall checkpoint"
soon "no pod is left" "[ -z \"\$(kubectl get pods -o name)\" ]"
check "it is installed again" "cd '$run/page'; source '$run/after'"
soon "three hosts are ready" "$all_ready"
content "restored from the volumes"
check "a program writes" "$(at 2) put safCkpt=other section --text new --timeout 60s"

echo "== the plain manifest, and a lost journal"
. tools/Checkpoint.Trials/kubernetes/manifest.sh

echo "== values"
. tools/Checkpoint.Trials/kubernetes/values.sh

if [ -n "$keep" ]; then
  echo "The cluster stays until the end of the input. A line is a command: kubectl get pods"
  while read -r line; do bash -c "$line" || echo "exit code $?"; done
fi
exit "$failed"
