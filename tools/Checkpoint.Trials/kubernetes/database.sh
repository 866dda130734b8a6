#!/usr/bin/env bash
# Sourced by ../kubernetes.sh: the PostgreSQL server that docs/CONTAINERS.md wants, outside of Kubernetes, with the certificate that the page's commands have made.
start_database() {
  local programs place=$journal
  programs=$(compgen -G '/usr/lib/postgresql/*/bin' | tail -1)
  install -m 600 "$run/page/tls/db.checkpoint.svc.cluster.local.pem" "$place/server.crt"
  install -m 600 "$run/page/tls/db.checkpoint.svc.cluster.local.key" "$place/server.key"
  cut -d: -f5 "$run/page/pgpass" >"$place/password"
  chown -R postgres "$place"
  runuser -u postgres -- "$programs/initdb" -D "$place/data" -U checkpoint -A scram-sha-256 --pwfile="$place/password" --no-sync --no-instructions >"$run/database.log"
  echo "hostssl checkpoint checkpoint 10.79.0.0/16 scram-sha-256" >>"$place/data/pg_hba.conf"
  runuser -u postgres -- "$programs/pg_ctl" -D "$place/data" -w -l "$place/log" start >>"$run/database.log" \
    -o "-k $place -c listen_addresses=$control -c ssl=on -c ssl_cert_file=$place/server.crt -c ssl_key_file=$place/server.key"
  PGPASSWORD=$(<"$place/password") "$programs/createdb" -h "$place" -U checkpoint checkpoint
  # Its name in the cluster.
  kubectl apply --filename - >>"$run/database.log" <<END
apiVersion: v1
kind: Service
metadata: { name: db, namespace: checkpoint }
spec: { clusterIP: None, ports: [{ port: 5432 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: db, namespace: checkpoint, labels: { kubernetes.io/service-name: db } }
addressType: IPv4
ports: [{ port: 5432 }]
endpoints: [{ addresses: ["$control"] }]
END
}
