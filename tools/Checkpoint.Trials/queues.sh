#!/usr/bin/env bash
# Kills three hosts, pauses them and cuts them off, while each has producers and workers of two Redis queues. The workers of one queue use
# BLMOVE, and those of the other BRPOP. All connections have TLS, and the journal is PostgreSQL (root, iproute2, openssl, postgresql).
# usage: tools/Checkpoint.Trials/queues.sh [--faults 50] [--seed S]
# Exit code 0 when no job was handed out twice, BLMOVE lost none, BRPOP lost one only with a pop that failed, and every worker got jobs
# after every fault. Logs are in .run/queues.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

faults=50
read_options faults "" "$@"
. tools/Checkpoint.Trials/lib/machines.bash
. tools/Checkpoint.Trials/lib/postgresql.bash
prepare checkpointd Checkpoint.Trials
use_machines_with_tls 3
issue node IP:10.78.0.11,IP:10.78.0.12,IP:10.78.0.13
start_postgresql
run_trial queues --faults "$faults" --certificates "$certificates" --postgresql "$journal"
