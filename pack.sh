#!/usr/bin/env bash
# Makes the NuGet packages: Checkpoint.Client, for .NET programs, and the Checkpoint.Abstractions that it needs; Checkpoint.Testing, for their unit tests;
# Checkpoint.Caching, for ASP.NET Core; Checkpoint.MemoryPack, objects by that serializer; Checkpoint.AkkaHosting, for applications with an actor system;
# Checkpoint.Hosting, a host inside an application; Checkpoint.Tool, the command line as a dotnet tool.
#   ./pack.sh [--output FOLDER] [--version V] [--repository URL] [--last-release FOLDER]
#     --output FOLDER       where they go (.build/packages)
#     --version V           instead of the one in Directory.Build.props. NuGet keeps what it has once seen of a version: other contents need another one
#     --repository URL      where the sources are, for the packages' pages
#     --last-release FOLDER with the packages of the last release: what applications of that one call and these no longer have ends the command, member by member.
#                           A break that is meant goes into the project's CompatibilitySuppressions.xml (-p:ApiCompatGenerateSuppressionFile=true writes it)
set -euo pipefail
start=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")"
# The SDK itself ends at once where libicu is missing, unless it is told to do without.
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

fail() { echo "pack.sh: $*" >&2; exit 2; }
output=.build/packages
last=
properties=()
while [ $# -gt 0 ]; do
  case "$1" in
    -h|--help) sed -n '2,11s/^# \{0,1\}//p' pack.sh; exit 0 ;;
    --output|--version|--repository|--last-release) [ $# -ge 2 ] && [ -n "$2" ] || fail "$1 needs a value" ;;
    *) fail "$1? (--output FOLDER, --version V, --repository URL, --last-release FOLDER)" ;;
  esac
  case "$1" in
    --output) output=$(realpath -m "$start/$2"); [[ $2 != /* ]] || output=$2 ;;
    --last-release) last=$(cd "$start" && realpath -e "$2") || fail "there is no folder $2" ;;
    --version) properties+=("-p:Version=$2") ;;
    --repository) properties+=("-p:RepositoryUrl=$2" "-p:PackageProjectUrl=$2") ;;
  esac
  shift 2
done
command -v dotnet >/dev/null || fail "the .NET 10 SDK is missing (dotnet is not on the PATH)"

# Its own artifacts path: a build of the solution meanwhile is not disturbed. The others contain what the last ones pack, so those build nothing.
pack() {
  echo "$1"
  dotnet pack "$@" -c Release --artifacts-path .build/pack -o "$output" -v quiet -nologo -nodeReuse:false "${properties[@]}" "${against[@]}"
}
# The newest of its packages in the folder of the last release. A package that is new has none, and a tool has no members that anybody calls.
compare() {
  against=()
  [ -n "$last" ] || return 0
  local old
  old=$(find "$last" -maxdepth 1 -name "$1.[0-9]*.nupkg" | sort -V | tail -n 1)
  [ -z "$old" ] || against=(-p:EnablePackageValidation=true "-p:PackageValidationBaselinePath=$old")
}
against=()
[ -z "$last" ] || find .build/pack -name '*.ValidatePackage.semaphore' -delete 2>/dev/null || true # Else what was compared with another release counts for this one.
pack src/Checkpoint.Cli
for own in Checkpoint.Caching Checkpoint.Testing Checkpoint.MemoryPack Checkpoint.AkkaHosting; do
  compare "$own"
  pack "src/$own"
done
for built in src/Checkpoint.Hosting Checkpoint.Client src/Checkpoint.Abstractions; do
  compare "${built#src/}"
  pack "$built" --no-build -p:BuildProjectReferences=false
done
echo "packages in $output:"
ls "$output"
