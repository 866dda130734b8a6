# shellcheck shell=bash
# Sourced by measure.sh.
mebibytes=512 bytes=1024
read_options "mebibytes bytes" "" "$@"
need_positive mebibytes bytes
need_root "a mount namespace"
prepare checkpointd checkpoint Checkpoint.Trials
. tools/Checkpoint.Trials/lib/container.bash
contain_hosts "$mebibytes"
run_trial container --mebibytes "$mebibytes" --bytes "$bytes"
