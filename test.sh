#!/usr/bin/env bash
# Builds everything and runs the tests, installing first what they need. Works on a fresh Debian 12 with the .NET 10 SDK, git and apt.
#   ./test.sh                 all tests and the linters (at most 30 minutes on 2 cores)
#   ./test.sh --quick         without the linters and the tests of the category Long (at most 8 minutes from a fresh clone)
#   ./test.sh --mutants       does a test notice when a rule is broken? (tools/Checkpoint.Trials/mutants.sh)
#   ./test.sh --filter WORD   only tests whose full name contains WORD; with --quick too
#   ./test.sh --lint [FILE]   only the linters, on all new files or on those named (tools/lint/run.sh)
# Last line: N passed, N failed, N skipped. Exit code 0 only if something passed and nothing failed.
set -uo pipefail
caller=$PWD
cd "$(dirname "$0")"

filter=""
# Unless a word chooses the tests, the last test fails for each public member that none has executed.
export CHECKPOINT_TEST_API_COVERAGE=1
add_filter() { filter="${filter:+$filter&}$1"; }
while [ $# -gt 0 ]; do
  case "$1" in
    --quick) add_filter "Category!=Long" ;;
    --filter) [ $# -ge 2 ] || { echo "--filter needs a word" >&2; exit 2; }; add_filter "FullyQualifiedName~$2"; unset CHECKPOINT_TEST_API_COVERAGE; shift ;;
    --mutants) shift; unset CHECKPOINT_TEST_API_COVERAGE; exec tools/Checkpoint.Trials/mutants.sh "$@" ;;
    --lint) shift; root=$PWD; cd "$caller" && exec "$root/tools/lint/run.sh" "$@" ;;
    -h|--help) sed -n '2,8s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *) echo "test.sh: $1? (--quick, --mutants, --filter WORD, --lint [FILE...])" >&2; exit 2 ;;
  esac
  shift
done

step() { printf '\n== %s (%(%H:%M:%S)T)\n' "$1" -1; }
end() { # passed failed skipped
  printf '%d passed, %d failed, %d skipped\n' "$1" "$2" "$3"
  [ "$2" -eq 0 ] && [ "$1" -gt 0 ]
  exit
}

# A test that cannot be built or a host that cannot be prepared is a failed run, never a short one.
broken() { echo "test.sh: $1" >&2; end 0 1 0; }

as_root() { if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi; }

# install_packages WHY PACKAGE..., from Debian.
install_packages() {
  local why=$1
  shift
  step "installing $* ($why)"
  [ "$(id -u)" -eq 0 ] || command -v sudo >/dev/null || broken "only root can install what is missing: apt-get install $*"
  as_root apt-get update -q || broken "apt-get update failed"
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$@" || broken "apt-get install $* failed"
}

# Debian's package would start a member of its own, unless a policy forbids that.
install_etcd() {
  local policy=/usr/sbin/policy-rc.d is_ours=""
  [ -e "$policy" ] || { is_ours=1; printf '#!/bin/sh\nexit 101\n' | as_root install -m 755 /dev/stdin "$policy"; }
  (install_packages "tests run it privately; no server is left behind" etcd-server)
  local code=$?
  [ -z "$is_ours" ] || as_root rm -f "$policy"
  [ "$code" -eq 0 ] || exit "$code"
  ! command -v systemctl >/dev/null || as_root systemctl --quiet disable etcd
}

install_missing() {
  if ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; then
    # Debian's package would otherwise make a cluster of its own and start it.
    as_root mkdir -p /etc/postgresql-common/createcluster.d
    echo "create_main_cluster = false" | as_root tee /etc/postgresql-common/createcluster.d/no-main.conf >/dev/null
    install_packages "two tests run it privately; no server is left behind" postgresql
  fi
  { command -v gcc >/dev/null && command -v make >/dev/null && [ -e /usr/include/stdio.h ]; } || install_packages "the C library and its tests" gcc make libc6-dev
  command -v etcd >/dev/null || install_etcd
  command -v etcdctl >/dev/null || install_packages "a test restores etcd from a snapshot" etcd-client
  command -v shellcheck >/dev/null || install_packages "a linter, and the test of the linters" shellcheck
  command -v python3 >/dev/null || install_packages "one test runs the export script for old clusters" python3
  command -v strace >/dev/null || install_packages "tests of export watch its fsync" strace
  command -v dpkg-buildflags >/dev/null || install_packages "one test makes the Debian packages" dpkg-dev
  [ -e /usr/bin/chromium-headless-shell ] || [ -e /usr/bin/chromium ] || install_packages "a browser, for one test" chromium-headless-shell
}

command -v dotnet >/dev/null || broken "the .NET 10 SDK is missing (dotnet is not on the PATH)"
# The SDK itself ends at once where libicu is missing, unless it is told to do without; what it builds needs none.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
install_missing

