{{/* A host's DNS name is its pod's name in this domain. */}}
{{- define "checkpoint.domain" -}}
hosts.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "checkpoint.redisName" -}}
checkpoint-redis.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The path of a host's certificate and key, without the extension. cert-manager issues one certificate for all hosts. */}}
{{- define "checkpoint.credentials" -}}
{{- if .Values.tls.issuerRef -}}
/etc/checkpoint/tls/hosts
{{- else -}}
/etc/checkpoint/tls/$(POD).{{ include "checkpoint.domain" . }}
{{- end }}
{{- end }}
