#!/usr/bin/env bash
# Kills three hosts, pauses them and slows their links, under Redis clients on each. These write, run transactions and scripts, compete for
# a lock, extend keys just before their end, resend after a timeout, change collections, send long pipelines, publish and subscribe.
# Others give up on a pipeline during a failover, and write one of its keys again.
# usage: tools/Checkpoint.Trials/redis.sh [--faults 50] [--detection 1500] [--tls] [--seed S]
#   --detection MS  the hosts' detection time. Above 3000, commits that wait for a failover are refused and repeated.
#   --tls           Redis clients use TLS (openssl)
# Exit code 0 when no acknowledged write was lost, no transaction or collection was torn, no lock had two holders, no expired key came back,
# each pipeline kept its order, no abandoned write replaced a later one, no subscriber missed a message, and no command failed before the
# first fault. Logs are in .run/redis.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

faults=50 detection=1500 tls=0 options=()
read_options "faults detection" tls "$@"
prepare checkpointd Checkpoint.Trials
if [ "$tls" = 1 ]; then
  . tools/Checkpoint.Trials/lib/certificates.bash
  issue node IP:127.0.0.1
  options=(--certificates "$certificates")
fi
run_trial redis --faults "$faults" --detection "$detection" "${options[@]}"
