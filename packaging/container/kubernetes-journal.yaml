# Only the journal of kubernetes.yaml.
# packaging/helm/render.sh writes this file from the Helm chart (packaging/helm/checkpoint/README.md), so contributors change the chart instead.
---
# The hosts write their views here. Do not delete it, and give it no data: `kubectl apply` then leaves theirs alone.
apiVersion: v1
kind: ConfigMap
metadata:
  # This is checkpoint-views in base64, so that a kustomization can have this file alone, or together with kubernetes.yaml.
  name: !!binary Y2hlY2twb2ludC12aWV3cw==
  namespace: "checkpoint"
  labels: {app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint"}
  annotations:
    # The volumes outlast `helm uninstall`, and a host refuses its store without this journal.
    helm.sh/resource-policy: keep
  # A deletion only marks the journal until you remove this, so give `kubectl delete` the option --wait=false.
  finalizers: [checkpoint/journal]
