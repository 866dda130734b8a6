apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: checkpoint
  namespace: {{ .Release.Namespace | quote }}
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
      labels: { app: checkpoint }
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
        runAsUser: 471
        runAsGroup: 471
        fsGroup: 471
        # Otherwise each start would make the store readable for the group.
        fsGroupChangePolicy: OnRootMismatch
      containers:
        - name: checkpointd
          image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - --config=/etc/checkpoint/cluster/cluster.conf
            - --set=checkpoint.node-name=$(POD)
            - --set=akka.remote.checkpoint-tcp.hostname=$(POD).{{ include "checkpoint.domain" . }}
            - --set=checkpoint.tls.certificate={{ include "checkpoint.credentials" . }}.pem
            - --set=checkpoint.tls.key={{ include "checkpoint.credentials" . }}.key
            {{- if .Values.redis.usersSecret }}
            # These are not in the ConfigMap, because an older pod reads that when its container restarts, and has no users file.
            - --set=checkpoint.redis.endpoint=0.0.0.0:6379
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
          ports:
            - { name: link, containerPort: 4710 }
            - { name: remoting, containerPort: 4711 }
            - { name: endpoint, containerPort: 4712 }
            - { name: http, containerPort: 4713 }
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
            limits: { memory: {{ .Values.resources.memory }} }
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
  # The store of each host: three times the content, which checkpoint.replication.memory-max limits to 2 GiB.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.store.storageClass }}
        storageClassName: {{ toJson . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.store.size }} }
