apiVersion: v1
kind: ConfigMap
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
data:
  cluster.conf: |
    include "host.conf" # Built into checkpointd.
    checkpoint {
      data-directory = "/var/lib/checkpoint"
      gateway.socket = "/run/checkpoint/checkpoint.sock"
      store.level = {{ .Values.store.level }}
      journal.kind = kubernetes
      tls {
        enabled = on
        authority = "/etc/checkpoint/tls/authority.pem"
      }
      link.port = 4710
      gateway.endpoint = 4712
      http.endpoint = "{{ if .Values.ipv6 }}[::]{{ else }}0.0.0.0{{ end }}:4713"
    }
    akka {
      remote.checkpoint-tcp.port = 4711
      cluster.seed-nodes = [
        {{- range until (int .Values.hosts) }}
        "akka.ssl.tcp://checkpoint@checkpoint-{{ . }}.{{ include "checkpoint.domain" $ }}:4711"
        {{- end }}
      ]
    }
    {{- with .Values.configuration }}
    {{- nindent 4 . }}
    {{- end }}
