# Lets the hosts of compose.yaml serve Redis clients of this machine, with TLS, on the ports 6379 to 6381 (docs/INSTALL.md):
#   CHECKPOINT_REDIS_PASSWORD=... docker compose --file compose.yaml --file compose-redis.yaml up --detach --wait
x-redis: &redis
  CHECKPOINT_REDIS_PASSWORD: ${CHECKPOINT_REDIS_PASSWORD:?choose a password for Redis clients}
  CHECKPOINT_REDIS_CERTIFICATE: /etc/checkpoint/tls/localhost.pem
  CHECKPOINT_REDIS_KEY: /etc/checkpoint/tls/localhost.key

services:
  # Clients come through published ports, so the certificate that they see must name this machine.
  certificates:
    entrypoint: ["sh", "/compose-credentials.sh", "localhost"]

  ckpt-a:
    environment:
      <<: *redis
      CHECKPOINT_REDIS_ANNOUNCE: localhost:6379
    ports: ["127.0.0.1:6379:6379"]

  ckpt-b:
    environment:
      <<: *redis
      CHECKPOINT_REDIS_ANNOUNCE: localhost:6380
    ports: ["127.0.0.1:6380:6379"]

  ckpt-c:
    environment:
      <<: *redis
      CHECKPOINT_REDIS_ANNOUNCE: localhost:6381
    ports: ["127.0.0.1:6381:6379"]
