{{- if not .Values.separateJournal }}
# The hosts write their views here. Do not delete it, and give it no data: `kubectl apply` then leaves theirs alone.
apiVersion: v1
kind: ConfigMap
metadata:
  name: checkpoint-views
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ include "checkpoint.labels" . | printf "{%s}" }}
  annotations:
    # The volumes outlast `helm uninstall`, and a host refuses its store without this journal.
    helm.sh/resource-policy: keep
  {{- if .Values.protectJournal }}
  # A deletion only marks the journal until you remove this, so give `kubectl delete` the option --wait=false.
  finalizers: [checkpoint/journal]
  {{- end }}
{{- end }}
