#!/usr/bin/env bash
# The same operations on three hosts of ours and on Redis (a primary and two replicas), and on Valkey if valkey-server is on the PATH, by turns on an otherwise quiet machine.
# usage: ./checkpoint bench --peers [--rounds N] [--row NAME] [--json]     (5 rounds, all rows; --row takes those whose names begin so)
#        ./checkpoint bench --peers --row disk [--rounds N]     instead: the levels background and fsync, beside etcd (which must be on the PATH) and a Redis that syncs
#        ./checkpoint bench --peers --row cold [--rounds N]     instead: the first 5 s of new hosts, beside warm ones
#        ./checkpoint bench --peers --row resp [--rounds N]     instead: our Redis endpoint without and with stores: latencies, 50 connections, pipelines, idle connections, SCAN
# Prints medians and how they compare; every measurement on standard error. Everything it starts ends with it; logs of our hosts are in .run/peers.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/peers.bash

rounds=5 row="" json=0 texts=row
read_options rounds json "$@"
[[ $json == 0 || ($row != disk && $row != cold && $row != resp) ]] || usage_error "--row $row has no --json"
trap 'exit 143' TERM # A build is not left alone; the trial itself takes the signal.

prepare checkpointd Checkpoint.Trials >&2
build_measure >&2
link_redis >&2
. tools/Checkpoint.Trials/lib/certificates.bash
issue node IP:127.0.0.1
issue peer IP:127.0.0.1
if valkey=$(command -v valkey-server); then ln -s "$valkey" "$run/programs/valkey-server"; fi
[ "$row" != disk ] || need etcd-server etcd
[ "$row" != resp ] || need redis-tools redis-benchmark
run_trial peers --rounds "$rounds" --row "$row" --json "$json"
