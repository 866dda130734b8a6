{{- $user := include "checkpoint.user" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
spec:
  serviceName: hosts
  replicas: {{ .Values.hosts }}
  # After all have died each may wait for the others.
  podManagementPolicy: Parallel
  # Never RollingUpdate: it ignores the disruption budget, and with Parallel it deletes the highest pod even when the others are down.
  # The chart's restart.sh replaces the pods by evictions instead.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: checkpoint }
  template:
    metadata:
      labels: { app: checkpoint, {{ include "checkpoint.labels" . }} }
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      serviceAccountName: checkpoint
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ toJson . }}
      {{- end }}
      # Above checkpoint.shutdown-timeout (40 s): a host that stops hands over first.
      terminationGracePeriodSeconds: 60
      {{- with .Values.spreadBy }}
      # The failure of one machine must cost only one replica.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ . }}
              labelSelector:
                matchLabels: { app: checkpoint }
      {{- end }}
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
        {{- with $user }}
        runAsUser: {{ . }}
        runAsGroup: {{ . }}
        fsGroup: {{ . }}
        {{- end }}
        # Otherwise each start would make the store readable for the group.
        fsGroupChangePolicy: OnRootMismatch
      containers:
        - name: checkpointd
          image: {{ include "checkpoint.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - --config=/etc/checkpoint/cluster/cluster.conf
            - --set=checkpoint.node-name=$(POD)
            # In a dual-stack pod the name has two addresses, but the other hosts learn only this one.
            - --set=akka.remote.checkpoint-tcp.hostname=$(POD_IP)
            - --set=akka.remote.checkpoint-tcp.public-hostname=$(POD).{{ include "checkpoint.domain" . }}
            - --set=checkpoint.tls.certificate={{ include "checkpoint.credentials" . }}.pem
            - --set=checkpoint.tls.key={{ include "checkpoint.credentials" . }}.key
            {{- with include "checkpoint.memoryMax" . }}
            # This is half of resources.memory, and at most a third of the volume (store.size).
            # It is not in the ConfigMap, because an older pod with less memory would refuse it when its container restarts.
            - --set=checkpoint.replication.memory-max={{ . }}MiB
            {{- end }}
            {{- if ne $user "471" }}
            - --set=checkpoint.gateway.socket=$(CHECKPOINT_SOCKET)
            {{- end }}
            {{- if .Values.redis.usersSecret }}
            # These are not in the ConfigMap, because an older pod reads that when its container restarts, and has no users file.
            - --set=checkpoint.redis.endpoint={{ if .Values.ipv6 }}"[::]:6379"{{ else }}0.0.0.0:6379{{ end }}
            - --set=checkpoint.redis.users-file=/etc/checkpoint/redis/redis-users
            {{- if .Values.redis.tls }}
            - --set=checkpoint.redis.certificate={{ include "checkpoint.credentials" . }}.pem
            - --set=checkpoint.redis.key={{ include "checkpoint.credentials" . }}.key
            {{- else }}
            - --set=checkpoint.redis.plain-tcp=on
            {{- end }}
            {{- end }}
          env:
            - name: POD
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: POD_IP
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            {{- with .Values.metrics.readers }}
            - { name: CHECKPOINT_HTTP_READERS, value: {{ join "," . | quote }} }
            {{- end }}
            {{- if ne $user "471" }}
            # Only the image's own user may write to /run/checkpoint, and an emptyDir there would stop `kubectl drain`.
            - { name: CHECKPOINT_SOCKET, value: /var/lib/checkpoint/checkpoint.sock }
            {{- end }}
          ports:
            - { name: link, containerPort: 4710 }
            - { name: remoting, containerPort: 4711 }
            - { name: endpoint, containerPort: 4712 }
            - { name: http, containerPort: 4713 }
            - { name: mirror, containerPort: 4714 }
            {{- if .Values.redis.usersSecret }}
            - { name: redis, containerPort: 6379 }
            {{- end }}
          # Never /readyz here: a host that waits for the others may be the last that has the content.
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
          # A host that shares its processors with others may stand still for 1.5 s, and is then evicted.
          # With less than 3.4 GiB of memory, a host lowers checkpoint.replication.memory-max.
          # A host plans with its limit, so keep the request equal to it.
          resources:
            requests: { cpu: {{ .Values.resources.cpu | quote }}, memory: {{ .Values.resources.memory }} }
            limits: { memory: {{ .Values.resources.memory }}{{ include "checkpoint.cpuLimit" . }} }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/checkpoint }
            - { name: configuration, mountPath: /etc/checkpoint/cluster }
            - { name: tls, mountPath: /etc/checkpoint/tls }
            {{- if .Values.redis.usersSecret }}
            - { name: redis-users, mountPath: /etc/checkpoint/redis }
            {{- end }}
      volumes:
        - name: configuration
          configMap: { name: checkpoint }
        - name: tls
          secret:
            secretName: {{ .Values.tls.secret | quote }}
            defaultMode: 0440
            {{- if .Values.tls.issuerRef }}
            items:
              - { key: ca.crt, path: authority.pem }
              - { key: tls.crt, path: hosts.pem }
              - { key: tls.key, path: hosts.key }
            {{- end }}
        {{- if .Values.redis.usersSecret }}
        - name: redis-users
          secret:
            secretName: {{ .Values.redis.usersSecret | quote }}
            defaultMode: 0440
            items:
              - { key: redis-users, path: redis-users }
        {{- end }}
  # The store of each host: three times the content, which checkpoint.replication.memory-max limits.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.store.storageClass }}
        storageClassName: {{ toJson . }}
        {{- end }}
        resources:
          requests: { storage: {{ include "checkpoint.storeSize" . }} }
