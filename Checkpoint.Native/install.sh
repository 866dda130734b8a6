#!/usr/bin/env bash
# Builds and installs the C libraries with their links, the headers, the pkg-config files and the CMake package. Needs a C compiler and GNU make.
# usage: [PREFIX=/usr/local] [DESTDIR=] [LIBDIR=PREFIX/lib] [INCLUDEDIR=PREFIX/include] [CC=gcc] [CPPFLAGS=] [CFLAGS=] [LDFLAGS=] install.sh
# The same names may be given as arguments: install.sh PREFIX=/usr DESTDIR=/tmp/package CFLAGS="-O3 -march=native".
# With --beside-opensaf it installs only libSaCkpt.so.1, in LIBDIR/checkpoint-opensaf, and puts that folder first in /etc/ld.so.conf.d.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

beside_opensaf=""
for argument in "$@"; do
  case $argument in
    --beside-opensaf) beside_opensaf=1 ;;
    PREFIX=*|DESTDIR=*|LIBDIR=*|INCLUDEDIR=*) declare "$argument" ;;
    CC=*|CPPFLAGS=*|CFLAGS=*|LDFLAGS=*) export "${argument?}" ;;
    -h|--help) sed -n '2,5s/^# \{0,1\}//p' install.sh; exit 0 ;;
    *) echo "install.sh: $argument? (--beside-opensaf, PREFIX=, DESTDIR=, LIBDIR=, INCLUDEDIR=, CC=, CPPFLAGS=, CFLAGS=, LDFLAGS=)" >&2; exit 2 ;;
  esac
done
prefix=${PREFIX:-/usr/local}
libdir=${LIBDIR:-$prefix/lib}
includedir=${INCLUDEDIR:-$prefix/include}
destination=${DESTDIR:-}
for path in "$prefix" "$libdir" "$includedir"; do
  [[ $path == /* ]] || { echo "install.sh: $path is not absolute" >&2; exit 2; }
done

# The loader's folders in its order. ldconfig would not list one that this installation has yet to create.
searched_folders() {
  grep -hso '^/[^[:space:]#]*' "$destination"/etc/ld.so.conf.d/*.conf "$destination/etc/ld.so.conf" || true
  printf '%s\n' /lib64 /usr/lib64 /lib /usr/lib
}

# With a multiarch folder for the libraries, the daemons may be one level higher.
has_opensaf() {
  grep -qsF libopensaf_core "$1/libSaClm.so.0" && [[ -e $1/opensaf/osafamfnd || -e $1/../opensaf/osafamfnd ]]
}

refuse() {
  echo "install.sh: this would $1 OpenSAF's libSaClm in $2, and its daemons would not start. Use --beside-opensaf, or uninstall OpenSAF first." >&2
  exit 2
}

protect_opensaf() {
  local folder ours_is_first=""
  if has_opensaf "$destination$libdir"; then
    refuse overwrite "$destination$libdir"
  fi
  while read -r folder; do
    if [ "$(realpath -m "$destination$folder")" = "$(realpath -m "$destination$libdir")" ]; then
      ours_is_first=1
    elif has_opensaf "$destination$folder"; then
      [ -z "$ours_is_first" ] || refuse hide "$destination$folder"
      echo "install.sh: warning: programs still load OpenSAF's libraries from $destination$folder. Keep $libdir out of the LD_LIBRARY_PATH of its daemons, or use --beside-opensaf." >&2
      return
    fi
  done <<<"$(searched_folders)"
}

[ -n "$beside_opensaf" ] || protect_opensaf

# Programs find the libraries by name only once the loader's cache knows them; a package does that itself.
update_cache() {
  if [ -z "$destination" ] && [ "$(id -u)" -eq 0 ] && command -v ldconfig >/dev/null; then
    ldconfig
  fi
}

built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT
./build.sh library "$built"

if [ -n "$beside_opensaf" ]; then
  folder=$libdir/checkpoint-opensaf
  file=$(readlink "$built/libSaCkpt.so.1")
  install -D -m 755 "$built/$file" "$destination$folder/$file"
  ln -sfn "$file" "$destination$folder/libSaCkpt.so.1"
  echo "installed in $destination$folder"
  if [ -z "$destination" ] && [ "$(id -u)" -ne 0 ]; then
    echo "Only root can change the loader's search path, so start programs with LD_PRELOAD=$folder/libSaCkpt.so.1"
    exit 0
  fi
  # ldconfig reads these files in the order of their names, and the first folder that has a library wins.
  echo "$folder" >"$built/search.conf"
  install -D -m 644 "$built/search.conf" "$destination/etc/ld.so.conf.d/00-checkpoint-opensaf.conf"
  update_cache
  exit 0
fi

find "$built" -name 'lib*.so*' -printf '%P\n' | while read -r file; do
  install -d "$(dirname "$destination$libdir/$file")"
  if [ -L "$built/$file" ]; then
    ln -sfn "$(readlink "$built/$file")" "$destination$libdir/$file"
  else
    install -m 755 "$built/$file" "$destination$libdir/$file"
  fi
done
for header in include/*.h include/*/*.h; do
  install -D -m 644 "$header" "$destination$includedir/${header#include/}"
done
install -d "$destination$libdir/pkgconfig" "$destination$libdir/cmake/SaCkpt"

version=$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' ../Directory.Build.props)
for template in pkgconfig/*.pc.in cmake/*.cmake.in; do
  name=$(basename "$template" .in)
  case $template in
    pkgconfig/*) made=$destination$libdir/pkgconfig/$name ;;
    *) made=$destination$libdir/cmake/SaCkpt/$name ;;
  esac
  sed "s|@PREFIX@|$prefix|g; s|@LIBDIR@|$libdir|g; s|@INCLUDEDIR@|$includedir|g; s|@VERSION@|$version|g" "$template" >"$made"
  chmod 644 "$made"
done

update_cache
echo "installed in $destination$prefix (libraries in $destination$libdir)"
