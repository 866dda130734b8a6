#!/usr/bin/env bash
# Builds and runs the tests, installing first what they need. Works on a fresh Debian 12 with the .NET 11 SDK, git and apt.
#   ./test.sh                 the short suite: all tests without a category. It needs gcc, make and Python (up to 6 minutes on 2 cores)
#   ./test.sh --lint [FILE]   the linters and analyzers, on all new files or on those named (tools/lint/run.sh)
#   ./test.sh --long          the category Long, with database servers and a browser (30 to 65 minutes on 2 cores)
#     --since COMMIT          leaves out the areas whose folders have not changed since then (tools/testing/areas.sh)
#     --areas                 runs only those areas: packaging, the browser, the vendors' interfaces and the Redis libraries
#   ./test.sh --release       the same for the category Release, which CI leaves out and which runs before a release
#   ./test.sh --filter WORD   only tests whose full name contains WORD; of all suites, unless --quick, --long or --release chooses one
#   ./test.sh --quick         names the short suite, for --filter
#   ./test.sh --mutants       does a test notice when a rule is broken? (tools/Checkpoint.Trials/mutants.sh)
# Last line: N passed, N failed, N skipped. Exit code 0 only if something passed and nothing failed. Details are in TestResults/SUITE/.
# A test that lacks a Debian package fails. --filter alone installs no Redis server or library: add --long or --release for those.
set -uo pipefail
caller=$PWD
cd "$(dirname "$0")"

usage_error() { echo "test.sh: $1" >&2; exit 2; }
suite="" word="" since=""
while [ $# -gt 0 ]; do
  case "$1" in
    --quick|--long|--release) [ -z "$suite" ] || [ "--$suite" = "$1" ] || usage_error "--quick, --long and --release exclude each other"; suite=${1#--} ;;
    --filter) [ $# -ge 2 ] && [ -n "$2" ] || usage_error "--filter needs a word"; word="${word:+$word&}FullyQualifiedName~$2"; shift ;;
    --areas) word="${word:+$word&}($(tools/testing/areas.sh | sed 's/^/Area=/' | paste -sd '|'))" ;;
    --since) [ $# -ge 2 ] && [ -n "$2" ] || usage_error "--since needs a commit"; since=$2; shift ;;
    --mutants|--lint) [ -z "$suite$word$since" ] || usage_error "$1 goes with no other option of this script" ;;&
    --mutants) shift; exec tools/Checkpoint.Trials/mutants.sh "$@" ;;
    --lint) shift; root=$PWD; cd "$caller" && exec "$root/tools/lint/run.sh" "$@" ;;
    -h|--help) sed -n '2,13s/^# \{0,1\}//p' test.sh; exit 0 ;;
    *) usage_error "$1? (--long, --since COMMIT, --areas, --release, --quick, --filter WORD, --mutants, --lint [FILE...])" ;;
  esac
  shift
done
[ -n "$suite$word" ] && [ "$suite" != quick ] || suite=short
short_tests="Category!=Long&Category!=Release"
# A test of the category Release may be in a class of the category Long.
is_short="" is_slow=""
case $suite in
  short) filter="$short_tests${word:+&$word}" is_short=1 ;;
  long) filter="Category=Long&Category!=Release${word:+&$word}" is_slow=1 ;;
  release) filter="Category=Release${word:+&$word}" is_slow=1 ;;
  *) filter=$word ;;
esac

left_out=""
if [ -n "$since" ]; then
  [ "$suite" = long ] || usage_error "--since needs --long"
  left_out=$(tools/testing/areas.sh "$since") || usage_error "git cannot compare this checkout with $since"
  for area in $left_out; do
    filter+="&(Area!=$area|Smoke=yes)"
  done
fi

step() { printf '\n== %s (%(%H:%M:%S)T)\n' "$1" -1; }

# A test that cannot be built or a host that cannot be prepared is a failed run, never a short one.
broken() {
  echo "test.sh: $1" >&2
  echo "0 passed, 1 failed, 0 skipped"
  exit 1
}

results=TestResults/$suite
[ -z "$word" ] || results=TestResults/filtered
rm -rf "$results"
mkdir -p "$results"

# logged NAME COMMAND...: adds the command's output to NAME.log, and shows its end only if the command fails.
logged() {
  local log=$results/$1.log
  "${@:2}" >>"$log" 2>&1 && return
  tail -n 40 "$log" >&2
  return 1
}

