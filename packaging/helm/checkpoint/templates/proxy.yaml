{{- if (.Values.redis.proxy).replicas }}
# A second address for Redis clients, at which all of them reach the same host.
apiVersion: v1
kind: Service
metadata:
  name: checkpoint-primary
  namespace: {{ .Release.Namespace | quote }}
  labels: { app: checkpoint-proxy, {{ include "checkpoint.labels" . }} }
spec:
  selector: { app: checkpoint-proxy }
  ports:
    - { name: redis, port: 6379, targetPort: redis }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: checkpoint-proxy
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
data:
  haproxy.cfg: |
    {{- include "checkpoint.proxyConfiguration" . | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkpoint-proxy
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
spec:
  replicas: {{ .Values.redis.proxy.replicas }}
  selector:
    matchLabels: { app: checkpoint-proxy }
  template:
    metadata:
      labels: { app: checkpoint-proxy, {{ include "checkpoint.labels" . }} }
      annotations:
        # HAProxy reads its file only when it starts.
        checksum/configuration: {{ include "checkpoint.proxyConfiguration" . | sha256sum | quote }}
    spec:
      automountServiceAccountToken: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      priorityClassName: {{ toJson .Values.priorityClassName }}
      {{- with .Values.spreadBy }}
      topologySpreadConstraints:
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: checkpoint-proxy }
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- with include "checkpoint.user" . }}
        runAsUser: {{ . }}
        {{- end }}
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: haproxy
          image: {{ .Values.redis.proxy.image | default "docker.io/library/haproxy:3.2" | quote }}
          command: [haproxy, -W, -db, -f, /etc/checkpoint/haproxy.cfg]
          ports:
            - { name: redis, containerPort: 6379 }
          # Each probe reaches a host as a failed TLS handshake, so none follows the start.
          startupProbe:
            tcpSocket: { port: redis }
            periodSeconds: 2
            failureThreshold: 60
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { memory: 512Mi{{ include "checkpoint.cpuLimit" . }} }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: configuration, mountPath: /etc/checkpoint }
      volumes:
        - name: configuration
          configMap: { name: checkpoint-proxy }
{{- end }}
