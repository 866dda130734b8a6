# The hosts write their views here. Do not delete it, and give it no data: `kubectl apply` then leaves theirs alone.
apiVersion: v1
kind: ConfigMap
metadata:
  name: checkpoint-views
  namespace: {{ .Release.Namespace | quote }}
  annotations:
    # The volumes outlast `helm uninstall`, and a host refuses its store without this journal.
    helm.sh/resource-policy: keep
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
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
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: checkpoint }
subjects:
  - { kind: ServiceAccount, name: checkpoint, namespace: {{ .Release.Namespace | quote }} }
