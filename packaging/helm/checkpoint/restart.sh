#!/bin/sh
# Replaces the pods of the hosts one by one, so that they run their current template (README.md of the Helm chart).
# It evicts them, and the disruption budget refuses an eviction while another pod is not ready. So the last replica is never deleted.
# usage: restart.sh [NAMESPACE [SECONDS]]      (checkpoint; 600 s for each step)
set -eu
namespace=${1:-checkpoint}
patience=${2:-600}

# retry WHAT COMMAND...: until it succeeds; ends the script with its last output when that takes too long.
retry() {
  what=$1
  shift
  deadline=$(($(date +%s) + patience))
  until said=$("$@" 2>&1); do
    if [ "$(date +%s)" -ge "$deadline" ]; then
      echo "${0##*/}: gave up waiting to $what: $said" >&2
      exit 1
    fi
    sleep 2
  done
}

get() { kubectl get --namespace "$namespace" "$@"; }

evict() {
  printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s","namespace":"%s"}}' "$1" "$namespace" |
    kubectl create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" --filename -
}

# is_replaced POD UID: another pod has its name, and is ready.
is_replaced() {
  state=$(get pod "$1" --output 'jsonpath={.metadata.uid} {.status.conditions[?(@.type=="Ready")].status}') || return 1
  echo "its uid and readiness are $state"
  [ "${state%% *}" != "$2" ] && [ "${state#* }" = True ]
}

# Without the budget every eviction succeeds.
get poddisruptionbudget checkpoint >/dev/null

# Pods that are not ready come first ("False" sorts before "True"): they use up the budget, and the new template may be their cure.
pods=$(get pods --selector app=checkpoint --output 'jsonpath={range .items[*]}{.status.conditions[?(@.type=="Ready")].status}:{.metadata.name}{"\n"}{end}')
[ -n "$pods" ] || { echo "${0##*/}: the namespace $namespace has no pod with the label app=checkpoint" >&2; exit 1; }
count=$(echo "$pods" | grep -c .)
for entry in $(echo "$pods" | LC_ALL=C sort); do
  pod=${entry#*:}
  # A pod stays ready when its store or the journal fails.
  [ "${entry%%:*}" != True ] || retry "see $count hosts hold everything" \
    kubectl exec --namespace "$namespace" "$pod" -- checkpoint status --expect "$count"
  uid=$(get pod "$pod" --output 'jsonpath={.metadata.uid}')
  retry "evict $pod" evict "$pod"
  retry "see a new $pod ready" is_replaced "$pod" "$uid"
  echo "$pod is replaced and ready"
done
