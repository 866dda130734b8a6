#!/usr/bin/env bash
# Makes the NuGet packages: Checkpoint.Client, for .NET programs, and the Checkpoint.Abstractions that it needs; Checkpoint.Testing, for their unit tests;
# Checkpoint.Caching, for ASP.NET Core; Checkpoint.MemoryPack, objects by that serializer; Checkpoint.AkkaHosting, for applications with an actor system;
# Checkpoint.Hosting, a host inside an application; Checkpoint.Tool, the command line and a host as a dotnet tool.
#   ./pack.sh [--install] [--output FOLDER] [--version V] [--runtime RID]... [--host FOLDER] [--repository URL] [--last-release FOLDER]
#     --install             installs the tool for this user as soon as it is packed, and registers the packages' folder as the NuGet source "checkpoint"
#     --runtime RID         a processor for which the tool gets a host: linux-x64 or linux-arm64 (this machine's)
#     --host FOLDER         a host that is built already, for this machine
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
last= install= host=
runtimes=()
properties=()
version=$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)
while [ $# -gt 0 ]; do
  case "$1" in
    -h|--help) sed -n '2,13s/^# \{0,1\}//p' pack.sh; exit 0 ;;
    --install) install=1; shift; continue ;;
    --output|--version|--runtime|--host|--repository|--last-release) [ $# -ge 2 ] && [ -n "$2" ] || fail "$1 needs a value" ;;
    *) fail "$1? (--help lists the options)" ;;
  esac
  case "$1" in
    --output) output=$(realpath -m "$start/$2"); [[ $2 != /* ]] || output=$2 ;;
    --last-release) last=$(cd "$start" && realpath -e "$2") || fail "there is no folder $2" ;;
    --runtime) runtimes+=("$2") ;;
    --host) host=$(cd "$start" && realpath -e "$2") || fail "there is no folder $2" ;;
    --version) version=$2; properties+=("-p:Version=$2") ;;
    --repository) properties+=("-p:RepositoryUrl=$2" "-p:PackageProjectUrl=$2") ;;
  esac
  shift 2
done
command -v dotnet >/dev/null || fail "the .NET 10 SDK is missing (dotnet is not on the PATH)"

# step TITLE COMMAND...: a build is silent for a long time, so this says every 15 s that it still runs.
step() {
  local title=$1 line status
  shift
  echo "[$SECONDS s] $title"
  "$@" 2>&1 | while :; do
    IFS= read -r -t 15 line && status=0 || status=$?
    if [ "$status" -gt 128 ]; then
      echo "${line:+$line }[$SECONDS s] still $title"
    elif [ "$status" -eq 0 ] || [ -n "$line" ]; then
      echo "$line"
    else
      break
    fi
  done
}

# All calls have the same properties, so each project is compiled once. Their own artifacts path leaves a build of the solution undisturbed.
# Analyzers are for ./test.sh. The variables shorten the compiler's own just-in-time compilation.
sdk() {
  DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 dotnet "$@" -c Release --artifacts-path .build/pack -v quiet -nologo -nodeReuse:false \
    -p:_IsPacking=true -p:RunAnalyzers=false "${properties[@]}"
}

install_tool() {
  # An update would keep an earlier build of the same version.
  ! dotnet tool list --global Checkpoint.Tool >/dev/null || dotnet tool uninstall --global Checkpoint.Tool
  dotnet tool install --global Checkpoint.Tool --version "$version" --source "$output"
}

register_source() {
  if dotnet nuget list source | grep -E '^ *[0-9]+\. +checkpoint \[' >/dev/null; then
    dotnet nuget update source checkpoint --source "$output"
  else
    dotnet nuget add source "$output" --name checkpoint
  fi
}

output=$(realpath -m "$output")
hosts=$PWD/.build/pack/hosts
rm -rf "$hosts" .build/pack/publish/Checkpoint.Cli
mkdir -p "$hosts"
own_runtime=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
[ ${#runtimes[@]} -gt 0 ] || runtimes=("$own_runtime")
if [ -n "$host" ]; then
  cp -rL "$host" "$hosts/${runtimes[0]}"
else
  for runtime in "${runtimes[@]}"; do
    # With --runtime the host has another output folder than the one that Checkpoint.Hosting takes it from.
    [ "$runtime" = "$own_runtime" ] && other=() || other=(--runtime "$runtime")
    step "building the host for $runtime" sdk publish Checkpoint.Host "${other[@]}" -o "$hosts/$runtime"
  done
fi
# A package keeps no file modes, so its programs are started through dotnet. Hosts do not use LMDB.
rm -f "$hosts"/*/{checkpointd,liblmdb.so,*.xml}
step "packing the tool" sdk pack src/Checkpoint.Cli -o "$output" "-p:HostPrograms=$hosts" -p:UseAppHost=false

if [ -n "$install" ]; then
  step "installing the tool" install_tool
  tools=${DOTNET_CLI_HOME:-$HOME}/.dotnet/tools
  echo "[$SECONDS s] 'checkpoint serve' works now, in another terminal."
  [[ :$PATH: == *:$tools:* ]] || echo "First run this there: export PATH=\"\$PATH:$tools\""
fi

step "packing the libraries" sdk pack packaging/libraries.slnf -o "$output"

# Each against the newest of its packages in the folder of the last release. A package that is new has none.
if [ -n "$last" ]; then
  find .build/pack -name '*.ValidatePackage.semaphore' -delete # Else what was compared with another release counts for this one.
  for project in $(grep -o '[^"]*\.csproj' packaging/libraries.slnf); do
    name=$(basename "$project" .csproj)
    old=$(find "$last" -maxdepth 1 -name "$name.[0-9]*.nupkg" | sort -V | tail -n 1)
    [ -z "$old" ] || step "comparing $name with ${old##*/}" \
      sdk pack "$project" -o "$output" -p:EnablePackageValidation=true "-p:PackageValidationBaselinePath=$old"
  done
fi

[ -z "$install" ] || step "registering the NuGet source 'checkpoint'" register_source
echo "[$SECONDS s] packages in $output:"
ls "$output"
