#!/usr/bin/env bash
# Sourced by ../kubernetes.sh: a Redis client that knows only the Service's address, while a host hangs and while it is cut off.
: "${run:?}" "${all_ready:?}"
password=$(sed -n 's/^password.*: //p' "$run/page/output")
address=$(kubectl get service checkpoint-redis --output 'jsonpath={.spec.clusterIP}')
redis="timeout 2 redis-cli --no-auth-warning --cacert '$run/page/tls/authority.pem' -u rediss://shop:$password@$address:6379"
# Each connection goes to a random host, so twenty of them would meet one that does not serve.
writes="(for attempt in {1..20}; do [ \"\$($redis set greeting hello)\" = OK ] || exit 1; done)"
members="kubectl get endpointslices --selector kubernetes.io/service-name=checkpoint-redis \
  --output 'jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].targetRef.name}' | xargs -n 1 | sort | xargs"

# The trial has a PID namespace of its own, so this finds no other cluster's host.
first_host() { pgrep -f '^/usr/lib/checkpoint/checkpointd .*node-name=checkpoint-0'; }

leaves_service() { # fault
  soon "a host that $1 leaves the Service" "[ \"\$($members)\" = 'checkpoint-1 checkpoint-2' ]"
  soon "every new connection writes" "$writes"
}

soon "redis-cli writes through the Service" "$writes"
check "the certificate has the Service's name" "openssl s_client -connect $address:6379 -CAfile '$run/page/tls/authority.pem' \
  -verify_return_error -verify_hostname checkpoint-redis.checkpoint.svc.cluster.local </dev/null"

kill -STOP "$(first_host)"
leaves_service hangs
kill -CONT "$(first_host)"
soon "three hosts are ready" "$all_ready"

# The kubelet and the clients still reach this host. Its container may restart meanwhile, so the pod's network is held open.
exec {network}<"/proc/$(first_host)/ns/net"
nsenter --net="/proc/self/fd/$network" iptables --append INPUT --match iprange --src-range 10.79.1.10-10.79.3.250 ! --source 10.79.0.1/255.255.0.255 --jump DROP
leaves_service "is cut off"
nsenter --net="/proc/self/fd/$network" iptables --flush INPUT
exec {network}<&-
soon "three hosts are ready" "$all_ready"