as_root() { if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi; }

# install_packages WHY PACKAGE..., from Debian.
install_packages() {
  local why=$1
  shift
  step "installing $* ($why)"
  [ "$(id -u)" -eq 0 ] || command -v sudo >/dev/null || broken "only root can install what is missing: apt-get install $*"
  logged install as_root apt-get update -q || broken "apt-get update failed"
  logged install as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -q -o DPkg::Lock::Timeout=300 --no-install-recommends "$@" ||
    broken "apt-get install $* failed"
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
  { command -v gcc >/dev/null && command -v make >/dev/null && [ -e /usr/include/stdio.h ]; } || install_packages "the C library and its tests" gcc make libc6-dev
  command -v python3 >/dev/null || install_packages "it runs the tests and reports on them" python3
  [ -z "$is_short" ] || return 0
  if ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; then
    # Debian's package would otherwise make a cluster of its own and start it.
    as_root mkdir -p /etc/postgresql-common/createcluster.d
    echo "create_main_cluster = false" | as_root tee /etc/postgresql-common/createcluster.d/no-main.conf >/dev/null
    install_packages "two tests run it privately; no server is left behind" postgresql
  fi
  { command -v g++ >/dev/null && command -v pkg-config >/dev/null; } || install_packages "tests of the installed headers" g++ pkg-config
  command -v etcd >/dev/null || install_server etcd-server etcd
  command -v etcdctl >/dev/null || install_packages "a test restores etcd from a snapshot" etcd-client
  command -v shellcheck >/dev/null || install_packages "a linter, and the test of the linters" shellcheck
  command -v strace >/dev/null || install_packages "tests of export watch its fsync" strace
  command -v dpkg-buildflags >/dev/null || install_packages "one test makes the Debian packages" dpkg-dev
  [ -e /usr/bin/chromium-headless-shell ] || [ -e /usr/bin/chromium ] || install_packages "a browser, for one test" chromium-headless-shell
  command -v systemd-analyze >/dev/null || install_packages "a test verifies the unit file" systemd
  [ -n "$is_slow" ] || return 0
  command -v redis-server >/dev/null || install_server redis-server
  command -v npm >/dev/null || broken "Node.js 26 is missing (https://nodejs.org), which runs the Redis libraries for JavaScript"
  { [ -e /usr/lib/python3/dist-packages/django_redis ] && compgen -G '/usr/lib/php/*/redis.so' >/dev/null && command -v php >/dev/null; } ||
    install_packages "Redis libraries for Python and PHP" python3-redis python3-django python3-django-redis php-cli php-redis
  { [ -e /usr/share/php/Illuminate/Redis ] && [ -e /usr/share/php/Symfony/Component/Lock ]; } ||
    install_packages "Redis libraries for PHP" php-symfony-lock php-symfony-cache php-illuminate-cache php-illuminate-redis
  { command -v sidekiq >/dev/null && [ -e /usr/lib/python3/dist-packages/celery ]; } ||
    install_packages "job queues for Ruby and Python" ruby ruby-sidekiq python3-celery
  { [ -e /usr/share/php/Illuminate/Queue ] && [ -e /usr/share/php/Illuminate/Events ]; } ||
    install_packages "a job queue for PHP" php-illuminate-queue php-illuminate-events
  [ -e /usr/share/php/Symfony/Component/Messenger/Bridge/Redis ] ||
    install_packages "a job queue with consumer groups" php-symfony-messenger php-symfony-redis-messenger
  [ -e /usr/sbin/kamailio ] || install_server kamailio
  [ -e /usr/share/kamailio/db_redis ] || install_packages "Kamailio keeps registrations in the hosts" kamailio-redis-modules
  command -v rtpengine >/dev/null || install_server rtpengine-daemon
  { command -v nft >/dev/null && [ -e /usr/share/doc/libjemalloc2 ]; } || install_packages "tests of Redis clients" nftables libjemalloc2
  [ "$suite" != release ] || [ -e /usr/sbin/nutcracker ] || install_server nutcracker
  [ "$suite" != release ] || hash vde_switch wirefilter 2>/dev/null || install_packages "trials delay a link" vde-switch vde-wirefilter
  command -v prometheus >/dev/null || install_server prometheus
  command -v prometheus-redis-exporter >/dev/null || install_server prometheus-redis-exporter
  { hash curl ip jq openssl sqlite3 2>/dev/null && [ -e /usr/include/hiredis ]; } || install_packages "the trials" curl iproute2 jq openssl sqlite3 libhiredis-dev
}

