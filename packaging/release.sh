#!/usr/bin/env bash
# Makes a release of the current commit for this machine's processor. It publishes nothing. CONTRIBUTING.md lists what FOLDER gets.
# usage: packaging/release.sh FOLDER [--tag TAG] [--repository URL] [--last-release FOLDER]
#   --tag TAG              fails unless TAG is "v" and the version in Directory.Build.props
#   --repository URL       where the sources are, for the pages of the NuGet packages
#   --last-release FOLDER  has the NuGet packages of the last release. By default they are built from the history
# Needs the .NET 11 SDK, Node.js 26, helm, and what packaging/release/install-tools.sh installs.
# debootstrap and the smoke test run as root, through sudo if necessary.
# MIRROR and SECURITY_MIRROR name Debian mirrors. DEBFULLNAME and DEBEMAIL name the maintainer of the Debian packages.
set -euo pipefail
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

fail() {
  echo "release.sh: $*" >&2
  exit 2
}

step() { echo "== [$SECONDS s] $1"; }

output="" tag="" last=""
pack_options=()
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help)
      sed -n '2,9s/^# //p' "${BASH_SOURCE[0]}"
      exit 0
      ;;
    --tag | --repository | --last-release) [ -n "${2:-}" ] || fail "$1 needs a value" ;;&
    --tag) tag=$2 ;;
    --repository) pack_options+=(--repository "$2") ;;
    --last-release) last=$(realpath -e "$2") || fail "there is no folder $2" ;;
    -*) fail "unknown option $1 (--help lists the options)" ;;
    *)
      [ -z "$output" ] || fail "name only one folder"
      output=$(realpath -m "$1")
      shift
      continue
      ;;
  esac
  shift 2
done
[ -n "$output" ] || fail "name a folder for the release (--help lists the options)"
[ ! -e "$output" ] || fail "$output exists. Name a new folder, so that two releases cannot mix"

cd "$(dirname "${BASH_SOURCE[0]}")/.."
version=$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)
[[ -z $tag || $tag = "v$version" ]] || fail "the tag is $tag, but Directory.Build.props has the version $version"
changes=$(git status --porcelain)
[ -z "$changes" ] || fail "a release is made from a commit. Commit or remove these changes:"$'\n'"$changes"
commit=$(git rev-parse HEAD)

as_root=()
[ "$(id -u)" -eq 0 ] || as_root=(sudo)
for tool in dotnet helm python3 gcc make objdump dpkg-buildflags debootstrap ip unshare "${as_root[@]}"; do
  PATH=$PATH:/usr/sbin command -v "$tool" >/dev/null || fail "$tool is missing (--help lists what is needed)"
done

# The folder gets its name last, so a failed run leaves nothing that looks like a release.
mkdir -p "$(dirname "$output")"
work=$(mktemp -d "$output.unfinished.XXXXXX")
trap 'rm -rf --one-file-system "$work"' EXIT
release=$work/release
mkdir -p "$release/image"

# This is tried before the builds, which take minutes.
"${as_root[@]}" unshare --mount --net --ipc --pid --mount-proc --fork true || fail "the smoke test needs namespaces, so a container must be privileged"

step "running the tests that CI may have left out"
./test.sh --long --areas

step "packing the chart"
helm package packaging/helm/checkpoint --version "$version" --app-version "$version" --destination "$release/helm"

step "downloading the image's Debian system"
"${as_root[@]}" env MIRROR="${MIRROR:-}" SECURITY_MIRROR="${SECURITY_MIRROR:-}" packaging/container/root.sh "$release/image"

if [ -z "$last" ]; then
  step "building the last release"
  last=$work/last
  packaging/release/last-release.sh "$last"
fi

step "making the NuGet packages, and checking them against the last release"
./pack.sh --output "$release/nuget" --last-release "$last" "${pack_options[@]}"

step "making the Debian packages"
packaging/deb.sh "$release/debian"
cp packaging/container/Containerfile "$release"/debian/{checkpointd,checkpoint-tools}_*.deb "$release/image"

step "checking the third-party notices of each package"
packaging/release/check_notices.py "$release"/debian/*.deb "$release"/nuget/*.nupkg

step "installing and starting the packages"
"${as_root[@]}" packaging/release/smoke-test.sh "$release" "$version" "$(command -v dotnet)"

step "writing the SBOM, the third-party notices and the page on installing"
packaging/release/sbom.py "$version" "$release"
packaging/release/notices.sh .build/deb/programs/{host/checkpointd,tools/checkpoint}.deps.json >"$release/THIRD-PARTY-NOTICES.txt"
sed "s/@VERSION@/$version/g" packaging/release/INSTALL.md.in >"$release/INSTALL.md"

step "writing the checksums"
cp LICENSE CHANGELOG.md "$release"
echo "Checkpoint $version, commit $commit" >"$release/VERSION"
find "$release" -type f -printf '%P\0' | LC_ALL=C sort -z | env --chdir="$release" xargs -0 sha256sum >"$work/SHA256SUMS"
mv "$work/SHA256SUMS" "$release"
mv --no-target-directory "$release" "$output"
step "release $version is in $output"
