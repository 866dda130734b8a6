apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
spec:
  maxUnavailable: 1
  # Never AlwaysAllow: a host that has lost its peers is not ready, and has the last replica.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: { app: checkpoint }
