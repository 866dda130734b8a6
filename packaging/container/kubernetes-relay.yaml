# An application with a relay beside it, for the hosts of kubernetes.yaml (docs/RELAYS.md). It needs Kubernetes 1.29, and the secret
# `relay-tls` with relay.pem, relay.key and authority.pem.
apiVersion: v1
kind: ConfigMap
metadata:
  name: relay
  namespace: checkpoint
data:
  relay.conf: |
    checkpoint {
      relay.hosts = [
        "checkpoint-0.hosts.checkpoint.svc.cluster.local:4711",
        "checkpoint-1.hosts.checkpoint.svc.cluster.local:4711",
        "checkpoint-2.hosts.checkpoint.svc.cluster.local:4711"
      ]
      data-directory = "/run/checkpoint/relay"
      gateway.socket = "/run/checkpoint/checkpoint.sock"
      # If pods have IPv6 addresses, write "[::]:4713".
      http.endpoint = "0.0.0.0:4713"
      tls {
        enabled = on
        certificate = "/etc/checkpoint/tls/relay.pem"
        key = "/etc/checkpoint/tls/relay.key"
        authority = "/etc/checkpoint/tls/authority.pem"
      }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: application
  namespace: checkpoint
spec:
  replicas: 2
  selector:
    matchLabels: {app: application}
  template:
    metadata:
      labels: {app: application}
    spec:
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        # Puts the application into the relay's group, which may use the socket.
        fsGroup: 471
      # As a sidecar, the relay starts before the application and stops after it.
      initContainers:
        - name: relay
          image: localhost/checkpointd:latest
          imagePullPolicy: IfNotPresent
          restartPolicy: Always
          args: [--config=/etc/checkpoint/relay/relay.conf]
          # Holds the application back until the socket serves.
          startupProbe:
            httpGet: {path: /readyz, port: 4713}
            periodSeconds: 1
            failureThreshold: 600
          livenessProbe:
            httpGet: {path: /healthz, port: 4713}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: 4713}
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: socket, mountPath: /run/checkpoint}
            - {name: configuration, mountPath: /etc/checkpoint/relay}
            - {name: tls, mountPath: /etc/checkpoint/tls}
      containers:
        # Put your image here. In this one, the leader sleeps and the other pod stands by.
        - name: application
          image: localhost/checkpointd:latest
          imagePullPolicy: IfNotPresent
          command: [checkpoint, run, --active, application, --, sleep, infinity]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: socket, mountPath: /run/checkpoint}
      volumes:
        - name: socket
          emptyDir: {}
        - name: configuration
          configMap: {name: relay}
        - name: tls
          secret: {secretName: relay-tls, defaultMode: 0440}
