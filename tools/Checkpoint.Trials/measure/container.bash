# shellcheck shell=bash disable=SC2154 # common.bash sets run and programs.
# Sourced by measure.sh. In a mount namespace of its own, each host finds its limit in fixture files.
mebibytes=512 bytes=1024
read_options "mebibytes bytes" "" "$@"
need_positive mebibytes bytes
need_root "a mount namespace"
prepare checkpointd checkpoint Checkpoint.Trials
mkdir -p "$run/cgroup/memory"
echo $((mebibytes << 20)) | tee "$run/cgroup/memory.max" >"$run/cgroup/memory/memory.limit_in_bytes"
host_program=$run/programs/contained
cat >"$host_program" <<END
#!/bin/sh
# The runtime gives its heap three quarters of a container.
export DOTNET_GCHeapHardLimit=$(printf %x $((mebibytes * 3 << 18)))
exec unshare --mount sh -c 'mount --bind "\$0" /sys/fs/cgroup && exec "\$@"' "$PWD/$run/cgroup" "$programs/checkpointd" "\$@"
END
chmod +x "$host_program"
run_trial container --mebibytes "$mebibytes" --bytes "$bytes"
