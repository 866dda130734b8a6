# shellcheck shell=bash
# Sourced by the trials that need machines with systemd. Each is a debootstrapped Debian 12 that boots in namespaces, with a disk of its own on top.
# $folder keeps that Debian for the next time; MIRROR is where it is taken from. $packages is what packaging/deb.sh has made, or it is made here.
[ "$(id -u)" = 0 ] || { echo "$trial.sh: only root can boot a machine" >&2; exit 2; }
for tool in debootstrap systemd-nspawn nsenter ip; do
  command -v "$tool" >/dev/null || { echo "$trial.sh: $tool is missing: apt-get install debootstrap systemd-container util-linux iproute2" >&2; exit 2; }
done
mkdir -p "$run" "$folder"
folder=$(realpath "$folder")

if [ -z "$packages" ]; then
  packages=$run/packages
  rm -rf "$packages"
  DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1 packaging/deb.sh "$packages"
fi
packages=$(realpath "$packages")

if [ ! -d "$folder/base" ]; then
  rm -rf "$folder/making"
  debootstrap --variant=minbase --include=systemd,systemd-sysv,adduser,procps,libssl3,gcc,make,libc6-dev,pkgconf bookworm "$folder/making" ${MIRROR:+"$MIRROR"}
  # A mirror may be a copy of some day.
  echo 'Acquire::Check-Valid-Until "false";' >"$folder/making/etc/apt/apt.conf.d/90mirror"
  mv "$folder/making" "$folder/base"
fi

declare -A first nspawn # A machine's first process, and what it belongs to.

inside() { # machine, command
  nsenter --target "${first[$1]}" --all env -i LC_ALL=C.UTF-8 HOME=/root TERM=dumb PATH=/usr/sbin:/usr/bin:/sbin:/bin bash -c "$2" </dev/null
}

# A disk of its own on top of others; empty at first.
mount_disk() { # name, what is below
  local disk=$folder/machines/$1
  mountpoint -q "$disk/all" && umount --lazy "$disk/all"
  rm -rf "$disk"
  mkdir -p "$disk"/{upper,work,all}
  mount -t overlay "$1" -o "lowerdir=$2,upperdir=$disk/upper,workdir=$disk/work" "$disk/all"
}

# $folder/NAME gets these packages of Debian, once, as a disk on top of the base. They start nothing while they are installed.
make_layer() { # name, packages
  local root=$folder/machines/$1/all
  [ ! -d "$folder/$1" ] || return 0
  mount_disk "$1" "$folder/base"
  cp -L /etc/resolv.conf /etc/hosts "$root/etc/"
  printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
  chmod +x "$root/usr/sbin/policy-rc.d"
  run_on_disk "$1" "apt-get update -q && apt-get install -y -q --no-install-recommends ${*:2} && apt-get clean" >"$run/apt"
  rm "$root/usr/sbin/policy-rc.d"
  umount "$root"
  mv "$folder/machines/$1/upper" "$folder/$1"
}

run_on_disk() { # name, command
  local root=$folder/machines/$1/all
  mount -t proc proc "$root/proc"
  chroot "$root" env PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive sh -ec "$2"
  umount "$root/proc"
}

# In a shared control group, the systemd of one machine would wait for the services of the others.
control_groups() {
  { findmnt -rn -t cgroup2 -o TARGET || true; findmnt -rn -t cgroup -O name=systemd -o TARGET || true; } | sed "s|\$|/checkpoint-trial-$$|"
}

enter_control_groups() { # machine
  local group
  for group in $(control_groups); do
    mkdir -p "$group/$1-$BASHPID"
    echo "$BASHPID" >"$group/$1-$BASHPID/cgroup.procs"
  done
}

# Returns when it has booted from its disk, as far as $boot_target.
boot() { # name, options of systemd-nspawn
  local name=$1 child
  shift
  echo "$name" >"$folder/machines/$name/all/etc/hostname"
  (
    enter_control_groups "$name"
    exec systemd-nspawn --directory="$folder/machines/$name/all" --boot --register=no --keep-unit --machine="$name" --hostname="$name" "$@"
  ) </dev/null >"$run/$name.console" 2>&1 &
  nspawn[$name]=$!
  until child=$(cat "/proc/${nspawn[$name]}/task/${nspawn[$name]}/children" 2>/dev/null) && first[$name]=${child%% *} && [ -n "${first[$name]}" ] \
    && inside "$name" "systemctl is-active -q ${boot_target:-multi-user.target}" 2>/dev/null; do
    kill -0 "${nspawn[$name]}" 2>/dev/null || { cat "$run/$name.console"; echo "$trial.sh: $name does not boot" >&2; exit 2; }
    sleep 0.2
  done
}

end_machines() {
  local name
  for name in "${!nspawn[@]}"; do
    [ -z "${first[$name]:-}" ] || kill -KILL "${first[$name]}" 2>/dev/null || true
    wait "${nspawn[$name]}" 2>/dev/null || true
  done
  for name in "$folder"/machines/*/all; do
    ! mountpoint -q "$name" || umount --lazy "$name"
  done
  for name in $(control_groups); do
    [ ! -d "$name" ] || find "$name" -depth -type d -delete
  done
}
trap end_machines EXIT
trap 'exit 130' INT TERM
