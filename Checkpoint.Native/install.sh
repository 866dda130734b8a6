#!/usr/bin/env bash
# Builds and installs the C libraries with their links, the headers, the pkg-config files and the CMake package. Needs a C compiler and GNU make.
# usage: [PREFIX=/usr/local] [DESTDIR=] [LIBDIR=PREFIX/lib] [INCLUDEDIR=PREFIX/include] [CC=gcc] [CPPFLAGS=] [CFLAGS=] [LDFLAGS=] install.sh
# The same names may be given as arguments: install.sh PREFIX=/usr DESTDIR=/tmp/package CFLAGS="-O3 -march=native".
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

for argument in "$@"; do
  case $argument in
    PREFIX=*|DESTDIR=*|LIBDIR=*|INCLUDEDIR=*) declare "$argument" ;;
    CC=*|CPPFLAGS=*|CFLAGS=*|LDFLAGS=*) export "${argument?}" ;;
    -h|--help) sed -n '2,4s/^# \{0,1\}//p' install.sh; exit 0 ;;
    *) echo "install.sh: $argument? (PREFIX=, DESTDIR=, LIBDIR=, INCLUDEDIR=, CC=, CPPFLAGS=, CFLAGS=, LDFLAGS=)" >&2; exit 2 ;;
  esac
done
prefix=${PREFIX:-/usr/local}
libdir=${LIBDIR:-$prefix/lib}
includedir=${INCLUDEDIR:-$prefix/include}
destination=${DESTDIR:-}
for path in "$prefix" "$libdir" "$includedir"; do
  [[ $path == /* ]] || { echo "install.sh: $path is not absolute" >&2; exit 2; }
done

built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT
./build.sh library "$built"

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

# Programs find the libraries by name only once the loader's cache knows them; a package does that itself.
if [ -z "$destination" ] && [ "$(id -u)" -eq 0 ] && command -v ldconfig >/dev/null; then
  ldconfig
fi
echo "installed in $destination$prefix (libraries in $destination$libdir)"
