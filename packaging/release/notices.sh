#!/usr/bin/env bash
# Prints the third-party notices of .NET programs, from the packages in NuGet's cache. It fails for a package whose licence it cannot give.
# It is a shell script, because pack.sh must work with nothing but the .NET SDK.
# usage: packaging/release/notices.sh PROGRAM.deps.json...
set -euo pipefail
shopt -s nullglob nocaseglob extglob
export LC_ALL=C
here=$(dirname "${BASH_SOURCE[0]}")
texts=()
declare -A file_of=() users_of=()

fail() {
  echo "notices.sh: $*" >&2
  exit 2
}

# FILE...: prints the name and version of each package, and of the runtime if the program contains it.
packages_of() {
  awk -F '"' '/^    "/ { key = $2 } $2 == "type" && $4 ~ /^(package|runtimepack)$/ { print key }' "$@" | sed 's/^runtimepack\.//; s:/: :' | sort -u
}

# NUSPEC START-TAG: prints the text of that element, if there is one.
element() { sed -n "s:.*<$2>\([^<]*\)<.*:\1:p" "$1" | sed 's/&lt;/</g; s/&gt;/>/g; s/&amp;/\&/g'; }

# TITLE FILE: many packages have the same text, which is printed once.
add_text() {
  local sum
  sum=$(sha256sum <"$2")
  sum=${sum%% *}
  [ -n "${file_of[$sum]-}" ] || texts+=("$sum")
  file_of[$sum]=$2
  users_of[$sum]+="For $1"$'\n'
}

# TITLE SPDX-ID
add_standard_text() {
  case $2 in
    MIT-0) ;; # This licence asks for no notice.
    Apache-2.0) add_text "$1" "$here/../../LICENSE" ;;
    *)
      [ -f "$here/licences/$2.txt" ] || fail "$1 has the licence $2. If we may use it, add its text to packaging/release/licences"
      add_text "$1" "$here/licences/$2.txt"
      ;;
  esac
}

# NAME VERSION
print_package() {
  local title="$1 $2" folder=$cache/${1,,}/${2,,} owner licence file
  local nuspec=$folder/${1,,}.nuspec own_texts=("$folder"/*@(licen[cs]e|copying)*)
  [ -f "$nuspec" ] || fail "$title is not in $cache. Restore the program's project first"
  owner=$(element "$nuspec" copyright)
  [ -n "$owner" ] || owner="Copyright (c) $(element "$nuspec" authors)"
  licence=$(element "$nuspec" 'license type="expression"')
  if [ ${#own_texts[@]} -gt 0 ]; then
    licence=${licence:-see below}
  elif [ -n "$licence" ]; then
    add_standard_text "$title" "$licence"
  else
    licence=$(element "$nuspec" licenseUrl)
    [[ -n $licence && $licence != */deprecateLicenseUrl ]] || fail "found no licence of $title"
  fi
  for file in "${own_texts[@]}" "$folder"/*notice*; do
    add_text "$title" "$file"
  done
  printf '\n%s\n  %s\n  Licence: %s\n' "$title" "$owner" "$licence"

  # These packages do not mention the native code in them.
  case $1 in
    KeraLua)
      echo "  It contains Lua, Copyright (C) 1994-2026 Lua.org, PUC-Rio. Licence: MIT"
      add_standard_text Lua MIT
      ;;
    SQLitePCLRaw.lib.e_sqlite3) echo "  It contains SQLite, which is in the public domain." ;;
  esac
}

[[ $# -gt 0 && $1 != -* ]] || fail "usage: packaging/release/notices.sh PROGRAM.deps.json..."
cache=${NUGET_PACKAGES:-$(DOTNET_CLI_UI_LANGUAGE=en dotnet nuget locals global-packages --list | sed -n 's/^.*global-packages: //p')}
packages=$(packages_of "$@")

echo "Checkpoint's programs are built with these third-party packages. The texts of their licences and notices follow the list."
while read -r name version; do
  [ -z "$name" ] || print_package "$name" "$version"
done <<<"$packages"

rule=$(printf '=%.0s' {1..80})
for text in "${texts[@]}"; do
  printf '\n\n%s\n%s%s\n' "$rule" "${users_of[$text]}" "$rule"
  sed '1s/^\xEF\xBB\xBF//; s/\r$//' "${file_of[$text]}"
done
