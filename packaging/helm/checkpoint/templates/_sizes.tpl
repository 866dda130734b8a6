{{/* Converts a Kubernetes quantity to whole MiB. */}}
{{- define "checkpoint.mebibytes" -}}
  {{- $units := dict "m" 1e-3 "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60 }}
  {{- $unit := regexFind "[A-Za-z]*$" . }}
  {{- divf (mulf (trimSuffix $unit .) (get $units $unit)) 0x1p20 | int64 }}
{{- end }}

{{/* The MiB of content that a host's memory has room for: half of it, and at most the 64 GiB that a host accepts. */}}
{{- define "checkpoint.contentByMemory" -}}
  {{- min 65536 (div (include "checkpoint.mebibytes" .Values.resources.memory) 2) }}
{{- end }}

{{/*
Kubernetes refuses a change of this size, so it follows the memory only in an installation that is known to be new.
Without a cluster, as in `helm template`, even the lookup of a list is empty, and the size is 6Gi whatever the memory is.
*/}}
{{- define "checkpoint.storeSize" -}}
  {{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace "checkpoint" }}
  {{- $content := include "checkpoint.contentByMemory" . | int }}
  {{- if .Values.store.size }}
    {{- .Values.store.size }}
  {{- else if $running }}
    {{- (first $running.spec.volumeClaimTemplates).spec.resources.requests.storage }}
  {{- else if and (gt $content 2048) (lookup "apps/v1" "StatefulSet" .Release.Namespace "") }}
    {{- divf (mul 3 $content) 1024 | ceil }}Gi
  {{- else -}}
    6Gi
  {{- end }}
{{- end }}

{{/* The MiB of content that the smallest volume has room for. A claim may have been expanded, or be left from an earlier installation. */}}
{{- define "checkpoint.contentByVolume" -}}
  {{- $smallest := 0 }}
  {{- range until (int .Values.hosts) }}
    {{- with lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-checkpoint-%d" .) }}
      {{- $size := dig "status" "capacity" "storage" .spec.resources.requests.storage . | include "checkpoint.mebibytes" }}
      {{- $smallest = min $size ($smallest | default $size) }}
    {{- end }}
  {{- end }}
  {{- $planned := include "checkpoint.storeSize" . | include "checkpoint.mebibytes" }}
  {{- div ($smallest | default $planned) 3 }}
{{- end }}

{{/*
checkpoint.replication.memory-max in MiB. It is empty if the operator's configuration divides the memory.
It is also empty up to the default of 2 GiB, which a host lowers by itself: a lower setting would have to change on all hosts at once.
*/}}
{{- define "checkpoint.memoryMax" -}}
  {{- $content := include "checkpoint.contentByMemory" . | int }}
  {{- $isConfigured := regexMatch "(^|[^-])memory-max|in-flight-node-max" (.Values.configuration | default "") }}
  {{- if and (gt $content 2048) (not $isConfigured) }}
    {{- include "checkpoint.contentByVolume" . | min $content | max 2048 }}
  {{- end }}
{{- end }}
