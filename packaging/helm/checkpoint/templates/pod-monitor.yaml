{{- if .Values.metrics.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ include "checkpoint.labels" . | printf "{%s}" | fromYaml | merge (dict) (.Values.metrics.labels | default dict) | toJson }}
spec:
  selector:
    matchLabels: { app: checkpoint }
  podMetricsEndpoints:
    - port: http
      relabelings:
        # The alert rules expect one job for each cluster, with a name that begins with "checkpoint".
        - { action: replace, targetLabel: job, replacement: checkpoint-{{ .Release.Namespace }} }
{{- end }}
