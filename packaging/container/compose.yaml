# Three hosts on one machine, with mutual TLS between them (docs/INSTALL.md): docker compose up --detach --wait
# After a change of the image or of this file, that command recreates all three at once, and the service pauses.
# docs/INSTALL.md shows how to update one at a time.
name: checkpoint

x-host: &host
  image: checkpointd
  # Only this machine has it.
  pull_policy: never
  restart: on-failure
  # Above checkpoint.shutdown-timeout (40 s): a host that stops hands over first.
  stop_grace_period: 60s
  depends_on:
    journal:
      condition: service_healthy
    certificates:
      condition: service_completed_successfully
  # 0 once the host has caught up, and while it serves. Nothing kills one that does not: it may be the last that has the content.
  healthcheck:
    test: ["CMD-SHELL", "checkpoint status && test -e /var/lib/checkpoint/ready"]
    interval: 10s
    timeout: 10s
    start_period: 60s

services:
  # Who is in the cluster, and which checkpoints there are. Nobody but the containers of this file reaches it.
  journal:
    image: postgres:17
    environment:
      POSTGRES_USER: checkpoint
      POSTGRES_HOST_AUTH_METHOD: trust
    volumes:
      - journal:/var/lib/postgresql/data
    healthcheck:
      test: ["CMD", "pg_isready", "--host=127.0.0.1", "--username=checkpoint"]
      interval: 2s
      retries: 30

  certificates:
    image: checkpointd
    pull_policy: never
    entrypoint: ["sh", "-c", "[ -e tls/authority.pem ] || checkpoint certs init tls --host ckpt-a --host ckpt-b --host ckpt-c"]
    working_dir: /etc/checkpoint
    volumes:
      - tls:/etc/checkpoint/tls

  ckpt-a:
    <<: *host
    volumes:
      - ./cluster.conf:/etc/checkpoint/cluster.conf:ro
      - tls:/etc/checkpoint/tls
      - ckpt-a:/var/lib/checkpoint
    command:
      - --config=/etc/checkpoint/cluster.conf
      - --set=checkpoint.node-name=ckpt-a
      - --set=akka.remote.checkpoint-tcp.hostname=ckpt-a
      - --set=checkpoint.tls.certificate=/etc/checkpoint/tls/ckpt-a.pem
      - --set=checkpoint.tls.key=/etc/checkpoint/tls/ckpt-a.key
    # The live page and metrics of one of them, for this machine.
    ports: ["127.0.0.1:4713:4713"]

  ckpt-b:
    <<: *host
    volumes:
      - ./cluster.conf:/etc/checkpoint/cluster.conf:ro
      - tls:/etc/checkpoint/tls
      - ckpt-b:/var/lib/checkpoint
    command:
      - --config=/etc/checkpoint/cluster.conf
      - --set=checkpoint.node-name=ckpt-b
      - --set=akka.remote.checkpoint-tcp.hostname=ckpt-b
      - --set=checkpoint.tls.certificate=/etc/checkpoint/tls/ckpt-b.pem
      - --set=checkpoint.tls.key=/etc/checkpoint/tls/ckpt-b.key

  ckpt-c:
    <<: *host
    volumes:
      - ./cluster.conf:/etc/checkpoint/cluster.conf:ro
      - tls:/etc/checkpoint/tls
      - ckpt-c:/var/lib/checkpoint
    command:
      - --config=/etc/checkpoint/cluster.conf
      - --set=checkpoint.node-name=ckpt-c
      - --set=akka.remote.checkpoint-tcp.hostname=ckpt-c
      - --set=checkpoint.tls.certificate=/etc/checkpoint/tls/ckpt-c.pem
      - --set=checkpoint.tls.key=/etc/checkpoint/tls/ckpt-c.key

volumes:
  tls:
  journal:
  ckpt-a:
  ckpt-b:
  ckpt-c:
