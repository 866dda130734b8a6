#!/usr/bin/env bash
# Does anything notice when a rule of the replication is broken? Plants each fault of tools/Checkpoint.Trials/Mutants/mutants.txt, one at a time, in a copy of the sources, and runs the transcripts
# (Checkpoint.Tests/Transcripts) with it; what they miss is for the simulation, or for the seeded tests. Prints what found each, and which transcripts pass with the fault that they name.
# usage: tools/Checkpoint.Trials/mutants.sh [--schedules N] [--only NAME,...] [--simulate]     (500 schedules of each kind; a build, about a second for each fault, and up to a minute for those that transcripts miss)
#        tools/Checkpoint.Trials/mutants.sh --harness [--only NAME]           (a build, and 1 to 10 minutes for each fault)
#   --simulate what the transcripts find does not count, so the simulation or the seeded tests have to find each fault alone
#   --harness  the faults of harness.txt, which sit in what transcripts and simulation do not contain: ./checkpoint faults has to find them, on real hosts and clients (one needs its --network)
# Ends with 1 when there is such a fault or transcript. Everything it writes is in .build/mutants; results/NAME.said there has what the hosts said with that fault.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

schedules=500 only="" harness=0 simulate=0 texts=only
read_options schedules "harness simulate" "$@"
tree=$PWD/.build/mutants/tree
results=$PWD/.build/mutants/results

# The transcripts as a program of their own, without the other tests and all that these need. By its name it sees the insides of the product.
build_player() {
  mkdir "$tree/Player"
  cat >"$tree/Player/Player.csproj" <<'SOURCE'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <AssemblyName>Checkpoint.Tests</AssemblyName>
  </PropertyGroup>
  <ItemGroup>
    <Compile Include="../Checkpoint.Tests/Transcripts/*.cs;../Checkpoint.Tests/Actors/Map/MapParts.cs" Exclude="../Checkpoint.Tests/Transcripts/*Tests.cs" />
    <Compile Include="../Checkpoint.Host/Overview/PublicAlarms.cs" />
    <ProjectReference Include="../tools/Checkpoint.Simulation/Checkpoint.Simulation.csproj" />
  </ItemGroup>
</Project>
SOURCE
  echo 'Checkpoint.Tests.Transcripts.MutantPlayer.Play(args[0], args[1], args[2..], name => Checkpoint.Protocol.Mutant.Planted = name);' >"$tree/Player/Program.cs"
  env DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 dotnet build "$tree/Player" -c Release -v quiet -nologo -p:RunAnalyzers=false "-clp:ErrorsOnly;NoSummary"
}

# The same for the seeded tests of Redis collections, change rows, the mirror and Akka's lease, which transcripts cannot describe.
build_seeded_tests() {
  mkdir "$tree/Seeded"
  cat >"$tree/Seeded/Seeded.csproj" <<'SOURCE'
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <AssemblyName>Checkpoint.Tests</AssemblyName>
  </PropertyGroup>
  <ItemGroup>
    <Compile Include="../Checkpoint.Tests/Protocol/Content/CollectionTests.cs" />
    <Compile Include="../Checkpoint.Tests/Stores/ChangeRowTests.cs" />
    <Compile Include="../Checkpoint.Tests/Mirrors/MirrorBucketTests.cs;../Checkpoint.Tests/Mirrors/MirrorMachineTests.cs" />
    <Compile Include="../Checkpoint.Tests/Mirrors/PromotionRuleTests.cs" />
    <Compile Include="../Checkpoint.Tests/AkkaApplications/LeaseRuleTests.cs;../Checkpoint.Tests/AkkaApplications/LeaseWorld.cs" />
    <Compile Include="../Checkpoint.Tests/Caching/Interposed.cs;../Checkpoint.Tests/Seed.cs" />
    <ProjectReference Include="../src/Checkpoint.AkkaHosting/Checkpoint.AkkaHosting.csproj" />
    <ProjectReference Include="../src/Checkpoint.Testing/Checkpoint.Testing.csproj" />
    <ProjectReference Include="../tools/Checkpoint.Simulation/Checkpoint.Simulation.csproj" />
    <PackageReference Include="Microsoft.NET.Test.Sdk" />
    <PackageReference Include="xunit" />
    <PackageReference Include="xunit.runner.visualstudio" />
    <Using Include="Xunit" />
  </ItemGroup>
</Project>
SOURCE
  env DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 dotnet build "$tree/Seeded" -c Release -v quiet -nologo -p:RunAnalyzers=false "-clp:ErrorsOnly;NoSummary"
}

run_seeded_tests() { # NAME, a filter
  env CHECKPOINT_MUTANT="$1" DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 dotnet test "$tree/Seeded" -c Release --no-build --filter "Category!=Release${2:+&$2}" \
    >"$results/$1.seeded" 2>&1 || echo "seeded tests: $results/$1.seeded"
}

kind_of() { # NAME
  awk -v name="$1" '$1 == name { print $3 }' tools/Checkpoint.Trials/Mutants/mutants.txt
}

