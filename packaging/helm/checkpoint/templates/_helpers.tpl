{{/* With --reuse-values, Helm ignores values.yaml. So the templates must work without any value that an earlier chart lacked. */}}

{{/* Selectors and the template of the claims cannot change, so they do not have these labels. */}}
{{- define "checkpoint.labels" -}}
app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* An installation that runs "latest" keeps it, because its nodes or its registry may have no other tag. */}}
{{- define "checkpoint.image" -}}
  {{- $tag := .Chart.AppVersion | replace "+" "_" }}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace "checkpoint" }}
    {{- range .spec.template.spec.containers }}
      {{- if and (eq .name "checkpointd") (hasSuffix ":latest" .image) }}
        {{- $tag = "latest" }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- .Values.image.repository }}:{{ .Values.image.tag | default $tag }}
{{- end }}

{{/* It is empty if the platform assigns the user. Helm reads numbers as floats, and would print a large one with an exponent. */}}
{{- define "checkpoint.user" -}}
  {{- if ne (toString .Values.user) "auto" }}
    {{- .Values.user | default 471 | int64 }}
  {{- end }}
{{- end }}

{{/* A quota on CPU limits refuses any pod that has none, so every container gets this. */}}
{{- define "checkpoint.cpuLimit" -}}
  {{- with .Values.resources.cpuLimit }}, cpu: {{ quote . }}{{ end }}
{{- end }}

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
    hard-stop-after 10s
    max-spread-checks 1ms
resolvers cluster
    parse-resolv-conf
    # The proxy keeps the last addresses while the DNS is unavailable.
    hold timeout 24d
    hold refused 24d
    hold other 24d
listen redis
    mode tcp
    bind {{ if .Values.ipv6 }}:::6379 v4v6{{ else }}:6379{{ end }}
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
    default-server resolvers cluster resolve-prefer {{ if .Values.ipv6 }}ipv6{{ else }}ipv4{{ end }} init-addr libc,none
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
