#!/usr/bin/env bash
# Makes FOLDER/root.tar, the smallest Debian 12 with what the packages depend on: the Containerfile begins with it. Needs root and debootstrap.
# usage: [MIRROR=URL] packaging/container/root.sh FOLDER
set -euo pipefail
[ $# = 1 ] && [ -d "$1" ] || { echo "usage: [MIRROR=URL] $0 FOLDER" >&2; exit 2; }

making=$(mktemp -d "$(realpath "$1")/root.XXXXXX")
trap 'rm -rf --one-file-system "$making"' EXIT
debootstrap --variant=minbase --include=adduser,libssl3 bookworm "$making/root" ${MIRROR:+"$MIRROR"}
# Without what was downloaded, and what debootstrap copies from this machine.
tar -C "$making/root" -cf "$making/root.tar" --numeric-owner --exclude='./dev/*' --exclude='./var/cache/apt/*' --exclude='./var/lib/apt/lists/*' \
  --exclude=./etc/hostname --exclude=./etc/resolv.conf .
mv "$making/root.tar" "$1/root.tar"