simulated() { # NAME
  local kind schedules=$schedules status=0
  kind=$(kind_of "$1")
  case $kind in
    seeded) run_seeded_tests "$1" 'FullyQualifiedName!~Mirror&FullyQualifiedName!~LeaseRule'; return ;;
    akka) run_seeded_tests "$1" 'FullyQualifiedName~LeaseRule'; return ;;
    mirror) run_seeded_tests "$1" 'FullyQualifiedName~Mirror&Category!=Long' | grep . || run_seeded_tests "$1" 'FullyQualifiedName~Mirror'; return ;;
    disks | journals | remotes | standbys | moves) schedules=$((schedules * 8)) ;;
  esac
  CHECKPOINT_MUTANT=$1 "$tree/tools/Checkpoint.Simulation/bin/Release/net11.0/Checkpoint.Simulation" \
    --schedules "$schedules" --seed 1 --kind "$kind" >"$results/$1.simulation" 2>&1 || status=$?
  # A simulation that refuses its arguments has found nothing.
  [ "$status" != 2 ] || usage_error "$1 has the unknown kind '$kind' in mutants.txt"
  [ "$status" = 0 ] || echo "simulation: $results/$1.simulation"
}

rm -rf "$tree" "$results"
mkdir -p "$tree" "$results"
git ls-files -z --cached --others --exclude-standard | tar --null --files-from=- --create --ignore-failed-read 2>/dev/null | tar --extract --directory "$tree"
git init -q "$tree"
git -C "$tree" add --all # Tests look for the files of their repository.
[ "$harness" = 1 ] && faults=tools/Checkpoint.Trials/Mutants/harness.txt below=$tree || faults=tools/Checkpoint.Trials/Mutants/mutants.txt below=$tree/Checkpoint.Actors
awk -v tree="$below" -f tools/Checkpoint.Trials/Mutants/plant.awk "$faults" >"$results.names"
cat >"$tree/src/Checkpoint.Protocol/Mutant.cs" <<'SOURCE'
#pragma warning disable CS1591
namespace Checkpoint.Protocol;

public static class Mutant
{
    public static string? Planted { get; set; } = System.Environment.GetEnvironmentVariable("CHECKPOINT_MUTANT");

    public static bool Is(string name) => name == Planted;
}
SOURCE
cat >"$tree/Checkpoint.Native/src/mutant.h" <<'SOURCE'
#pragma once
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

static inline bool mutant_is(const char *name)
{
    const char *planted = getenv("CHECKPOINT_MUTANT");
    return planted != NULL && strcmp(planted, name) == 0;
}
SOURCE
grep -l mutant_is "$tree"/Checkpoint.Native/src/*/*.c | xargs -r sed -i '1i #include "mutant.h"'
[ "$harness" = 0 ] || . tools/Checkpoint.Trials/Mutants/harness.sh
echo "building $(wc -l <"$results.names") faults ..."
build_player

for name in ${only//,/ }; do
  grep -qx -- "$name" "$results.names" || { echo "mutants.sh: no fault is called $name" >&2; exit 2; }
done
[ -z "$only" ] || tr , '\n' <<<"$only" >"$results.names"
mapfile -t names <"$results.names"
kinds=$(for name in "${names[@]}"; do kind_of "$name"; done)
if grep -qxE 'seeded|mirror|akka' <<<"$kinds"; then
  build_seeded_tests
  [ -z "$(run_seeded_tests none)" ] || { echo "mutants.sh: without any fault the seeded tests fail; see $results/none.seeded"; exit 1; }
fi
# "none" comes last, so it also shows that no fault has left anything behind in the process.
"$tree/Player/bin/Release/net11.0/Checkpoint.Tests" "$tree/Checkpoint.Tests/Transcripts/testdata" "$results" "${names[@]}" none
[ ! -s "$results/none" ] || { echo "mutants.sh: without any fault these fail:"; cat "$results/none"; exit 1; }

missed=0 idle=0
while read -r name; do
  found=$(paste -sd ' ' "$results/$name")
  if [ -z "$found" ] || [ "$simulate" = 1 ]; then found=$(simulated "$name"); fi
  [ -n "$found" ] || found=$(sed -n "/^$name /,/^$/s/^= /cannot be noticed: /p" tools/Checkpoint.Trials/Mutants/mutants.txt)
  [ -n "$found" ] || missed=$((missed + 1))
  printf '%-50s %s\n' "$name" "${found:-NOTHING}"
done <"$results.names"
while IFS=: read -r file line; do
  transcript=$(basename "$file" .txt) name=${line##* }
  [ -n "$only" ] || grep -qx "$transcript" "$results/${name%.}" || { echo "$transcript passes with the fault $name"; idle=$((idle + 1)); }
done < <(grep '^# Fails with the fault' Checkpoint.Tests/Transcripts/testdata/*.txt)
echo "$missed of $(wc -l <"$results.names") faults were found by nothing; $idle transcripts pass without their rule"
[ "$missed$idle" = 00 ]
