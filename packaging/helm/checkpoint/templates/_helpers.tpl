{{/* A host's DNS name is its pod's name in this domain. */}}
{{- define "checkpoint.domain" -}}
hosts.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "checkpoint.redisName" -}}
checkpoint-redis.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "checkpoint.primaryName" -}}
checkpoint-primary.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* As packaging/haproxy.cfg, which explains it. TLS passes through, and a pod's address is looked up again when it has changed. */}}
{{- define "checkpoint.proxyConfiguration" -}}
global
    maxconn 8192
    max-spread-checks 1ms
resolvers cluster
    parse-resolv-conf
    # The proxy keeps the last addresses while the DNS is unavailable.
    hold timeout 24d
    hold refused 24d
    hold other 24d
listen redis
    mode tcp
    bind :6379
    timeout client 24d
    timeout server 24d
    timeout client-fin 30s
    timeout server-fin 30s
    option tcpka
    clitcpka-idle 60s
    srvtcpka-idle 60s
    option httpchk GET /primary
    timeout check 1s
    timeout connect 2s
    retries 5
    option redispatch 1
    default-server check port 4713 inter 1s downinter 250ms fall 4 rise 1 on-marked-down shutdown-sessions
    default-server resolvers cluster resolve-prefer ipv4 init-addr libc,none
    {{- range until (int .Values.hosts) }}
    server checkpoint-{{ . }} checkpoint-{{ . }}.{{ include "checkpoint.domain" $ }}:6379
    {{- end }}
{{- end }}

{{/* The path of a host's certificate and key, without the extension. cert-manager issues one certificate for all hosts. */}}
{{- define "checkpoint.credentials" -}}
{{- if .Values.tls.issuerRef -}}
/etc/checkpoint/tls/hosts
{{- else -}}
/etc/checkpoint/tls/$(POD).{{ include "checkpoint.domain" . }}
{{- end }}
{{- end }}