command -v dotnet >/dev/null || broken "the .NET 11 SDK is missing (dotnet is not on the PATH)"
. tools/build/sdk.bash
# The processes of the tests are short-lived, so much of their time goes into just-in-time compilation. These make it cheaper.
export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
install_missing

# All that a run leaves behind, however it ends: tests that were killed and "dotnet test" itself (two empty directories a run) tidy up nothing.
# Short, since it is the head of socket paths; PostgreSQL, which runs as another user, has to get through it.
temporary=$(mktemp -d "${TMPDIR:-/tmp}/ckpt-XXXXXX") || broken "no temporary directory"
chmod 711 "$temporary"
trap 'rm -rf "$temporary"' EXIT

# The short suite needs neither the second test project nor the samples and tools that tests start.
output=Checkpoint.Tests/bin/Debug/net11.0
projects=Checkpoint.Tests/Checkpoint.Tests.csproj
assemblies=(--assembly "$output/Checkpoint.Tests.dll")
if [ -z "$is_short" ]; then
  projects=Checkpoint.sln
  assemblies+=(--assembly Checkpoint.Tests/Web/bin/Debug/net11.0/Checkpoint.WebTests.dll)
fi

# Under nohup or in the background these signals would be ignored by everything below, also by the hosts whose answer to them is tested.
tests() { TMPDIR=$temporary env --default-signal=HUP,INT,QUIT python3 tools/testing/suite.py "$results" "${assemblies[@]}" "$@"; }

step "building"
logged native Checkpoint.Native/build.sh & # Beside the restore, which leaves a core idle.
native=$!
# The slow suites start hundreds of hosts, so they precompile them as the packages do. In CI all suites share one build.
properties=()
[ "${CI:-}" = true ] || properties+=(-p:RunAnalyzers=false)
[ "${CI:-}" != true ] && [ -z "$is_slow" ] || properties+=(-p:PrecompileGenerics=true)
logged build sdk build "$projects" -v minimal "${properties[@]}"
built=$?
wait "$native" || broken "the build of Checkpoint.Native failed"
[ "$built" -eq 0 ] || broken "the build failed"

# The tests would do this themselves, but no build may run beside those that have short leases.
if [ -n "$is_slow" ]; then
  step "building the last release, and installing Redis libraries"
  logged build Checkpoint.Tests/Redis/install-libraries.sh || broken "the Redis libraries for JavaScript could not be installed"
  if [ "$(git -c safe.directory='*' rev-parse --is-shallow-repository)" = false ]; then
    CHECKPOINT_TRIAL_PROGRAMS=$output logged build tools/Checkpoint.Trials/run.sh upgrade --only-build ||
      broken "the last release could not be built"
  fi
fi

# A whole suite records the methods that it executes. The long suite's last test reads the records of both suites.
checks_api=""
if [ -z "$word" ] && [ "$suite" != release ]; then
  export CHECKPOINT_TEST_API_COVERAGE=$PWD/$results/executed
  mkdir "$CHECKPOINT_TEST_API_COVERAGE"
  checks_api=$is_slow
fi
if [ -n "$checks_api" ]; then
  if [ -e TestResults/short/passed ] && [ -z "$(find "$output" -name '*.pdb' -newer TestResults/short/passed)" ]; then
    cp TestResults/short/executed/* "$CHECKPOINT_TEST_API_COVERAGE"
  else
    step "running the short suite, which has not passed with this build"
    tests run short "$short_tests" || broken "the tests could not be run"
  fi
fi

if [ -n "$is_short" ]; then
  step "running the tests"
  tests run all "$filter" || broken "the tests could not be run"
else
  step "running the tests that run side by side"
  tests run side-by-side "($filter)&Runs!=Alone&Runs!=Last" || broken "the tests could not be run"
  step "running the tests that run alone"
  tests run alone "($filter)&Runs=Alone" || broken "the tests could not be run"
fi

if [ -n "$checks_api" ]; then
  step "checking that the tests have executed every public member"
  tests run last "Runs=Last" || broken "the tests could not be run"
fi

step "done in $SECONDS s; details are in $results/"
[ -z "$left_out" ] || echo "Left out but for one test each, because their folders have not changed since $since: ${left_out//$'\n'/, }"
tests report && touch "$results/passed"
