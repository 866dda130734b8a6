#!/usr/bin/env bash
# Installs into a temporary directory, builds a small program against each pkg-config name, and looks at what the programs ask the loader
# for. Prints one line a check; exit code 0 when all hold.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
failed=0
check() { # what command...
  local what=$1
  shift
  if "$@" >"$work/log" 2>&1; then
    echo "ok    $what"
  else
    echo "FAIL  $what"
    sed 's/^/      /' "$work/log"
    failed=1
  fi
}

./install.sh PREFIX=/usr DESTDIR="$root"

# flags PC-NAME: with DESTDIR in front of the directories.
flags() {
  PKG_CONFIG_LIBDIR=$root/usr/lib/pkgconfig PKG_CONFIG_SYSROOT_DIR=$root PKG_CONFIG_ALLOW_SYSTEM_CFLAGS=1 \
    PKG_CONFIG_ALLOW_SYSTEM_LIBS=1 pkg-config --cflags --libs "$1"
}

# program NAME INCLUDE DESCRIPTOR-BYTES
program() {
  cat >"$work/$1.c" <<END
#include <stdio.h>
#include <$2>
_Static_assert(sizeof(SaCkptCheckpointDescriptorT) == $3, "the family's own layout");
int main(void)
{
    /* Needs no host: the handle is none. */
    return saCkptDispatch(0, SA_DISPATCH_ONE) == SA_AIS_ERR_BAD_HANDLE ? 0 : 1;
}
END
}
soname() { readelf -d "$1" | sed -n 's/.*(SONAME).*\[\(.*\)\]/\1/p'; }
needs() { readelf -d "$1" | grep -q "(NEEDED).*\[$2\]"; }
runs() { LD_LIBRARY_PATH=$root/usr/lib "$1"; }
is_link() { [ "$(readlink "$root/usr/lib/$1")" = "$2" ]; }
equal() { [ "$1" = "$2" ] || { echo "$1 is not $2"; return 1; }; }

check "soname of libSaCkpt.so.1.0.2" equal "$(soname "$root/usr/lib/libSaCkpt.so.1.0.2")" libSaCkpt.so.1
check "soname of libSaCkpt.so.3.0.0" equal "$(soname "$root/usr/lib/libSaCkpt.so.3.0.0")" libSaCkpt.so.3
check "links" eval 'is_link libSaCkpt.so.1 libSaCkpt.so.1.0.2 && is_link libSaCkpt.so.3 libSaCkpt.so.3.0.0 \
  && is_link libSaCkpt.so libSaCkpt.so.1 && is_link openais/libSaCkpt.so ../libSaCkpt.so.3'

# CMake says of a directory that is not there that the package is faulty.
check "nothing is left to fill in for pkg-config and CMake" eval '! grep -r "@[A-Z]*@" "$root/usr/lib/pkgconfig" "$root/usr/lib/cmake"'

# name pkg-config-name include descriptor-bytes soname
while read -r name package include bytes library; do
  program "$name" "$include" "$bytes"
  # shellcheck disable=SC2046 # Flags are words.
  check "$package: <$include> compiles and links" \
    gcc -std=c11 -Wall -Wextra -Wpedantic -Werror "$work/$name.c" -o "$work/$name" $(flags "$package")
  check "$package: the program asks for $library" needs "$work/$name" "$library"
  check "$package: the program runs" runs "$work/$name"
done <<'END'
plain saCkpt saCkpt.h 64 libSaCkpt.so.1
opensaf opensaf-ckpt opensaf/cpsv_papi.h 64 libSaCkpt.so.1
openais libSaCkpt openais/saCkpt.h 56 libSaCkpt.so.3
openais_short libSaCkpt saCkpt.h 56 libSaCkpt.so.3
END

# pkg-config-name include soname expression
while read -r package include library holds; do
  printf '#include <%s>\nint main(void) { return !(%s); }\n' "$include" "$holds" >"$work/other.c"
  # shellcheck disable=SC2046 # Flags are words.
  check "$package: <$include> compiles and links" gcc -std=gnu89 -Wall -Wextra -Werror "$work/other.c" -o "$work/other" $(flags "$package")
  check "$package: the program asks for $library" needs "$work/other" "$library"
  check "$package: the program runs without a word" equal "$(runs "$work/other" 2>&1; echo $?)" 0
done <<'END'
libckpt saf/ais.h libckpt.so.0 saCkptFinalize(0) == SA_ERR_INVALID_PARAM
saClm saClm.h libSaClm.so.0 saClmFinalize(0) == SA_AIS_ERR_BAD_HANDLE
opensaf-clm saClm.h libSaClm.so.0 saClmInitialize_4(0, 0, 0) == SA_AIS_ERR_INVALID_PARAM
libSaClm openais/saClm.h libSaClm.so.3 saClmFinalize(0) == SA_AIS_ERR_BAD_HANDLE
END
for library in libSaCkpt.so.2 openais-0.70/libSaCkpt.so.1 libSaClm.so.2 libSaClm.so.1; do
  check "soname of $library" equal "$(soname "$root/usr/lib/$library")" "${library##*/}"
  check "$library has the version node of openais" grep -q 'OPENAIS_C[A-Z]*_B.01.01' "$root/usr/lib/$library"
