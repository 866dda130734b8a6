#!/usr/bin/env bash
# Lints the chart, and writes packaging/container/kubernetes.yaml and kubernetes-journal.yaml from its default values.
# usage: packaging/helm/render.sh [--check | --set VALUES]
#   --check   writes nothing, and exits with 1 if a manifest differs from the chart
#   --set     only prints the chart with these values
# Without a helm on the PATH, micromamba installs one in .build/helm.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
chart=packaging/helm/checkpoint
mode=${1-}

fail() { # exit-code message
  echo "render.sh: $2" >&2
  exit "$1"
}

template() { helm template checkpoint "$chart" --namespace checkpoint --kube-version 1.34.0 "$@"; }

render() { # heading, options of Helm
  echo "# $1"
  echo "# packaging/helm/render.sh writes this file from the Helm chart ($chart/README.md), so contributors change the chart instead."
  # Versions of Helm differ in their empty lines.
  template --no-hooks "${@:2}" | sed '/^# Source: /d; /^$/d'
}

# The other manifest has the journal too, and Kustomize refuses a name that comes twice. It compares the names before it decodes them.
render_journal() {
  local name=checkpoint-views
  local why="# This is $name in base64, so that a kustomization can have this file alone, or together with kubernetes.yaml."
  render "Only the journal of kubernetes.yaml." --set protectJournal=true --show-only templates/journal.yaml |
    sed "s|^  name: $name\$|  $why\n  name: !!binary $(printf %s "$name" | base64)|"
}

update() { # file, the command that prints it
  local manifest=packaging/container/$1 rendered
  rendered=$("${@:2}")
  if [[ $mode != --check ]]; then
    echo "$rendered" >"$manifest"
  elif ! diff --unified "$manifest" - <<<"$rendered"; then
    fail 1 "$manifest differs from the chart: change the chart, and run packaging/helm/render.sh"
  fi
}

[[ $# == 0 || $* == --check || ($# == 2 && $mode == --set) ]] || fail 2 "usage: packaging/helm/render.sh [--check | --set VALUES]"

PATH=$PATH:$PWD/.build/helm/bin
if ! command -v helm >/dev/null; then
  command -v micromamba >/dev/null || fail 2 "this needs helm, or micromamba to install it"
  micromamba create --yes --quiet --prefix "$PWD/.build/helm" --channel conda-forge kubernetes-helm >&2
fi

if [[ $mode == --set ]]; then
  template "$@"
  exit
fi

helm lint --quiet --strict "$chart"
# The defaults leave the optional parts out.
helm lint --quiet --strict "$chart" --set redis.usersSecret=users,redis.proxy.replicas=2,tls.issuerRef.name=issuer \
  --set 'metrics.podMonitor=true,metrics.readers={10.244.0.0/16}'

# A manifest cannot look up which tag an installation runs, so it keeps the one that `podman build --tag checkpointd` gives.
update kubernetes.yaml render "Three hosts in Kubernetes. They need the image, and the secret tls in the namespace checkpoint." \
  --set protectJournal=true,image.tag=latest
update kubernetes-journal.yaml render_journal
