#!/usr/bin/env bash
# Broken handshakes: three hosts with mutual TLS, each in a network namespace of its own, PostgreSQL as journal, C and .NET clients that write all the
# time. Handshakes that a host accepts and such that it makes are broken off at N points spread over their bytes, each by reset, close, silence and
# garbage. Meanwhile every host is restarted again and again, and a fourth one joins and leaves, or is killed; its first connections are broken off, and
# something else answers at its address while it is away. No other host may end, no client may end, nothing acknowledged may be lost.
# usage: tools/Checkpoint.Trials/handshakes.sh [--rounds N] [--points N] [--seed S]     (10 rounds, 200 points, a random seed; some 10 minutes; root)
# Prints a line for each step and one for all; exit code 0 when nothing was wrong. Everything it writes is in .run/handshakes.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

rounds=10 points=200
read_options "rounds points" "" "$@"
[ "$points" -ge 8 ] || usage_error "--points has to be at least 8" # One for each lane.
. tools/Checkpoint.Trials/lib/machines.bash
. tools/Checkpoint.Trials/lib/postgresql.bash

prepare checkpointd Checkpoint.Trials
build_c Writers/writer.c
use_machines 4
# The bridge also has the addresses at which handshakes are broken off.
inside+=(bash -c 'for last in 4 {101..116}; do ip address add "10.78.0.$last/24" dev bridge; done; exec "$@"' -)

. tools/Checkpoint.Trials/lib/certificates.bash
lanes=$(printf ',IP:10.78.0.%s' {101..116})
for i in 1 2 3; do issue "node$i" "IP:10.78.0.1$i$lanes"; done
issue node4 IP:10.78.0.4
issue peer "IP:10.78.0.1$lanes"

start_postgresql
echo "$rounds rounds, $points points; this run again: tools/Checkpoint.Trials/handshakes.sh --rounds $rounds --points $points --seed $seed"
run_trial handshakes --rounds "$rounds" --points "$points" --certificates "$certificates" --postgresql "$journal"
