{{- if .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
spec:
  secretName: {{ .Values.tls.secret | quote }}
  issuerRef: {{ toJson .Values.tls.issuerRef }}
  commonName: checkpoint
  privateKey: { algorithm: ECDSA, size: 256 }
  # A host also shows its certificate when it connects to another host.
  usages: [digital signature, server auth, client auth]
  dnsNames:
    {{- range until (int .Values.hosts) }}
    - checkpoint-{{ . }}.{{ include "checkpoint.domain" $ }}
    {{- end }}
    - {{ include "checkpoint.redisName" . }}
    {{- if (.Values.redis.proxy).replicas }}
    - {{ include "checkpoint.primaryName" . }}
    {{- end }}
{{- end }}
