#!/usr/bin/env bash
# Makes the Debian packages of this checkout for the processor of this machine: checkpointd (the host), checkpoint-tools (the command line), libsackpt and
# libsackpt-dev (for C programs), and checkpoint-opensaf (only libSaCkpt, beside OpenSAF). Programs bring their .NET along.
# usage: packaging/deb.sh OUTDIR [--version V] [--programs FOLDER] [--no-libraries]
#   --version V         instead of the one in Directory.Build.props
#   --programs FOLDER   takes FOLDER/host and FOLDER/tools, what `dotnet publish` made of Checkpoint.Host and Checkpoint.Cli, and publishes nothing
#   --no-libraries      makes only checkpointd and checkpoint-tools
# Other versions of these packages in OUTDIR are moved to OUTDIR/other-versions.
# Needs the .NET 11 SDK, gcc, make and dpkg-dev. DEBFULLNAME and DEBEMAIL name who makes them.
set -euo pipefail
start=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# The SDK itself ends at once where libicu is missing, unless it is told to do without.
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

fail() { echo "deb.sh: $*" >&2; exit 2; }
output="" programs="" no_libraries="" version=$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) sed -n '2,9s/^# \{0,1\}//p' packaging/deb.sh; exit 0 ;;
    --version) version=${2:?--version needs a value} && shift ;;
    --programs) programs=$(cd "$start" && realpath "${2:?--programs needs a value}") && shift ;;
    --no-libraries) no_libraries=1 ;;
    -*) fail "$1? (--version V, --programs FOLDER, --no-libraries)" ;;
    *) [ -z "$output" ] || fail "one folder"; output=$(cd "$start" && realpath -m "$1") ;;
  esac
  shift
done
[ -n "$output" ] || fail "where to? packaging/deb.sh OUTDIR"
for tool in dpkg-deb:dpkg dpkg-buildflags:dpkg-dev gcc:gcc make:make objdump:binutils; do
  command -v "${tool%%:*}" >/dev/null || fail "${tool%%:*} is missing: apt-get install ${tool##*:}"
done

version=${version/-/\~} # 1.0.0~beta comes before 1.0.0.
architecture=$(dpkg --print-architecture)
case $architecture in
  amd64) runtime=linux-x64 ;;
  arm64) runtime=linux-arm64 ;;
  *) fail ".NET is not made for $architecture here" ;;
esac
maintainer="${DEBFULLNAME:-The Checkpoint authors} <${DEBEMAIL:-checkpoint@example.org}>"
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH

publish() { # project folder
  dotnet publish "$1" -c Release --runtime "$runtime" --self-contained true --artifacts-path .build/deb -o "$2" \
    -p:RunAnalyzers=false -p:PublishReadyToRun=true -p:DebugType=embedded -p:PathMap="$PWD=/_" -v quiet -nologo -nodeReuse:false
}
if [ -z "$programs" ]; then
  programs=$PWD/.build/deb/programs
  rm -rf "$programs"
  publish Checkpoint.Host "$programs/host"
  publish src/Checkpoint.Cli "$programs/tools"
fi

tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
put() { install -D -m "${3:-644}" "$1" "$tree/$2"; } # file path-in-the-package [mode]

