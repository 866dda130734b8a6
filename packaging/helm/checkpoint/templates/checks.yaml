{{- /* This file creates nothing. It refuses values that would have no effect, or would harm a running cluster. */}}
{{- if and .Values.metrics.labels (not .Values.metrics.podMonitor) }}
  {{- fail "metrics.labels needs metrics.podMonitor=true" }}
{{- end }}
{{- if not (or .Values.redis.tls .Values.redis.usersSecret) }}
  {{- fail "redis.tls=false needs redis.usersSecret" }}
{{- end }}
{{- if and (.Values.redis.proxy).replicas (not .Values.redis.usersSecret) }}
  {{- fail "redis.proxy.replicas needs redis.usersSecret" }}
{{- end }}

{{- /* Scaling ignores the disruption budget, and the running hosts would keep their old seeds. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace "checkpoint" }}
  {{- $running := int .spec.replicas }}
  {{- if and $running (ne $running (int $.Values.hosts)) }}
    {{- fail (printf "hosts cannot change from %d to %d: export the content, and import it into a new installation" $running (int $.Values.hosts)) }}
  {{- end }}
{{- end }}
