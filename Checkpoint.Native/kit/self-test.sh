#!/usr/bin/env bash
# Does the conformance kit itself work? Without any service: self-test.sh [OUTPUT-DIRECTORY]
# Against a library that answers NOT_SUPPORTED to everything nothing may pass but what --list calls vacuous; a crash is told as such.
# Against selftest/stand_in.c the kit must name each planted fault.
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
gcc -std=c11 -D_GNU_SOURCE -Wall -Wextra -Wno-unused-parameter -Wpedantic -Werror -shared -fPIC selftest/stand_in.c -o "$work/stand-in.so"

cat >"$work/stand-in-nodes" <<'EOF'
node_run() { STAND_IN_NODE=$1 "${@:2}"; }
node_start() { rm -f "$STAND_IN/down$1"; }
node_kill() { touch "$STAND_IN/down$1"; }
node_cut() { touch "$STAND_IN/cut$1"; }
node_heal() { rm "$STAND_IN/cut$1"; }
EOF
planted() { # name of the run, fault, option...; it runs in the background, since most of its time is waiting
  mkdir -p "$work/$1"/{1,2,3}
  STAND_IN=$work/$1 STAND_IN_FAULT=$2 "$kit" --lib "$work/stand-in.so" --jobs 1 --junit "$work/$1.xml" "${@:3}" >"$work/$1.txt" 2>&1 &
}
told() { # name of the run, pattern: the outcomes, and what matches
  { awk '$1 ~ /^[A-Z]+-[0-9]+$/ { print $1, $2 }' "$work/$1.txt" && grep -o -m1 "$2" "$work/$1.txt"; } | paste -sd ' '
}
three=(--nodes "$work/stand-in-nodes")
planted sound none "${three[@]}" --filter MEM-09 --filter NOD-0 --exclude NOD-03 --exclude NOD-06 --exclude NOD-07 --exclude NOD-08 --filter SEC-25
planted lost lost "${three[@]}" --filter NOD-04
planted stale stale "${three[@]}" --filter NOD-02
planted split split "${three[@]}" --filter MEM-09
planted apart apart "${three[@]}" --filter NOD-13
planted apart-rule apart "${three[@]}" --filter NOD-01 --filter NOD-13
planted full full "${three[@]}" --filter WRI-02 --filter NOD-04
planted killing none "${three[@]}" --filter NOD-23
planted restarted dead "${three[@]}" --filter SEC-25 --filter NOD-01
planted dead dead --filter SEC-25 --filter WRI-02
planted hung hung "${three[@]}" --filter SEC-25 --filter NOD-01
planted interrupted hung --filter WRI-01 --filter SEC-25
interrupted=$!
until [ -e "$work/interrupted/down1" ] || ! kill -0 "$interrupted"; do sleep 0.05; done
kill -INT "$interrupted"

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
{ cat "$work/crashing.so.1" && echo CHECKPOINT_SOCKET; } >"$work/ours.so.1"
check "so is one of ours, even in a case that its profile may fail" error "$(outcome ours.so.1 OPN-33)"
check "so is one that crashes on another node" error "$(outcome crashing.so.1 ACT-11)"
check "after a node has not come back, no case blames the library" 1 \
  "$(sed 's/start() { :/start() { false/' "$work/nodes" >"$work/broken"
  "$kit" --lib "$work/agreeing.so" --nodes "$work/broken" --filter OPN-31 --filter ACT-11 2>"$work/errors" | grep -c 'not run: a node' || true)"
check "JSON has a case for each row of the list" "$("$kit" --list | grep -c '^| [A-Z4]*-[0-9]')" \
  "$(for flavour in 1 ha clm0; do "$kit" --lib "$work/useless.so.$flavour" --json --jobs 8 2>"$work/summary" || true; done | grep -c '"outcome"')"

wait "$interrupted" && code=0 || code=$?
check "after SIGINT the report has every case" "130 WRI-01 pass interrupted 2" "$code $(told interrupted 'interrupted') $(grep -c '<testcase' "$work/interrupted.xml")"
wait
check "without a planted fault the stand-in passes, and --exclude leaves cases out" "7 4" \
  "$(grep -c '^[A-Z]*-[0-9]* *pass' "$work/sound.txt") $(grep -c 'left out by --exclude' "$work/sound.txt")"
check "a lost write is reported" "NOD-04 fail acknowledged writes are lost" "$(told lost 'acknowledged writes are lost')"
check "a stale read is reported" "NOD-02 fail stale read" "$(told stale 'stale read')"
check "a split brain is reported" "MEM-09 differs split brain: both sides acknowledged" "$(told split 'split brain: both sides acknowledged')"
stopped='the service stopped answering during SEC-25'
check "a dead service fails the case that ended it, and is restarted" "SEC-25 fail NOD-01 pass $stopped" "$(told restarted "$stopped")"
check "so is one that hangs" "SEC-25 fail NOD-01 pass $stopped" "$(told hung "$stopped")"
check "without a way to restart it, later cases are blocked and name that case" 1 "$(grep -A2 'WRI-02' "$work/dead.xml" | grep -c -m1 "not run: $stopped")"
check "a node that has not joined blocks a case" "NOD-13 blocked a precondition failed" "$(told apart 'a precondition failed')"
check "it fails only the case whose rule that is" "NOD-01 fail NOD-13 blocked NOD-01 shows why" "$(told apart-rule 'NOD-01 shows why')"
check "a case that cannot create its sections is blocked" "WRI-02 blocked NOD-04 blocked a precondition failed" "$(told full 'a precondition failed')"
check "so is one that cannot initialize, in each interface" "blocked blocked blocked blocked" \
  "$(for pair in 1:WRI-02 ha:ASY-05 clm0:CTS-01 clm0:CTR-02; do outcome "useless.so.${pair%:*}" "${pair#*:}"; done | paste -sd ' ')"
check "a case whose rule is about its first calls fails" fail "$(outcome useless.so.1 OPN-34)"
warnings() { grep -oE "^$2|(may kill|kills) the service of node 1" "$work/$1.txt" | cut -d' ' -f1 | paste -sd ' '; }
check "the kit warns at its start, and before a case kills node 1" "may kills NOD-23" "$(warnings killing NOD-23)"
check "and before a restart does" "may kills SEC-25" "$(warnings restarted SEC-25)"
exit $failed
