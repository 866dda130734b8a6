apiVersion: v1
kind: ServiceAccount
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [checkpoint-views]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: checkpoint }
subjects:
  - { kind: ServiceAccount, name: checkpoint, namespace: {{ .Release.Namespace | quote }} }