# The installed manual is one folder. Links are adapted to it, and one to a file that is not installed becomes that file's path.
put_page() { # file [installed-name]
  local page=usr/share/doc/checkpointd/${2:-${1##*/}}
  put "$1" "$page"
  sed -E -i \
    -e '/^!\[/d' \
    -e 's#\]\(LICENSE\)#](copyright)#' \
    -e 's#\]\((\.\./|docs/)+#](#g' \
    -e 's#\]\(packaging/helm/checkpoint/README\.md#](KUBERNETES.md#g' \
    -e 's#\]\(hocon/(checkpoint\.reference\.conf)#](\1#g' \
    -e 's#\]\((hocon|packaging)/(node-production\.conf|relay\.conf|mirror\.conf)#](examples/\2#g' \
    -e 's@\[([^]]+)\]\((CONTRIBUTING\.md|(Checkpoint\.[A-Za-z]+|packaging|samples|src)/[^)#]+)[^)]*\)@\1 (\2 in the sources)@g' \
    "$tree/$page"
}

# What a program's folder has, with the modes that a package wants, and without tracing by LTTng, whose library few machines have.
put_program() { # folder path-in-the-package name
  mkdir -p "$tree/$2"
  cp -rL "$1/." "$tree/$2"
  rm -f "$tree/$2/libcoreclrtraceptprovider.so"
  rm -f "$tree/$2/liblmdb.so" # Akka brings it for a store that hosts do not use, and it needs a newer glibc than Debian 12 has.
  [ ! -f "$tree/$2/libe_sqlite3.so" ] || strip --strip-unneeded "$tree/$2/libe_sqlite3.so" "$tree/$2/liblua54.so"
  find "$tree/$2" -type f -exec chmod 644 {} +
  chmod 755 "$tree/$2/$3"
  [ ! -f "$tree/$2/createdump" ] || chmod 755 "$tree/$2/createdump"
}

put_notices() { # package, the .deps.json of each of its programs
  packaging/release/notices.sh "${@:2}" | put /dev/stdin "usr/share/doc/$1/THIRD-PARTY"
}

# The newest glibc whose functions the package's programs call.
glibc() { find "$tree" -type f \( -name '*.so*' -o -perm -100 \) -exec objdump -T {} + 2>/dev/null | grep -o 'GLIBC_2[0-9.]*' | sort -uV | tail -1 | cut -d_ -f2; }

build() { # package; what is in $tree
  local package=$1 about=packaging/debian/$1 documents=$tree/usr/share/doc/$1 file conffiles
  put packaging/debian/copyright "usr/share/doc/$package/copyright"
  printf 'checkpoint (%s) unstable; urgency=medium\n\n  * The changes are in CHANGELOG.md, of the package checkpointd.\n\n -- %s  %s\n' \
    "$version" "$maintainer" "$(date -R -u -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$documents/changelog.gz"
  [ ! -f "$about/lintian-overrides" ] || put "$about/lintian-overrides" "usr/share/lintian/overrides/$package"
  mkdir "$tree/DEBIAN"
  {
    printf 'Package: %s\nSource: checkpoint\nVersion: %s\nArchitecture: %s\nMaintainer: %s\nInstalled-Size: %s\nPriority: optional\n' \
      "$package" "$version" "$architecture" "$maintainer" "$(du -sk --apparent-size "$tree" | cut -f1)"
    sed "s/@VERSION@/$version/; s/@GLIBC@/$(glibc)/" "$about/control"
  } >"$tree/DEBIAN/control"
  # If both an operator and a release change a conffile, dpkg stops to ask, with the host down. So the only conffile is the loader's path,
  # which never changes. For any other file of /etc, ship a template and let postinst copy it.
  conffiles=$(find "$tree" -path "$tree/etc/*" -type f -printf '/%P\n')
  [ -z "$conffiles" ] || install -m 644 /dev/stdin "$tree/DEBIAN/conffiles" <<<"$conffiles"
  for file in shlibs triggers; do
    [ ! -f "$about/$file" ] || install -m 644 "$about/$file" "$tree/DEBIAN"
  done
  for file in postinst prerm postrm; do
    [ ! -f "$about/$file" ] || install -m 755 "$about/$file" "$tree/DEBIAN"
  done
  (cd "$tree" && find . -type f ! -path './DEBIAN/*' -printf '%P\0' | sort -z | xargs -0 md5sum) >"$tree.sums"
  install -m 644 "$tree.sums" "$tree/DEBIAN/md5sums"
  rm "$tree.sums"
  find "$tree" -type d -exec chmod 755 {} +
  dpkg-deb --root-owner-group --build "$tree" "$output/${package}_${version}_$architecture.deb"
  move_other_versions "$package"
  rm -rf "$tree"
  mkdir "$tree"
}

# The manual installs NAME_*.deb, and dpkg keeps the last of these files. As text, 0.9 sorts after 0.10.
move_other_versions() { # package
  local file
  for file in "$output/$1"_*.deb; do
    [[ ${file##*/} != "$1_${version}_"* ]] || continue
    mkdir -p "$output/other-versions"
    mv "$file" "$output/other-versions"
    echo "deb.sh: moved ${file##*/} to $output/other-versions"
  done
}

flags() { DEB_BUILD_MAINT_OPTIONS=hardening=+all dpkg-buildflags --get "$1"; }

mkdir -p "$output"
put_program "$programs/host" usr/lib/checkpoint checkpointd
put_notices checkpointd "$programs/host/checkpointd.deps.json"
put packaging/checkpointd.service usr/lib/systemd/system/checkpointd.service
put packaging/checkpoint-mirror.service usr/lib/systemd/system/checkpoint-mirror.service
put packaging/node.conf usr/share/checkpointd/node.conf
mkdir -p "$tree/etc/checkpoint"
put packaging/container/start.sh usr/lib/checkpoint/start-container 755
put packaging/haproxy.cfg usr/share/doc/checkpointd/examples/haproxy.cfg
put packaging/pacemaker/host usr/lib/ocf/resource.d/checkpoint/host 755
put hocon/checkpoint.reference.conf usr/share/doc/checkpointd/checkpoint.reference.conf
for file in hocon/node-production.conf packaging/{relay,mirror}.conf packaging/container/laptop.conf packaging/etcd.env packaging/prometheus-alerts.yml packaging/grafana-dashboard.json; do
  put "$file" "usr/share/doc/checkpointd/examples/${file##*/}"
done
for file in README.md CHANGELOG.md SECURITY.md docs/*.md; do
  put_page "$file"
done
put_page packaging/helm/checkpoint/README.md KUBERNETES.md
build checkpointd

put_program "$programs/tools" usr/lib/checkpoint-tools checkpoint
chmod 755 "$tree/usr/lib/checkpoint-tools/WordCount"
# "serve" and "demo" have a host of their own, since the package checkpointd would start one for the whole machine. Equal files are stored once.
put_program "$programs/host" "usr/lib/checkpoint-tools/host/$runtime" checkpointd
for file in "$tree/usr/lib/checkpoint-tools/host/$runtime"/*; do
  ! cmp -s "$file" "$tree/usr/lib/checkpoint-tools/${file##*/}" || ln -f "$tree/usr/lib/checkpoint-tools/${file##*/}" "$file"
done
put_notices checkpoint-tools "$programs/tools/checkpoint.deps.json" "$programs/host/checkpointd.deps.json"
mkdir -p "$tree"/usr/{bin,share/man/man1,share/bash-completion/completions,share/zsh/vendor-completions,share/fish/vendor_completions.d}
read -ra compile <<<"$(flags CPPFLAGS) $(flags CFLAGS) $(flags LDFLAGS)"
gcc "${compile[@]}" -s packaging/launcher.c -o "$tree/usr/bin/checkpoint"
chmod 755 "$tree/usr/bin/checkpoint"
put packaging/pacemaker/active usr/lib/ocf/resource.d/checkpoint/active 755
put packaging/pacemaker/logrotate usr/share/checkpoint-tools/logrotate
mkdir -p "$tree/etc/logrotate.d"
command=$programs/tools/checkpoint
# Outside the checkout, so that the page omits what needs one.
env --chdir=/ --unset=CHECKPOINT_HOME "$command" manual | gzip -9n >"$tree/usr/share/man/man1/checkpoint.1.gz"
"$command" completion bash >"$tree/usr/share/bash-completion/completions/checkpoint"
"$command" completion zsh >"$tree/usr/share/zsh/vendor-completions/_checkpoint"
"$command" completion fish >"$tree/usr/share/fish/vendor_completions.d/checkpoint.fish"
build checkpoint-tools
[ -z "$no_libraries" ] || exit 0

triplet=$(dpkg-architecture -qDEB_HOST_MULTIARCH)
libraries=/usr/lib/$triplet
install_libraries() {
  CFLAGS=$(flags CFLAGS) CPPFLAGS=$(flags CPPFLAGS) LDFLAGS=$(flags LDFLAGS) Checkpoint.Native/install.sh PREFIX=/usr LIBDIR="$libraries" "$@" >/dev/null
}
strip_libraries() { find "$tree$libraries" -type f -exec strip --strip-unneeded {} + -exec chmod 644 {} +; }

install_libraries --beside-opensaf DESTDIR="$tree"
strip_libraries
# Each architecture has its own folder, and an installation from source keeps the plain name.
mv "$tree"/etc/ld.so.conf.d/00-checkpoint-opensaf{,-"$triplet"}.conf
mkdir -p "$tree/usr/share/doc/checkpoint-opensaf/examples"
cp -r samples/c/ais.[ch] samples/c/amf "$tree/usr/share/doc/checkpoint-opensaf/examples"
build checkpoint-opensaf

install_libraries DESTDIR="$tree/all"
mkdir -p "$tree$libraries"
mv "$tree/all$libraries"/{lib*.so.*,openais-0.70} "$tree$libraries"
strip_libraries
mv "$tree/all" "$tree.development"
build libsackpt

mv "$tree.development"/* "$tree"
rmdir "$tree.development"
documents=usr/share/doc/libsackpt-dev
mkdir -p "$tree/$documents/examples"
cp -r samples/c/. "$tree/$documents/examples"
rm "$tree/$documents/examples/build.sh" # For a checkout.
build libsackpt-dev
