#!/usr/bin/env bash
# Makes the NuGet packages: Checkpoint.Client, for .NET programs, and the Checkpoint.Abstractions that it needs; Checkpoint.Testing, for their unit tests;
# Checkpoint.Caching, for ASP.NET Core; Checkpoint.MemoryPack, objects by that serializer; Checkpoint.AkkaHosting, for applications with an actor system;
# Checkpoint.Hosting, a host inside an application; Checkpoint.TestKit, a cluster inside a test;
# Checkpoint.AspireHosting, for .NET Aspire; Checkpoint.Tool, the command line and a host as a dotnet tool.
#   ./pack.sh [--install] [--output FOLDER] [--version V] [--runtime RID]... [--host FOLDER] [--repository URL] [--last-release FOLDER]
#   ./pack.sh --uninstall
#     --install             installs the tool for this user, and copies the packages to the NuGet source "checkpoint", which it registers.
#                           That source is $XDG_DATA_HOME/checkpoint/packages (~/.local/share by default), so the clone can be moved or deleted
#     --uninstall           removes the tool, that source and NuGet's cached copies of its packages. The data of "checkpoint serve" stays
#     --runtime RID         a processor for which the tool gets a host: linux-x64 or linux-arm64 (this machine's)
#     --host FOLDER         a host that is built already, for this machine
#     --output FOLDER       where they go (.build/packages)
#     --version V           instead of the one in Directory.Build.props. NuGet caches each version, so other contents need another one, except with --install
#     --repository URL      where the sources are, for the packages' pages
#     --last-release FOLDER with the packages of the last release: what applications of that one call and these no longer have ends the command, member by member.
#                           A break that is meant goes into the project's CompatibilitySuppressions.xml (-p:ApiCompatGenerateSuppressionFile=true writes it)
set -euo pipefail
start=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")"
. tools/build/sdk.bash

fail() { echo "pack.sh: $*" >&2; exit 2; }
output=.build/packages
last= install= uninstall= host=
arguments=$#
runtimes=()
properties=()
version=$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)
while [ $# -gt 0 ]; do
  case "$1" in
    -h|--help) sed -n '2,17s/^# \{0,1\}//p' pack.sh; exit 0 ;;
    --install) install=1; shift; continue ;;
    --uninstall) [ "$arguments" -eq 1 ] || fail "--uninstall takes no other option"; uninstall=1; shift; continue ;;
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
command -v dotnet >/dev/null || fail "the .NET 11 SDK is missing (dotnet is not on the PATH)"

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
# Analyzers are for ./test.sh --lint.
for_packages() {
  sdk "$@" -c Release --artifacts-path .build/pack -v quiet -nologo -nodeReuse:false \
    -p:_IsPacking=true -p:RunAnalyzers=false "${properties[@]}"
}

# Has each library compared with the newest of its packages in the last release, when it is packed. A new library has none.
compare_with_last_release() {
  local baselines=$PWD/.build/pack/last-release project name old
  rm -rf "$baselines"
  mkdir -p "$baselines"
  find .build/pack -name '*.ValidatePackage.semaphore' -delete # Otherwise a comparison with another release would count for this one.
  for project in $(grep -o '[^"]*\.csproj' packaging/libraries.slnf); do
    name=$(basename "$project" .csproj)
    old=$(find "$last" -maxdepth 1 -name "$name.[0-9]*.nupkg" | sort -V | tail -n 1)
    [ -n "$old" ] || continue
    echo "$name will be compared with ${old##*/}"
    cp "$old" "$baselines/$name.nupkg"
  done
  [ -n "$(ls "$baselines")" ] || fail "$last has none of our libraries, so nothing would be compared"
  properties+=("-p:LastRelease=$baselines")
}

# Prints the folder or URL of the NuGet source "checkpoint", if there is one.
registered_source() {
  DOTNET_CLI_UI_LANGUAGE=en dotnet nuget list source | sed -nE '/^ *[0-9]+\. +checkpoint \[/I { n; s/^ *//p; }'
}

