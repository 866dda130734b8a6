#!/usr/bin/env bash
# Fuzzes what a host decodes with AFL++ and SharpFuzz, starting from every golden message. Then reports how many lines of the decoder the corpus
# reaches. Exits with 1 on a finding, or below 90 % of the lines. Installs AFL++ if it is missing.
# usage: tools/Checkpoint.Fuzz/run.sh TARGET SECONDS [SEED]
# TARGET is client (what a local client sends), resp (what a Redis client sends), link (what another host sends on a link),
# host-message (each message between hosts by itself), hyperloglog, streams or pages (stored Redis values), export (an export file),
# or mirror (a mirror's messages and files). The process may take 1 GiB of memory.
# Findings are saved in .run/fuzz/TARGET/found. The corpus grows from run to run in .run/fuzz/TARGET/corpus.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

if ! [[ ${1:-} =~ ^(client|link|host-message|resp|hyperloglog|streams|pages|export|mirror)$ ]] ||
  ! [[ ${2:-} =~ ^[1-9][0-9]{0,5}$ && ${3:-0} =~ ^[0-9]{1,9}$ ]]; then
  sed -n '2,8s/^# \{0,1\}//p' tools/Checkpoint.Fuzz/run.sh >&2
  exit 2
fi
target=$1 seconds=$2 seed=${3:-$RANDOM}
build=.build/fuzz
bin=$build/bin/Checkpoint.Fuzz/debug
run=.run/fuzz/$target

fuzz() { dotnet "$bin/Checkpoint.Fuzz.dll" "$@"; }
statistic() { sed -n "s/^$1 *: //p" "$run/afl/default/fuzzer_stats"; }

# keep DIRECTORY FILE...: copies each file there, named by its content.
keep() {
  local file
  for file in "${@:2}"; do
    cp "$file" "$1/$(sha256sum <"$file" | cut -c1-16)"
  done
}

if ! command -v afl-fuzz >/dev/null; then
  echo "installing afl++ ..."
  root=()
  [ "$(id -u)" -eq 0 ] || root=(sudo)
  "${root[@]}" apt-get update -q
  "${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q -o DPkg::Lock::Timeout=300 --no-install-recommends afl++
fi

rm -rf "${run:?}/bin" "$run/afl"
mkdir -p "$run/corpus" "$run/found"
# A debug build: the lines that are counted are those of the source, not what an optimizer leaves of them.
dotnet build tools/Checkpoint.Fuzz -c Debug --artifacts-path "$build" -v quiet -nologo
fuzz seed "$target" Checkpoint.Tests/Protocol "$run/corpus"
fuzz replay "$target" "$run/corpus" # afl-fuzz would only skip an initial input that crashes.
cp -r "$bin" "$run/bin"
fuzz instrument "$run"/bin/Checkpoint.{Protocol,Transport,Actors,Redis}.dll "$run/bin/checkpoint.dll"

echo "fuzzing for $seconds s with seed $seed; the log is $run/afl.log"
# dotnet itself is not instrumented, and SharpFuzz reports crashes through a pipe, so AFL's checks of the program and of core dumps do not apply.
AFL_SKIP_BIN_CHECK=1 AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES=1 AFL_SKIP_CPUFREQ=1 AFL_NO_AFFINITY=1 AFL_NO_UI=1 AFL_FAST_CAL=1 AFL_BENCH_UNTIL_CRASH=1 \
  DOTNET_GCHeapHardLimit=0x20000000 prlimit --data=$((1 << 30)) \
  afl-fuzz -i "$run/corpus" -o "$run/afl" -V "$seconds" -s "$seed" -t 10000 -G 131072 -- dotnet "$run/bin/Checkpoint.Fuzz.dll" fuzz "$target" \
  >"$run/afl.log" 2>&1 || { tail -n 20 "$run/afl.log" >&2; exit 1; }
echo "$(statistic execs_done) inputs run, $(statistic corpus_found) added to the corpus, $(statistic edges_found) edges reached"

shopt -s nullglob
keep "$run/corpus" "$run"/afl/default/queue/id:*,src:*
crashes=("$run"/afl/default/crashes/id:*) hangs=("$run"/afl/default/hangs/id:*)
if [ $((${#crashes[@]} + ${#hangs[@]})) -gt 0 ]; then
  keep "$run/found" "${crashes[@]}" "${hangs[@]}"
  echo "${#crashes[@]} crashes and ${#hangs[@]} hangs are saved in $run/found; to run one: dotnet $bin/Checkpoint.Fuzz.dll replay $target FILE"
  [ ${#crashes[@]} -eq 0 ] || fuzz replay "$target" "${crashes[@]}"
  exit 1
fi

# Coverlet instruments in place, so it gets a copy too: other targets may be running from this build.
rm -rf "${run:?}/bin"
cp -r "$bin" "$run/bin"
dotnet msbuild tools/Checkpoint.Fuzz -t:MeasureCorpus -v:quiet -nologo -nodeReuse:false "-p:ArtifactsPath=$PWD/$build" "-p:OutDir=$PWD/$run/bin/" \
  "-p:FuzzTarget=$target" "-p:Corpus=$PWD/$run/corpus" "-p:CoverletOutput=$PWD/$run/coverage.json" >"$run/coverlet.log" \
  || { cat "$run/coverlet.log" >&2; exit 1; }
fuzz lines "$target" "$run/coverage.json"
