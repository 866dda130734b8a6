# Gives each host a name of its own.
apiVersion: v1
kind: Service
metadata:
  name: hosts
  namespace: {{ .Release.Namespace | quote }}
  labels: { app: checkpoint, {{ include "checkpoint.labels" . }} }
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
