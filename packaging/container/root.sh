#!/usr/bin/env bash
# Makes FOLDER/root.tar, the smallest Debian 12 with what the packages depend on, CA certificates and all updates: the Containerfile begins with it.
# Needs root and debootstrap. Security updates come from SECURITY_MIRROR, by default MIRROR with "-security" appended.
# usage: [MIRROR=URL] packaging/container/root.sh FOLDER
set -euo pipefail
[ $# = 1 ] && [ -d "$1" ] || { echo "usage: [MIRROR=URL] $0 FOLDER" >&2; exit 2; }

making=$(mktemp -d "$(realpath "$1")/root.XXXXXX")
trap 'rm -rf --one-file-system "$making"' EXIT
system=$making/root
debootstrap --variant=minbase --include=adduser,ca-certificates,libssl3 bookworm "$system" ${MIRROR:+"$MIRROR"}

# The new system has neither this machine's locale nor its temporary directory.
apt_get() { env -u TMPDIR LC_ALL=C DEBIAN_FRONTEND=noninteractive chroot "$system" apt-get --quiet --yes -o Dpkg::Use-Pty=false "$@"; }

# debootstrap reads one archive, and security updates are in another.
sources=$system/etc/apt/sources.list
read -r _ mirror _ <"$sources"
security=${SECURITY_MIRROR:-${mirror%/}-security}
cat >"$sources" <<END
deb $mirror bookworm main
deb $mirror bookworm-updates main
deb $security bookworm-security main
END
# Without this option, apt only warns of an archive that it cannot reach.
if ! apt_get update --error-on=any -o Acquire::Languages=none; then
  echo "root.sh: cannot read Debian's updates from $mirror and $security; set MIRROR and SECURITY_MIRROR to their HTTP addresses" >&2
  exit 1
fi
apt_get dist-upgrade --no-install-recommends -o Dpkg::Options::=--force-unsafe-io

# Without what was downloaded, and what debootstrap copies from this machine.
tar -C "$system" -cf "$making/root.tar" --numeric-owner --exclude='./dev/*' --exclude='./var/cache/apt/*' --exclude='./var/lib/apt/lists/*' \
  --exclude=./etc/hostname --exclude=./etc/resolv.conf .
mv "$making/root.tar" "$1/root.tar"
