#!/usr/bin/env bash
# Makes a small chroot for DebianUpgradeTests. It has the real dpkg, without this machine's options for it.
# Its file /run/host holds the last request to systemd. Each of these folders in /packages has checkpointd and checkpoint-tools:
#   present    what packaging/deb.sh makes of programs that do nothing
#   next       the same with a higher version and other templates
#   broken     like next, but its preinst fails
#   conffiles  stand-ins that have the operator's files as conffiles
# usage: Checkpoint.Tests/Packaging/dpkg-root.sh FOLDER
set -euo pipefail
umask 022
export DPKG_DEB_COMPRESSOR_TYPE=none
packaging=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../packaging")
cd "${1:?usage: dpkg-root.sh FOLDER}"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

script() { printf '#!/bin/sh\n%s\n' "$2" | install -D -m 755 /dev/stdin "$1"; } # path body

pack() { # tree folder version
  sed -i "s/^Version: .*/Version: $3/" "$1/DEBIAN/control"
  dpkg-deb --build "$1" "packages/$2"
}

mkdir -p bin dev etc tmp run/systemd/system var/lib/dpkg packages/{next,broken,conffiles}
touch dev/null etc/passwd var/lib/dpkg/status
for program in sh diff dpkg dpkg-deb dpkg-split install mv rm tar timeout; do
  cp "$(command -v "$program")" bin
done
ldd bin/* | awk '/^\t/ && $(NF - 1) ~ /^\// { print $(NF - 1) }' | sort -u | xargs cp --parents --target-directory=.
for program in adduser deb-systemd-helper ldconfig start-stop-daemon systemctl; do
  script "bin/$program" true
done
script bin/deb-systemd-invoke "echo \$1 >/run/host"

for program in host/checkpointd tools/checkpoint tools/WordCount; do
  install -D /bin/true "$work/$program"
  touch "$work/$program.deps.json"
done
"$packaging/deb.sh" packages/present --programs "$work" --version 1 --no-libraries

declare -A conffiles=([checkpointd]=/etc/checkpoint/node.conf [checkpoint-tools]=/etc/logrotate.d/checkpoint-tools)
for package in "${!conffiles[@]}"; do
  new=$work/new-$package
  dpkg-deb --raw-extract "packages/present/${package}_"*.deb "$new"
  find "$new" -type f \( -path "$new/etc/*" -o -path "$new/usr/share/$package/*" \) -exec sed -i '1i # A new comment.' {} +
  pack "$new" next 2
  script "$new/DEBIAN/preinst" false
  pack "$new" broken 2

  old=$work/old-$package
  install -D -m 644 "$new/DEBIAN/control" "$old/DEBIAN/control"
  echo "${conffiles[$package]}" >"$old/DEBIAN/conffiles"
  if [ "$package" = checkpointd ]; then
    script "$old/DEBIAN/prerm" "deb-systemd-invoke stop"
    script "$old/DEBIAN/postinst" "deb-systemd-invoke start"
  fi
  install -D -m 644 /dev/stdin "$old${conffiles[$package]}" <<<"# A conffile."
  pack "$old" conffiles 0
done