# remove_cached FOLDER: NuGet never reads a source again for a version in its cache, so projects would keep an earlier build.
remove_cached() {
  local cache package name
  cache=$(DOTNET_CLI_UI_LANGUAGE=en dotnet nuget locals global-packages --list | sed -n 's/^.*global-packages: //p')
  for package in "$1"/Checkpoint.*.nupkg; do
    name=$(basename "$package" .nupkg)
    [[ ${name,,} =~ ^([a-z.]+)\.([0-9].*)$ ]] || continue
    rm -rf "${cache:?}/${BASH_REMATCH[1]}/${BASH_REMATCH[2]}"
  done
}

remove_tool() {
  ! dotnet tool list --global Checkpoint.Tool >/dev/null || dotnet tool uninstall --global Checkpoint.Tool
}

install_tool() {
  remove_tool # An update would keep an earlier build of the same version.
  dotnet tool install --global Checkpoint.Tool --version "$version" --source "$packed"
}

register_source() {
  mkdir -p "$installed"
  if [ -z "$registered" ]; then
    dotnet nuget add source "$installed" --name checkpoint
  else
    dotnet nuget enable source checkpoint >/dev/null
  fi
}

install_packages() {
  mkdir -p "$output"
  cp "$packed"/*.nupkg "$output"
  cp "$packed"/*.nupkg "$installed"
  remove_cached "$packed"
}

uninstall_all() {
  if [[ $registered == /* ]]; then
    dotnet nuget remove source checkpoint
    remove_cached "$registered"
  fi
  remove_tool
  remove_cached "$installed"
  rm -f "$installed"/Checkpoint.*.nupkg
  [ ! -d "$installed" ] || rmdir --ignore-fail-on-non-empty "$installed" "${installed%/*}"
}

if [ -n "$install$uninstall" ]; then
  [[ ${XDG_DATA_HOME:-} == /* ]] && data=$XDG_DATA_HOME || data=$HOME/.local/share
  installed=$(realpath -ms "$data/checkpoint/packages")
  registered=$(registered_source)
fi

if [ -n "$uninstall" ]; then
  uninstall_all
  echo "The tool and the packages are uninstalled. The data of 'checkpoint serve' is kept (~/.checkpoint by default)."
  exit 0
fi

[ -z "$last" ] || compare_with_last_release

output=$(realpath -m "$output")
packed=$output
if [ -n "$install" ]; then
  [ "${registered:-$installed}" = "$installed" ] ||
    fail "the NuGet source 'checkpoint' is $registered, not $installed. Give it another name, or run: dotnet nuget remove source checkpoint"
  step "registering the NuGet source 'checkpoint'" register_source
  # The output folder may also hold packages of other builds, which must not be installed.
  packed=$PWD/.build/pack/packages
  rm -rf "$packed"
fi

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
    step "building the host for $runtime" for_packages publish Checkpoint.Host "${other[@]}" -o "$hosts/$runtime"
  done
fi
# A package keeps no file modes, so its programs are started through dotnet. Hosts do not use LMDB.
rm -f "$hosts"/*/{checkpointd,liblmdb.so,*.xml}
step "packing the tool" for_packages pack src/Checkpoint.Cli -o "$packed" "-p:HostPrograms=$hosts" -p:UseAppHost=false

if [ -n "$install" ]; then
  step "installing the tool" install_tool
  tools=${DOTNET_CLI_HOME:-$HOME}/.dotnet/tools
  echo "[$SECONDS s] 'checkpoint serve' works now, in another terminal."
  [[ :$PATH: == *:$tools:* ]] || echo "First run this there: export PATH=\"\$PATH:$tools\""
fi

step "packing the libraries" for_packages pack packaging/libraries.slnf -o "$packed"

[ -z "$install" ] || step "copying the packages to $installed" install_packages
echo "[$SECONDS s] packages in $output:"
ls "$output"