done

# The libraries come from one directory; an openais program asks for the version node and gets no word about versions from the loader.
check "the openais program asks for its version node" \
  eval 'readelf -V "$work/openais" | grep -q "OPENAIS_CKPT_B.01.01"'
check "the loader says nothing of versions" eval '! LD_LIBRARY_PATH=$root/usr/lib "$work/openais" 2>&1 | grep .'
# C++ programs include the same headers.
check "<saCkpt.h> in C++" g++ -x c++ -Wall -Wextra -Wpedantic -Werror -fsyntax-only -I"$root/usr/include" - <<<'#include <saCkpt.h>'
check "<openais/saCkpt.h> in C++" g++ -x c++ -Wall -Wextra -Wpedantic -Werror -fsyntax-only -I"$root/usr/include" - <<<'#include <openais/saCkpt.h>'
check "each file is readable by everybody" eval '[ -z "$(find "$root" -type f ! -perm -444)" ] && [ -z "$(find "$root" -type d ! -perm -555)" ]'

# Beside a stand-in for OpenSAF, in both of its usual places. ldconfig builds the cache of that root, and the loader takes a name's first entry.
beside=$work/beside
./install.sh --beside-opensaf DESTDIR="$beside"
check "--beside-opensaf installs one library and its search path" equal "$(find "$beside" ! -type d -printf '%P\n' | LC_ALL=C sort | xargs)" \
  "etc/ld.so.conf.d/00-checkpoint-opensaf.conf usr/local/lib/checkpoint-opensaf/libSaCkpt.so.1 usr/local/lib/checkpoint-opensaf/libSaCkpt.so.1.0.2"
echo 'include /etc/ld.so.conf.d/*.conf' >"$beside/etc/ld.so.conf"
# Without chroot, which only root may use, ldconfig -r still reads the files below that root.
cached() { /sbin/ldconfig -r "$beside" && /sbin/ldconfig -p -C "$beside/etc/ld.so.cache" | awk -v name="$1" '$1 == name && !seen++ { print $NF }'; }
refuses() { ! ./install.sh PREFIX="$1" DESTDIR="$beside" 2>"$work/refusal" && grep -e --beside-opensaf "$work/refusal"; }
for prefix in /usr /usr/local; do
  install -D /dev/null "$beside$prefix/lib/opensaf/osafamfnd"
  echo "$prefix/lib" >"$beside/etc/ld.so.conf.d/libc.conf"
  for library in libSaCkpt.so.1 libSaClm.so.0; do
    gcc -shared -x c - -Wl,-soname,$library -o "$beside$prefix/lib/$library" <<<'const char needs[] = "libopensaf_core.so.0";'
  done
  check "OpenSAF in $prefix: programs get our libSaCkpt" equal "$(cached libSaCkpt.so.1)" /usr/local/lib/checkpoint-opensaf/libSaCkpt.so.1
  check "OpenSAF in $prefix: programs get its libSaClm" equal "$(cached libSaClm.so.0)" "$prefix/lib/libSaClm.so.0"
  check "OpenSAF in $prefix: a full installation does not overwrite it" refuses "$prefix"
done

# OpenSAF in another folder than ours, with Debian's search path. CC=false ends an installation that is not refused before it builds anything.
says() { # pattern argument...
  ! ./install.sh DESTDIR="$other" CC=false "${@:2}" 2>"$work/said" && grep "$1" "$work/said"
}
for folder in /usr/lib /usr/lib64 /usr/lib/x86_64-linux-gnu; do
  other=$work/other-${folder##*/}
  install -D "$beside/usr/lib/libSaClm.so.0" "$other$folder/libSaClm.so.0"
  install -D /dev/null "$other${folder%/x86*}/opensaf/osafamfnd"
  mkdir -p "$other/etc/ld.so.conf.d"
  echo /usr/local/lib >"$other/etc/ld.so.conf.d/libc.conf"
  echo /usr/lib/x86_64-linux-gnu >"$other/etc/ld.so.conf.d/x86_64-linux-gnu.conf"
  check "OpenSAF in $folder: a plain installation does not hide it" says "would hide OpenSAF's libSaClm in $other$folder,"
done
check "nor does one whose prefix ends in a slash" says "would hide" PREFIX=/usr/local/
check "a prefix that the loader does not search gets a warning" says "warning: programs still load OpenSAF's" PREFIX=/opt/checkpoint
exit "$failed"
