# Three hosts in Kubernetes. They need the image, and the secret tls in the namespace checkpoint.
# packaging/helm/render.sh writes this file from the Helm chart (packaging/helm/checkpoint/README.md), so contributors change the chart instead.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: checkpoint
  namespace: "checkpoint"
  labels: { app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint" }
spec:
  maxUnavailable: 1
  # Never AlwaysAllow: a host that has lost its peers is not ready, and has the last replica.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: { app: checkpoint }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: checkpoint
  namespace: "checkpoint"
  labels: { app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint" }
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: checkpoint
  namespace: "checkpoint"
  labels: { app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint" }
data:
  cluster.conf: |
    include "host.conf" # Built into checkpointd.
    checkpoint {
      data-directory = "/var/lib/checkpoint"
      gateway.socket = "/run/checkpoint/checkpoint.sock"
      store.level = background
      journal.kind = kubernetes
      tls {
        enabled = on
        authority = "/etc/checkpoint/tls/authority.pem"
      }
      link.port = 4710
      gateway.endpoint = 4712
      http.endpoint = "0.0.0.0:4713"
    }
    akka {
      remote.checkpoint-tcp.port = 4711
      cluster.seed-nodes = [
        "akka.ssl.tcp://checkpoint@checkpoint-0.hosts.checkpoint.svc.cluster.local:4711"
        "akka.ssl.tcp://checkpoint@checkpoint-1.hosts.checkpoint.svc.cluster.local:4711"
        "akka.ssl.tcp://checkpoint@checkpoint-2.hosts.checkpoint.svc.cluster.local:4711"
      ]
    }
---
# The hosts write their views here. Do not delete it, and give it no data: `kubectl apply` then leaves theirs alone.
apiVersion: v1
kind: ConfigMap
metadata:
  name: checkpoint-views
  namespace: "checkpoint"
  labels: {app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint"}
  annotations:
    # The volumes outlast `helm uninstall`, and a host refuses its store without this journal.
    helm.sh/resource-policy: keep
  # A deletion only marks the journal until you remove this, so give `kubectl delete` the option --wait=false.
  finalizers: [checkpoint/journal]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: checkpoint
  namespace: "checkpoint"
  labels: { app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint" }
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [checkpoint-views]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: checkpoint
  namespace: "checkpoint"
  labels: { app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint" }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: checkpoint }
subjects:
  - { kind: ServiceAccount, name: checkpoint, namespace: "checkpoint" }
---
# Gives each host a name of its own.
apiVersion: v1
kind: Service
metadata:
  name: hosts
  namespace: "checkpoint"
  labels: { app: checkpoint, app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint" }
spec:
  clusterIP: None
  # Hosts have to find each other before they are ready.
  publishNotReadyAddresses: true
  selector: { app: checkpoint }
  ports:
    - { name: link, port: 4710 }
    - { name: remoting, port: 4711 }
    - { name: endpoint, port: 4712 }
    - { name: http, port: 4713 }
    - { name: mirror, port: 4714 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: checkpoint
  namespace: "checkpoint"
  labels: { app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint" }
spec:
  serviceName: hosts
  replicas: 3
  # After all have died each may wait for the others.
  podManagementPolicy: Parallel
  # Never RollingUpdate: it ignores the disruption budget, and with Parallel it deletes the highest pod even when the others are down.
  # The chart's restart.sh replaces the pods by evictions instead.
  updateStrategy: { type: OnDelete }
  selector:
    matchLabels: { app: checkpoint }
  template:
    metadata:
      labels: { app: checkpoint, app.kubernetes.io/name: checkpoint, app.kubernetes.io/instance: "checkpoint" }
    spec:
      serviceAccountName: checkpoint
      # Above checkpoint.shutdown-timeout (40 s): a host that stops hands over first.
      terminationGracePeriodSeconds: 60
      # The failure of one machine must cost only one replica.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: checkpoint }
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
          image: localhost/checkpointd:latest
          imagePullPolicy: IfNotPresent
          args:
            - --config=/etc/checkpoint/cluster/cluster.conf
            - --set=checkpoint.node-name=$(POD)
            # In a dual-stack pod the name has two addresses, but the other hosts learn only this one.
            - --set=akka.remote.checkpoint-tcp.hostname=$(POD_IP)
            - --set=akka.remote.checkpoint-tcp.public-hostname=$(POD).hosts.checkpoint.svc.cluster.local
            - --set=checkpoint.tls.certificate=/etc/checkpoint/tls/$(POD).hosts.checkpoint.svc.cluster.local.pem
            - --set=checkpoint.tls.key=/etc/checkpoint/tls/$(POD).hosts.checkpoint.svc.cluster.local.key
          env:
            - name: POD
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: POD_IP
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
          ports:
            - { name: link, containerPort: 4710 }
            - { name: remoting, containerPort: 4711 }
            - { name: endpoint, containerPort: 4712 }
            - { name: http, containerPort: 4713 }
            - { name: mirror, containerPort: 4714 }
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
            requests: { cpu: "1", memory: 4Gi }
            limits: { memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/checkpoint }
            - { name: configuration, mountPath: /etc/checkpoint/cluster }
            - { name: tls, mountPath: /etc/checkpoint/tls }
      volumes:
        - name: configuration
          configMap: { name: checkpoint }
        - name: tls
          secret:
            secretName: "tls"
            defaultMode: 0440
  # The store of each host: three times the content, which checkpoint.replication.memory-max limits.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 6Gi }
