apiVersion: v2
name: checkpoint
description: The AIS Checkpoint Service, a replicated store that also speaks the Redis protocol
type: application
# Both versions are that of Directory.Build.props.
version: 0.11.0
appVersion: 0.11.0
# The disruption budget needs unhealthyPodEvictionPolicy.
kubeVersion: ">=1.27.0-0"
