#!/usr/bin/env bash
# Lints the chart, and writes packaging/container/kubernetes.yaml from its default values.
# usage: packaging/helm/render.sh [--check]
#   --check   writes nothing, and exits with 1 if the manifest differs from the chart
# Without a helm on the PATH, micromamba installs one in .build/helm.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
chart=packaging/helm/checkpoint
manifest=packaging/container/kubernetes.yaml

fail() { # exit-code message
  echo "render.sh: $2" >&2
  exit "$1"
}

render() {
  echo "# Three hosts in Kubernetes ($chart/README.md). They need the image, and the secret tls in the namespace checkpoint."
  echo "# packaging/helm/render.sh writes this file from the Helm chart, so contributors change the chart instead."
  # Versions of Helm differ in their empty lines.
  helm template checkpoint "$chart" --namespace checkpoint --kube-version 1.34.0 | sed '/^# Source: /d; /^$/d'
}

[[ $# == 0 || $* == --check ]] || fail 2 "usage: packaging/helm/render.sh [--check]"

PATH=$PATH:$PWD/.build/helm/bin
if ! command -v helm >/dev/null; then
  command -v micromamba >/dev/null || fail 2 "this needs helm, or micromamba to install it"
  micromamba create --yes --quiet --prefix "$PWD/.build/helm" --channel conda-forge kubernetes-helm
fi

helm lint --quiet --strict "$chart"
# The defaults leave the optional parts out.
helm lint --quiet --strict "$chart" --set redis.usersSecret=users,redis.proxy.replicas=2,tls.issuerRef.name=issuer,metrics.podMonitor=true

rendered=$(render)
if [[ $# == 0 ]]; then
  echo "$rendered" >"$manifest"
elif ! diff --unified "$manifest" - <<<"$rendered"; then
  fail 1 "$manifest differs from the chart: change the chart, and run packaging/helm/render.sh"
fi
