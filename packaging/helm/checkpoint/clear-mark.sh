#!/usr/bin/env bash
# Removes the deletion mark from the journal, while the hosts serve. Kubernetes cannot take a mark back, so the ConfigMap is made anew.
# usage: clear-mark.sh BACKUP [NAME]     in the namespace of kubectl's context; NAME is checkpoint-views by default
# BACKUP gets the journal. If the script is interrupted, run it again with the same file.
set -euo pipefail
[ $# -ge 1 ] || { sed -n 's/^# usage/usage/p' "$0" >&2; exit 2; }
backup=$1 name=${2:-checkpoint-views}
present=$backup.partial
trap 'rm -f "$present"' EXIT

fail() {
  echo "clear-mark.sh: $*" >&2
  exit 1
}

# FILE PATH
field() { kubectl patch --local --filename "$1" --type merge --patch '{}' --output "jsonpath={.$2}"; }

# The file is empty if there is no such ConfigMap.
fetch() { kubectl get configmap "$name" --ignore-not-found --show-managed-fields --output json >"$present"; }

save() {
  sync "$present"
  mv "$present" "$backup"
}

# MANAGER METADATA [FIELDS]: it fails if the ConfigMap has changed since it was fetched, as by a view of the hosts.
change() {
  local version
  version=$(field "$present" metadata.resourceVersion)
  kubectl patch configmap "$name" --field-manager "$1" --type merge \
    --patch "{\"metadata\":{\"resourceVersion\":\"$version\"$2}${3-}}" >/dev/null
}

# A creation gives all fields to one manager. If that manager also had the annotation of "kubectl apply", a server-side apply would take
# over its fields and delete the views. So the annotation comes back in a second step, with the earlier managers.
create() {
  local fresh='"deletionTimestamp":null,"deletionGracePeriodSeconds":null,"resourceVersion":null,"uid":null,"creationTimestamp":null'
  local unapplied='"managedFields":null,"annotations":{"kubectl.kubernetes.io/last-applied-configuration":null}'
  local namespace
  namespace=$(field "$backup" metadata.namespace)
  kubectl patch --local --filename "$backup" --type merge --patch "{\"metadata\":{$fresh,$unapplied}}" --output json |
    kubectl create --raw "/api/v1/namespaces/$namespace/configmaps?fieldManager=checkpointd" --filename - >/dev/null ||
    fail "$name was not created again, and only $backup has its views: repeat this command with the same file"
}

restore_managers() {
  local annotations managers
  annotations=$(field "$backup" metadata.annotations)
  managers=$(field "$backup" metadata.managedFields)
  kubectl patch configmap "$name" --field-manager kubectl-client-side-apply --type merge \
    --patch "{\"metadata\":{\"annotations\":${annotations:-"{}"},\"managedFields\":${managers:-null}}}" >/dev/null
}

# An earlier run has deleted the journal of the backup. The present one is that run's, or another tool has created it in the gap.
resume() {
  local saved views copy
  saved=$(field "$backup" binaryData)
  views=$(field "$present" binaryData)
  if [ -z "$views" ] && [ -n "$saved" ]; then
    change checkpointd '' ",\"binaryData\":$saved"
    echo "$name was empty, and has the views of $backup again"
  elif [ "$views" != "$saved" ]; then
    copy=$backup.$(field "$backup" metadata.uid)
    ln -f "$backup" "$copy"
    echo "the hosts have written other views since the backup, which is kept as $copy"
  fi
  restore_managers
}

has_backup=
if [ -s "$backup" ]; then
  [ "$(field "$backup" metadata.name)" = "$name" ] || fail "$backup is no backup of $name; nothing was changed"
  has_backup=yes
fi

fetch
if [ -s "$present" ] && [ -n "$has_backup" ] && [ -n "$(field "$backup" metadata.deletionTimestamp)" ] &&
  [ "$(field "$backup" metadata.uid)" != "$(field "$present" metadata.uid)" ]; then
  resume
  fetch
fi

if [ -s "$present" ]; then
  if [ -n "$has_backup" ] && [ -z "$(field "$present" binaryData)" ] && [ -n "$(field "$backup" binaryData)" ]; then
    fail "$name has no views, and $backup has those of an earlier run; nothing was changed. Keep that file, and name another"
  fi
  mark=$(field "$present" metadata.deletionTimestamp)
  save
  [ -n "$mark" ] || { echo "$name is not marked for deletion"; exit 0; }
  cp "$backup" "$present"
  change checkpointd ',"finalizers":null'
elif [ -z "$has_backup" ]; then
  fail "there is no ConfigMap $name, and $backup is no backup of it; nothing was changed"
fi

create
restore_managers
# A backup without the mark tells a later run that this one has ended.
fetch
[ ! -s "$present" ] || save
echo "$name is no longer marked for deletion"
