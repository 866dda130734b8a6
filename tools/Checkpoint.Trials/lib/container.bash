# shellcheck shell=bash disable=SC2154,SC2034 # common.bash sets run and programs, and steps.bash reads host_program.
# Sourced by trials whose hosts believe that they are in a small container. Nothing enforces the limit, so the trial has to check it.

# MEBIBYTES: in a mount namespace of its own, each host finds this limit in fixture files. After prepare.
contain_hosts() {
  need_root "a mount namespace"
  mkdir -p "$run/cgroup/memory"
  echo $(($1 << 20)) | tee "$run/cgroup/memory.max" >"$run/cgroup/memory/memory.limit_in_bytes"
  host_program=$run/programs/contained
  cat >"$host_program" <<END
#!/bin/sh
# The runtime gives its heap three quarters of a container.
export DOTNET_GCHeapHardLimit=$(printf %x $(($1 * 3 << 18)))
exec unshare --mount sh -c 'mount --bind "\$0" /sys/fs/cgroup && exec "\$@"' "$PWD/$run/cgroup" "$programs/checkpointd" "\$@"
END
  chmod +x "$host_program"
}
