# Only the journal of kubernetes.yaml.
# packaging/helm/render.sh writes this file from the Helm chart (packaging/helm/checkpoint/README.md), so contributors change the chart instead.
---
# kubectl applies only the items of this object. Kustomize skips it, and takes the journal from kubernetes.yaml.
apiVersion: v1
kind: ConfigMap
metadata:
  name: checkpoint-journal-items
  annotations:
    config.kubernetes.io/local-config: "true"
items:
  # The hosts write their views here. Do not delete it, and give it no data: `kubectl apply` then leaves theirs alone.
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: checkpoint-views
      namespace: "checkpoint"
      labels: {app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint"}
      annotations:
        # The volumes outlast `helm uninstall`, and a host refuses its store without this journal.
        helm.sh/resource-policy: keep
      # A deletion only marks the journal until you remove this, so give `kubectl delete` the option --wait=false.
      finalizers: [checkpoint/journal]
