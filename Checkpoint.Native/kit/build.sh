#!/usr/bin/env bash
# Builds the conformance kit: kit/build.sh [OUTPUT-DIRECTORY [COMPILER-FLAG...]]. Compiles only what has changed. Needs gcc and GNU make.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

exec ./make.sh "${1:-../build}" EXTRA_FLAGS="${*:2}"
