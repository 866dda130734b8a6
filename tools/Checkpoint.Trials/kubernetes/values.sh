#!/usr/bin/env bash
# Sourced by ../kubernetes.sh: what the chart looks up in the cluster. The namespace has no secret, so no host starts in it.
chart="checkpoint packaging/helm/checkpoint --namespace values --create-namespace"
has() { echo "kubectl get statefulset checkpoint --namespace values --output yaml | grep '$1'"; }

check "an installation without ready hosts fails" "(! helm install $chart --wait --timeout 5s --set resources.memory=16Gi 2>&1) | grep post-install"
check "its volumes and its content follow the memory" "$(has 'storage: 24Gi') && $(has memory-max=8192MiB)"
check "an upgrade keeps the volumes, which limit the content" "helm upgrade $chart --set resources.memory=20Gi,image.tag=latest; $(has memory-max=8192MiB)"
check "an upgrade keeps the tag latest" "helm upgrade $chart --reset-values; $(has checkpointd:latest)"
check "an upgrade cannot change the user" "(! helm upgrade $chart --set user=1000 2>&1) | grep 'user cannot change'"
check "the namespace is deleted" "kubectl delete namespace values --wait=false"
