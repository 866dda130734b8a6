# README.md has the steps. A value that is not listed here is refused.

# The number of hosts: 3 or 5. It cannot change after the installation.
hosts: 3

# No two hosts run on nodes that have the same value of this label. With "" they may share a node, which suits only a trial.
spreadBy: kubernetes.io/hostname

# The DNS domain of the Kubernetes cluster. It is part of the names in the hosts' certificates.
clusterDomain: cluster.local

image:
  # The default is the name that podman gives the image. Write the name in your registry here.
  repository: localhost/checkpointd
  tag: latest
  pullPolicy: IfNotPresent
  # As in a pod, for example [{name: registry}].
  pullSecrets: []

# For each host.
resources:
  # This is a request. There is no limit, because a host that is throttled may be evicted.
  cpu: 1
  # This is both the request and the limit. Below 3.4Gi, a host holds less than the default of 2 GiB of content.
  memory: 4Gi

store:
  # The level of new checkpoints: background or fsync.
  level: background
  # Each host's volume needs three times the size of the content. Kubernetes refuses a later change of the size or the class.
  size: 6Gi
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
    image: haproxy:3.2

metrics:
  # Creates a PodMonitor for the Prometheus Operator.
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