results=$PWD/TestResults
rm -rf "$results"
mkdir -p "$results"

# Hosts that the tests started are recorded here by their ids; a test run that is itself killed leaves none behind.
export CHECKPOINT_TEST_PIDS=$results/pids
# What every such host wrote, for who has to find out why a run failed.
export CHECKPOINT_TEST_LOGS=$results/logs
end_leftovers() {
  [ -f "$CHECKPOINT_TEST_PIDS" ] || return 0
  while read -r pid; do
    case "$(tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline")" in
      *checkpointd*|*postgres*|etcd\ *|*SessionServer*) kill -KILL "$pid" 2>/dev/null ;;
    esac
  done <"$CHECKPOINT_TEST_PIDS"
}
# All that a run leaves behind, however it ends: tests that were killed and "dotnet test" itself (two empty directories a run) tidy up nothing.
# Short, since it is the head of socket paths; PostgreSQL, which runs as another user, has to get through it.
temporary=$(mktemp -d "${TMPDIR:-/tmp}/ckpt-XXXXXX") || broken "no temporary directory"
chmod 711 "$temporary"
linters=""
end_linters() { [ -z "$linters" ] || kill -- "-$linters" 2>/dev/null; }
trap 'end_linters; end_leftovers; rm -rf "$temporary"' EXIT

step "building"
Checkpoint.Native/build.sh & # Beside the restore, which leaves a core idle.
native=$!
[ -n "$filter" ] || tools/lint/run.sh --install >"$results/lint-install.log" 2>&1 &
installer=$!
dotnet build Checkpoint.sln -nologo -v minimal
built=$?
wait "$native" || broken "the build of Checkpoint.Native failed"
wait "$installer" || { cat "$results/lint-install.log"; broken "the linters could not be installed"; }
[ "$built" -eq 0 ] || broken "the build failed"

if [ -z "$filter" ]; then
  # They use the time that the tests leave idle. Job control gives them a process group, so that they can be ended together.
  # The compiler server that the build left running is not nice, so they start one of their own.
  set -m
  TMPDIR=$temporary SharedCompilationId=lint-$$ nice -n 19 tools/lint/run.sh >"$results/lint.log" 2>&1 </dev/null &
  linters=$!
  set +m
fi

step "testing${filter:+ ($filter)}"
# Under nohup or in the background these signals would be ignored by everything below, also by the hosts whose answer to them is tested.
# Most processes of the tests end before profile-guided compilation would have paid for itself.
TMPDIR=$temporary DOTNET_TieredPGO=0 env --default-signal=HUP,INT,QUIT dotnet test Checkpoint.Tests --no-build -nologo --results-directory "$results" \
  --logger "trx;LogFileName=tests.trx" --logger "console;verbosity=normal" \
  --blame-hang-timeout 10m --blame-hang-dump-type none ${filter:+--filter "$filter"}
code=$?

counters=$(grep -o '<Counters [^>]*' "$results/tests.trx" 2>/dev/null | tail -1)
[ -n "$counters" ] || broken "the test run ended ($code) without a result"
count() { sed -n "s/.* $1=\"\([0-9]*\)\".*/\1/p" <<<"$counters"; }
passed=$(count passed)
failed=$(($(count failed) + $(count error) + $(count timeout) + $(count aborted)))
skipped=$(($(count total) - $(count executed)))
[ "$code" -eq 0 ] || [ "$failed" -gt 0 ] || failed=1 # A crashed run counts, whatever it had counted.
# Said again at the end, since who reads a long log often has only its last lines: each failed test's name, message and first frames.
say_failures() {
  awk '/<UnitTestResult / { failed = /outcome="Failed"/; match($0, /testName="[^"]*"/); name = substr($0, RSTART + 10, RLENGTH - 11) }
       failed && /<ErrorInfo>/ { printf "\nFAILED: %s\n", name; inside = 1; lines = 0 }
       inside && ++lines <= 25 { print }
       /<\/ErrorInfo>/ { inside = 0 }' "$results/tests.trx" |
    sed -E 's/<[^>]*>//g; s/&lt;/</g; s/&gt;/>/g; s/&quot;/"/g; s/&apos;/'"'"'/g; s/&#x[AD];//g; s/&amp;/\&/g' | head -n 200
}
[ "$failed" -eq 0 ] || say_failures
if [ -n "$linters" ]; then
  step "linters"
  wait "$linters"
  linted=$?
  linters=""
  # Without their own line of totals, which would look like the result of this script.
  grep -v '^[0-9]* passed, ' "$results/lint.log"
  findings=$(grep -c '^FAILED: lint ' "$results/lint.log")
  [ "$linted" -eq 0 ] || failed=$((failed + (findings > 0 ? findings : 1)))
fi
step "done; details in TestResults/tests.trx"
end "$passed" "$failed" "$skipped"
