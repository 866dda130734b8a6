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
  environment: &environment
    PGPASSFILE: /etc/checkpoint/tls/journal.pgpass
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
  # Who is in the cluster, and which checkpoints there are.
  journal:
    image: postgres:17
    entrypoint: ["sh", "/compose-journal.sh"]
    depends_on:
      certificates:
        condition: service_completed_successfully
    environment:
      POSTGRES_USER: checkpoint
      POSTGRES_PASSWORD_FILE: /run/journal/password
      POSTGRES_INITDB_ARGS: --auth-host=scram-sha-256
    volumes:
      - ./compose-journal.sh:/compose-journal.sh:ro
      - journal-password:/run/journal:ro
      - journal:/var/lib/postgresql/data
    healthcheck:
      test: ["CMD", "pg_isready", "--host=127.0.0.1", "--username=checkpoint"]
      interval: 2s
      retries: 30

  certificates:
    image: checkpointd
    pull_policy: never
    # New volumes belong to root.
    user: "0"
    network_mode: none
    entrypoint: ["sh", "/compose-credentials.sh"]
    working_dir: /etc/checkpoint
    volumes:
      - ./compose-credentials.sh:/compose-credentials.sh:ro
      - tls:/etc/checkpoint/tls
      - journal-password:/etc/checkpoint/journal
      - ckpt-a-tls:/etc/checkpoint/ckpt-a
      - ckpt-b-tls:/etc/checkpoint/ckpt-b
      - ckpt-c-tls:/etc/checkpoint/ckpt-c

  ckpt-a:
    <<: *host
    volumes:
      - ./cluster.conf:/etc/checkpoint/cluster.conf:ro
      - ckpt-a-tls:/etc/checkpoint/tls:ro
      - ckpt-a:/var/lib/checkpoint
    command:
      - --config=/etc/checkpoint/cluster.conf
      - --set=checkpoint.node-name=ckpt-a
      - --set=akka.remote.checkpoint-tcp.hostname=ckpt-a
      - --set=checkpoint.tls.certificate=/etc/checkpoint/tls/ckpt-a.pem
      - --set=checkpoint.tls.key=/etc/checkpoint/tls/ckpt-a.key
    # The live page and metrics of one of them, for this machine.
    ports: ["127.0.0.1:4713:4713"]
    environment:
      <<: *environment
      # Each container engine forwards that port from another address, so the 127.0.0.1 above is the guard.
      CHECKPOINT_HTTP_READERS: 0.0.0.0/0

  ckpt-b:
    <<: *host
    volumes:
      - ./cluster.conf:/etc/checkpoint/cluster.conf:ro
      - ckpt-b-tls:/etc/checkpoint/tls:ro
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
      - ckpt-c-tls:/etc/checkpoint/tls:ro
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
  journal-password:
  ckpt-a:
  ckpt-b:
  ckpt-c:
  ckpt-a-tls:
  ckpt-b-tls:
  ckpt-c-tls:
