#!/usr/bin/env bash
# Sourced by ../kubernetes.sh: the plain manifest runs on the chart's volumes, and the page's commands rescue them after a loss of the journal.
: "${run:?}" "${all_ready:?}"

commands_of() { sed -n "/^## $1/,/^## /s/^    //p" packaging/helm/checkpoint/README.md; }
commands_of "Without Helm" >"$run/apply"
commands_of "Rescue the content" >"$run/rescue"
no_pods="[ -z \"\$(kubectl get pods --selector app=checkpoint --output name)\" ]"

delete_manifest() {
  check "the manifest is deleted" "kubectl delete --wait=false --filename packaging/container/kubernetes.yaml"
  soon "no pod is left" "$no_pods"
}

check "the manifest is applied over the chart's objects" "source '$run/apply'"
delete_manifest
check "it is applied again" "source '$run/apply'"
soon "three hosts are ready" "$all_ready"
content "after the deletion"

delete_manifest
kubectl patch configmap checkpoint-views --type merge --patch '{"metadata":{"finalizers":null}}' >/dev/null
check "it is applied after a loss of the journal" "source '$run/apply'"
soon "a host exits with 2" "kubectl get pods --output 'jsonpath={..terminated.exitCode}' | grep -w 2"
check "the page's rescue" "cd '$run/page'; timeout 300 bash -e '$run/rescue'"
content "rescued"
