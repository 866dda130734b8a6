{{- if .Values.redis.usersSecret }}
# One address for Redis clients. Every host takes every command, and a host that is not ready gets no new connections.
apiVersion: v1
kind: Service
metadata:
  # The name "redis" would set REDIS_PORT to a URL in every pod of the namespace, and frameworks read that variable as a number.
  name: checkpoint-redis
  namespace: {{ .Release.Namespace | quote }}
  labels: { app: checkpoint, {{ include "checkpoint.labels" . }} }
spec:
  selector: { app: checkpoint }
  ports:
    # The target is a name, so a pod that was started without Redis gets no connections.
    - { name: redis, port: 6379, targetPort: redis }
{{- end }}
