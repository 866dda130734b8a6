#!/usr/bin/env bash
# Fuzzes what a host decodes: coverage-guided, in one process, from a corpus of every golden message. Then says how many lines of the decoder all
# inputs together reach; below 90 % it fails.
# usage: tools/Checkpoint.Fuzz/run.sh TARGET SECONDS [SEED]
# TARGET is client (what a local client sends), link (what another host sends on a link) or host-message (each message between hosts by itself).
# What it found is in .run/fuzz/TARGET/found. The corpus grows from run to run in .run/fuzz/TARGET/corpus.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

[[ ${1:-} =~ ^(client|link|host-message)$ && ${2:-} =~ ^[0-9]{1,6}$ ]] || { sed -n '2,6s/^# \{0,1\}//p' tools/Checkpoint.Fuzz/run.sh >&2; exit 2; }
build=.build/fuzz
run=.run/fuzz/$1
mkdir -p "$run/corpus" "$run/found"
dotnet build tools/Checkpoint.Fuzz -c Debug --artifacts-path "$build" -v quiet -nologo
# A copy: what was instrumented once must not be again.
rm -rf "$run/bin"
cp -r "$build/bin/Checkpoint.Fuzz/debug" "$run/bin"
dotnet "$run/bin/Checkpoint.Fuzz.dll" instrument "$1" "$run/points" "$run"/bin/Checkpoint.{Protocol,Transport,Actors}.dll
dotnet "$run/bin/Checkpoint.Fuzz.dll" run "$1" "$run/points" Checkpoint.Tests/Protocol "$run/corpus" "$run/found" "$2" "${3:-$RANDOM}"
