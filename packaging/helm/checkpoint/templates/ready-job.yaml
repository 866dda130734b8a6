# Helm takes a StatefulSet with the strategy OnDelete as ready at once, so it waits for this Job instead.
# An upgrade does not wait: it changes no pod, and it may be the fix for pods that are not ready.
apiVersion: batch/v1
kind: Job
metadata:
  name: checkpoint-ready
  namespace: {{ .Release.Namespace | quote }}
  labels: { {{ include "checkpoint.labels" . }} }
  annotations:
    helm.sh/hook: post-install
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # Helm leaves the Job behind when its own timeout ends first.
  activeDeadlineSeconds: 3600
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels: { app: checkpoint-ready, {{ include "checkpoint.labels" . }} }
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 1
      serviceAccountName: checkpoint
      automountServiceAccountToken: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        {{- with include "checkpoint.user" . }}
        runAsUser: {{ . }}
        {{- end }}
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: wait
          image: {{ include "checkpoint.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          workingDir: /
          command:
            - bash
            - -c
            - |
              {{- .Files.Get "await-ready.sh" | trim | nindent 14 }}
            - await-ready.sh
          args:
            - "4713"
            {{- range until (int .Values.hosts) }}
            - checkpoint-{{ . }}.{{ include "checkpoint.domain" $ }}
            {{- end }}
          resources:
            requests: { cpu: 10m, memory: 32Mi }
            limits: { memory: 32Mi{{ include "checkpoint.cpuLimit" . }} }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
