#!/usr/bin/env bash
# Two Redis users share three small hosts. First a cache is written at full speed. Then one user misbehaves in many ways at once: it fills
# its database, writes keys that expire, leaves replies unread and requests unfinished, pipelines slow scripts, takes every connection
# that it gets, and sends wrong passwords. Halfway its limit is removed, so that it fills the hosts, and a leader job has to fail over.
# usage: tools/Checkpoint.Trials/neighbors.sh [--seconds 180] [--cache 120] [--mebibytes 512] [--slowest 1000] [--tls]     (root)
#   --cache      the seconds for which the cache is written
#   --slowest    the milliseconds that a SET of the other user may take
#   --tls        Redis clients use TLS (openssl)
# Exit code 0 when the cache stayed within a tenth of its limit, the other user got no error, and no host ended, was evicted or exceeded
# its memory. Logs are in .run/neighbors.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/container.bash

seconds=180 cache=120 mebibytes=512 slowest=1000 tls=0 options=()
read_options "seconds cache mebibytes slowest" tls "$@"
need_positive seconds cache mebibytes slowest
need_root "a mount namespace"
prepare checkpointd checkpoint Checkpoint.Trials
contain_hosts "$mebibytes"
if [ "$tls" = 1 ]; then
  . tools/Checkpoint.Trials/lib/certificates.bash
  issue node IP:127.0.0.1
  options=(--certificates "$certificates")
fi
run_trial neighbors --seconds "$seconds" --cache "$cache" --mebibytes "$mebibytes" --slowest "$slowest" "${options[@]}"
