#!/usr/bin/env bash
# Installs the Debian packages that packaging/release.sh needs. Run it as root. Debian 12 has neither the .NET SDK nor helm.
set -euo pipefail
apt-get update -q
DEBIAN_FRONTEND=noninteractive apt-get install -y -q -o DPkg::Lock::Timeout=300 --no-install-recommends \
  binutils debootstrap dpkg-dev gcc git iproute2 libc6-dev make python3
