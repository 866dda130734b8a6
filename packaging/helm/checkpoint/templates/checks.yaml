{{- /* This file creates nothing. It refuses values that would have no effect, or would harm a running cluster. */}}
{{- if eq (toString .Values.enabled) "false" }}
  {{- fail "enabled=false needs a parent chart that names it as the condition of this dependency" }}
{{- end }}
{{- if and .Values.metrics.labels (not .Values.metrics.podMonitor) }}
  {{- fail "metrics.labels needs metrics.podMonitor=true" }}
{{- end }}
{{- if and .Values.metrics.podMonitor (not .Values.metrics.readers) }}
  {{- fail "metrics.podMonitor needs metrics.readers: the network of Prometheus, as in --set 'metrics.readers={10.244.0.0/16}'" }}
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

  {{- /* The stores belong to their user. The default is exempt, because an installation may have patched in another user. */}}
  {{- $user := include "checkpoint.user" $ }}
  {{- $owner := dig "securityContext" "runAsUser" "" .spec.template.spec | toString }}
  {{- if and (ne $user "471") (ne $user $owner) }}
    {{- fail (printf "user cannot change from %s: export the content, and import it into a new installation" ($owner | default "auto")) }}
  {{- end }}
{{- end }}
