#!/usr/bin/env bash
# Builds everything and runs the tests, installing first what they need. Works on a fresh Debian 12 with the .NET 10 SDK, git and apt.
#   ./test.sh                 before each commit: the linters, and all tests but those of the category Long (about 12 minutes on 2 cores)
#   ./test.sh --long          the tests of the category Long (about 50 minutes more)
#   ./test.sh --quick         as ./test.sh, without the linters that are no part of the build
#   ./test.sh --filter WORD   only tests whose full name contains WORD; of both suites, unless --quick or --long chooses one
#   ./test.sh --mutants       does a test notice when a rule is broken? (tools/Checkpoint.Trials/mutants.sh)
#   ./test.sh --lint [FILE]   only the linters, on all new files or on those named (tools/lint/run.sh)
# Last line: N passed, N failed, N skipped. Exit code 0 only if something passed and nothing failed.
set -uo pipefail
caller=$PWD
cd "$(dirname "$0")"

usage_error() { echo "test.sh: $1" >&2; exit 2; }
suite="" word=""
while [ $# -gt 0 ]; do
  case "$1" in
    --quick|--long) [ -z "$suite" ] || [ "--$suite" = "$1" ] || usage_error "--quick and --long exclude each other"; suite=${1#--} ;;
    --filter) [ $# -ge 2 ] && [ -n "$2" ] || usage_error "--filter needs a word"; word="${word:+$word&}FullyQualifiedName~$2"; shift ;;
    --mutants|--lint) [ -z "$suite$word" ] || usage_error "$1 goes with no other option of this script" ;;&
    --mutants) shift; exec tools/Checkpoint.Trials/mutants.sh "$@" ;;
    --lint) shift; root=$PWD; cd "$caller" && exec "$root/tools/lint/run.sh" "$@" ;;
    -h|--help) sed -n '2,9s/^# \{0,1\}//p' test.sh; exit 0 ;;
    *) usage_error "$1? (--long, --quick, --filter WORD, --mutants, --lint [FILE...])" ;;
  esac
  shift
done
[ -n "$suite$word" ] || suite=short
case $suite in
  short|quick) filter="Category!=Long${word:+&$word}" ;;
  long) filter="Category=Long${word:+&$word}" ;;
  *) filter=$word ;;
esac
# The last test then fails for each public member that no test has executed.
[ "$filter" != "Category!=Long" ] || export CHECKPOINT_TEST_API_COVERAGE=1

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

# install_server PACKAGE [UNIT]: Debian's package would start a server of its own, unless a policy forbids that.
install_server() {
  local policy=/usr/sbin/policy-rc.d is_ours=""
  [ -e "$policy" ] || { is_ours=1; printf '#!/bin/sh\nexit 101\n' | as_root install -m 755 /dev/stdin "$policy"; }
  (install_packages "tests run it privately; no server is left behind" "$1")
  local code=$?
  [ -z "$is_ours" ] || as_root rm -f "$policy"
  [ "$code" -eq 0 ] || exit "$code"
  ! command -v systemctl >/dev/null || as_root systemctl --quiet disable "${2:-$1}"
}

