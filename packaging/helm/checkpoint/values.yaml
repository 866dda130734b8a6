# README.md has the steps. A value that is not listed here is refused.

# A parent chart can name this as the condition of its dependency. It has no default, which would override the parent's tags.
# enabled: true

# The number of hosts: 3 or 5. It cannot change after the installation.
hosts: 3

# No two hosts run on nodes that have the same value of this label. With "" they may share a node, which suits only a trial.
spreadBy: kubernetes.io/hostname

# The DNS domain of the Kubernetes cluster. It is part of the names in the hosts' certificates.
clusterDomain: cluster.local

# Set this if `kubectl get pods --output wide` shows IPv6 addresses in your cluster.
ipv6: false

# The id of the pods' user and group. With auto, the platform must assign both, as OpenShift does. It cannot change after the installation.
user: 471

# With true, the chart leaves out the ConfigMap checkpoint-views, and you create it yourself.
separateJournal: false

# With true, that ConfigMap has a finalizer, so that `kubectl delete` of a rendered manifest keeps the journal.
protectJournal: false

image:
  # The default is the name that podman gives the image. Write the name in your registry here.
  repository: localhost/checkpointd
  # With "", it is the chart's version, but an installation that runs latest keeps that.
  tag: ""
  pullPolicy: IfNotPresent
  # As in a pod, for example [{name: registry}].
  pullSecrets: []

# For each host.
resources:
  # This is a request.
  cpu: 1
  # Set a limit only if your cluster requires one, because a host that is throttled may be evicted.
  cpuLimit: ""
  # This is both the request and the limit. A host holds about half as much content, if its volume has room for that.
  memory: 4Gi

store:
  # The level of new checkpoints: background or fsync.
  level: background
  # Each host's volume needs three times the size of the content. Kubernetes refuses a later change of the size or the class.
  # With "", `helm install` takes 1.5 times the memory and at least 6Gi, `helm upgrade` keeps the size, and `helm template` takes 6Gi.
  size: ""
  # With "", the volumes have the default class.
  storageClass: ""

tls:
  # The secret with the files of `checkpoint certs init`. With an issuer, cert-manager creates this secret.
  secret: tls
  # An issuer of cert-manager, for example {name: checkpoint, kind: Issuer}.
  issuerRef: {}

redis:
  # The secret whose key redis-users is a file of `checkpoint users`. With "", the hosts serve no Redis clients.
  usersSecret: ""
  # With false, clients use plain TCP, and anybody on the network can read their passwords and data.
  tls: true
  # HAProxy, which takes all connections to the Service checkpoint-primary to one host. That suits queues, counters and rate limits.
  proxy:
    # With 0, there is neither the proxy nor that Service. Use at least 2.
    replicas: 0
    image: docker.io/library/haproxy:3.2

metrics:
  # The addresses or networks that may read the metrics and the live page, for example [10.244.0.0/16]. Others get only the probes.
  readers: []
  # Creates a PodMonitor for the Prometheus Operator. It needs readers.
  podMonitor: false
  # The labels by which your Prometheus selects the PodMonitor.
  labels: {}

# More lines for the hosts' configuration file, for example: checkpoint.store.fsync = ["orders"]
configuration: ""

# As in a pod.
podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
