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

# Returns when it has booted from its disk.
boot() { # name, options of systemd-nspawn
  local name=$1 child
  shift
  echo "$name" >"$folder/machines/$name/all/etc/hostname"
  systemd-nspawn --directory="$folder/machines/$name/all" --boot --register=no --keep-unit --machine="$name" --hostname="$name" "$@" </dev/null >"$run/$name.console" 2>&1 &
  nspawn[$name]=$!
  until child=$(cat "/proc/${nspawn[$name]}/task/${nspawn[$name]}/children" 2>/dev/null) && first[$name]=${child%% *} && [ -n "${first[$name]}" ] \
    && inside "$name" "systemctl is-active -q multi-user.target" 2>/dev/null; do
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
}
trap end_machines EXIT
trap 'exit 130' INT TERM
