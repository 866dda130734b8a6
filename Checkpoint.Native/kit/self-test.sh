#!/usr/bin/env bash
# Does the conformance kit itself work? Without any service: self-test.sh [OUTPUT-DIRECTORY]
# Against a library that answers NOT_SUPPORTED to everything nothing may pass but what --list calls vacuous; a crash and a hang are told as such.
set -eu
cd "$(dirname "${BASH_SOURCE[0]}")"

out=${1:-../build}
./build.sh "$out"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
kit=$out/conformance
failed=0
check() { # sentence, expected, seen
  [ "$2" = "$3" ] && echo "ok: $1" && return
  failed=1
  printf 'FAILED: %s\nexpected: %s\nseen: %s\n' "$1" "$2" "$3"
}
library() { # name soname flags...
  local name=$1 soname=$2
  shift 2
  gcc -std=c11 -Wall -Wextra -Wpedantic -Werror -shared -fPIC "-Wl,-soname,$soname" "$@" selftest/not_supported.c -o "$work/$name"
}
library useless.so.1 libSaCkpt.so.1
library useless.so.3 libSaCkpt.so.3 -DB1
library useless.so.ha libckpt.so.0 -DA01 -DB1
library useless.so.clm0 libSaClm.so.0 -DCLM
library useless.so.clm3 libSaClm.so.3 -DCLM -DB1
library agreeing.so libSaCkpt.so.1 -DAGREE
library crashing.so.1 libSaCkpt.so.1 -DCRASH
library hanging.so.1 libSaCkpt.so.1 -DHANG

printf 'node_%s() { :; }\n' start stop kill pause resume cut heal lock unlock >"$work/nodes"
echo 'node_run() { echo "a greeting of the login"; "${@:2}"; }' >>"$work/nodes"

# Only those that give a reason.
vacuous=$("$kit" --list | awk -F' \\| ' '$4 ~ /; vacuous/ { sub(/^\| /, "", $1); print $1 }' | sort)
for pair in {1,3}:{strict,opensaf,openais} ha:opensaf clm0:opensaf clm3:openais; do
  "$kit" --lib "$work/useless.so.${pair%:*}" --profile "${pair#*:}" --nodes "$work/nodes" --jobs 8 >"$work/lines" 2>"$work/errors" && code=0 || code=$?
  check "a useless library ($pair) passes only vacuous cases" "1 " "$code $(comm -23 <(awk '$2 == "pass" { print $1 }' "$work/lines" | sort) <(echo "$vacuous"))"
done
outcome() { "$kit" --lib "$work/$1" --filter "$2" --nodes "$work/nodes" 2>"$work/errors" | awk -v id="$2" '$1 == id { print $2 }' || true; }
check "a library that crashes is told as an error" error "$(outcome crashing.so.1 INI-01)"
check "so is one that crashes on another node" error "$(outcome crashing.so.1 ACT-11)"
check "after a node has not come back, no case blames the library" 1 \
  "$(sed 's/start() { :/start() { false/' "$work/nodes" >"$work/broken"
  "$kit" --lib "$work/agreeing.so" --nodes "$work/broken" --filter OPN-31 --filter ACT-11 2>"$work/errors" | grep -c 'not run: a node' || true)"
check "a library that hangs is told as a failure, at the case's deadline" fail "$(outcome hanging.so.1 INI-01)"
check "JSON has a case for each row of the list" "$("$kit" --list | grep -c '^| [A-Z4]*-[0-9]')" \
  "$(for flavour in 1 ha clm0; do "$kit" --lib "$work/useless.so.$flavour" --json --jobs 8 2>"$work/summary" || true; done | grep -c '"outcome"')"
exit $failed