install_missing() {
  if ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; then
    # Debian's package would otherwise make a cluster of its own and start it.
    as_root mkdir -p /etc/postgresql-common/createcluster.d
    echo "create_main_cluster = false" | as_root tee /etc/postgresql-common/createcluster.d/no-main.conf >/dev/null
    install_packages "two tests run it privately; no server is left behind" postgresql
  fi
  { command -v gcc >/dev/null && command -v make >/dev/null && [ -e /usr/include/stdio.h ]; } || install_packages "the C library and its tests" gcc make libc6-dev
  { command -v g++ >/dev/null && command -v pkg-config >/dev/null; } || install_packages "tests of the installed headers" g++ pkg-config
  command -v etcd >/dev/null || install_server etcd-server etcd
  command -v etcdctl >/dev/null || install_packages "a test restores etcd from a snapshot" etcd-client
  command -v shellcheck >/dev/null || install_packages "a linter, and the test of the linters" shellcheck
  command -v python3 >/dev/null || install_packages "one test runs the export script for old clusters" python3
  command -v strace >/dev/null || install_packages "tests of export watch its fsync" strace
  [[ $filter != 'Category!=Long'* ]] || return 0
  command -v dpkg-buildflags >/dev/null || install_packages "one test makes the Debian packages" dpkg-dev
  [ -e /usr/bin/chromium-headless-shell ] || [ -e /usr/bin/chromium ] || install_packages "a browser, for one test" chromium-headless-shell
  [ "$suite" = long ] || return 0
  command -v redis-server >/dev/null || install_server redis-server
  command -v npm >/dev/null || install_packages "Redis libraries for JavaScript" npm
  { [ -e /usr/lib/python3/dist-packages/django_redis ] && compgen -G '/usr/lib/php/*/redis.so' >/dev/null && command -v php >/dev/null; } ||
    install_packages "Redis libraries for Python and PHP" python3-redis python3-django python3-django-redis php-cli php-redis
  command -v prometheus >/dev/null || install_server prometheus
  { hash curl ip jq openssl sqlite3 2>/dev/null && [ -e /usr/include/hiredis ]; } || install_packages "the trials" curl iproute2 jq openssl sqlite3 libhiredis-dev
}

command -v dotnet >/dev/null || broken "the .NET 10 SDK is missing (dotnet is not on the PATH)"
# The SDK itself ends at once where libicu is missing, unless it is told to do without; what it builds needs none.
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1
# The compiler and the processes of the tests are short-lived, so much of their time goes into just-in-time compilation. These make it cheaper.
export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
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

if [ "$suite" = short ]; then
  tools/lint/run.sh --install || broken "the linters could not be installed"
  # They use the time that the build and the tests leave idle. Job control gives them a process group, so that they can be ended together.
  set -m
  TMPDIR=$temporary nice -n 19 tools/lint/run.sh --changed --no-build >"$results/lint.log" 2>&1 </dev/null &
  linters=$!
  set +m
fi

step "building"
Checkpoint.Native/build.sh & # Beside the restore, which leaves a core idle.
native=$!
dotnet build Checkpoint.sln -nologo -v minimal
built=$?
wait "$native" || broken "the build of Checkpoint.Native failed"
[ "$built" -eq 0 ] || broken "the build failed"

# Most long tests keep several processes busy, so fewer of their classes run at a time than xunit.runner.json says.
[ "$suite" = long ] && settings=(-- xUnit.MaxParallelThreads=3) || settings=()
step "testing ($filter)"
# Under nohup or in the background these signals would be ignored by everything below, also by the hosts whose answer to them is tested.
TMPDIR=$temporary env --default-signal=HUP,INT,QUIT dotnet test Checkpoint.Tests --no-build -nologo --results-directory "$results" \
  --logger "trx;LogFileName=tests.trx" --logger "console;verbosity=normal" \
  --blame-hang-timeout 10m --blame-hang-dump-type none --filter "$filter" "${settings[@]}"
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
say_slowest() {
  awk 'function value(name) { match($0, " " name "=\"[^\"]*"); return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) }
       /<UnitTestResult .* duration=/ { split(value("duration"), time, ":"); seconds[value("testId")] += time[1] * 3600 + time[2] * 60 + time[3] }
       /<UnitTest / { id = value("id") }
       /<TestMethod / { total[value("className")] += seconds[id] }
       END { for (class in total) printf "%6.0f s  %s\n", total[class], class }' "$results/tests.trx" | sort -rn | sed -n '1,20p'
}
step "the slowest classes"
say_slowest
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
step "done in $SECONDS s; details in TestResults/tests.trx"
end "$passed" "$failed" "$skipped"
