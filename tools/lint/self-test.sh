#!/usr/bin/env bash
# Checks the linters themselves in a scratch repository. For each language a clean new file must pass, a planted fault must fail in a new file,
# and the same fault must pass in an old file. Installs the linters that it needs.
#   tools/lint/self-test.sh [EXTENSION...]   all languages, or only those with these extensions (cs, c, sh ...); "columns" is the width
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1

wanted=" $* "
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cp -r --parents tools/lint tools/build/sdk.bash .editorconfig .gitignore global.json Directory.*.props BannedSymbols.txt "$scratch"
cd "$scratch"
git init -q .
commit() { git add -A && git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -q -m "$1"; }
mkdir sample legacy
long=$(printf '%0141d' 0)
echo "old $long" >legacy/old.conf
commit base
git rev-parse HEAD >tools/lint/config/columns-base.txt
checks=0 failed=0

# expect TITLE PATH EXIT-CODE TEXT...: lints PATH and looks for each TEXT in the output.
expect() {
  local output text code=0
  output=$(tools/lint/run.sh --changed "$2" 2>&1) || code=$?
  checks=$((checks + 1))
  for text in "${@:4}"; do
    if [[ $code -eq $3 && $output == *"$text"* ]]; then
      echo "ok: $1: $(grep -m 1 -F -- "$text" <<<"$output")"
    else
      printf 'FAILED: %s: expected exit code %d and "%s", got %d:\n%s\n' "$1" "$3" "$text" "$code" "$output"
      failed=1
    fi
  done
}

is_wanted() { [[ $wanted == "  " || $wanted == *" $1 "* ]]; }

# plant EXTENSION CLEAN-TEXT FAULTY-TEXT FINDING...
plant() {
  local file=sample/Sample.$1
  is_wanted "$1" || return 0
  : >tools/lint/old-files.txt
  printf '%b\n' "$2" >"$file"
  expect "$1, clean new file" sample 0 "3 passed"
  expect "$1, the same file again" sample 0 "no file has changed"
  printf '%b\n' "$3" >"$file"
  expect "$1, fault in a new file" sample 1 "${@:4}"
  expect "$1, the same fault again" sample 1 "$4"
  echo "$file" >tools/lint/old-files.txt
  expect "$1, fault in an old file" sample 0 "2 passed"
  rm "$file"
}

if is_wanted cs; then
  echo '<Project Sdk="Microsoft.NET.Sdk" />' >sample/Checkpoint.Sample.csproj
  dotnet new sln --format sln --name Checkpoint >/dev/null
  dotnet sln Checkpoint.sln add sample/Checkpoint.Sample.csproj >/dev/null
fi
plant cs 'namespace Sample;\n\ninternal static class Numbers\n{\n    public static int[] None() => [];\n}' \
  'namespace Sample;\n\nstatic class Numbers\n{\n    public static int[] None() =>  new int[0];\n}' WHITESPACE IDE0040 CA1825
plant c 'int main(void)\n{\n    return 0;\n}' 'int main(void)\n{\n    int *p = 0;\n    return *p;\n}' core.NullDereference
plant h '#define TWICE(x) (2 * (x))' '#define TWICE(x) 2 * x' bugprone-macro-parentheses
plant sh '#!/bin/sh\ncd sample || exit' '#!/bin/sh\ncd sample' SC2164
plant js 'console.log(process.argv?.[2] ?? 1);' 'console.log(missing);' no-undef
plant py 'count: int = 1' 'import os\ncount: int = "one"' F401 '[assignment]'
plant yaml 'a: 1' 'a: 1\na: 2' key-duplicates
plant awk 'BEGIN { print 1 }' 'function unused() { return 1 }\nBEGIN { print 1 }' 'never called'
plant css 'a { color: red; }' 'a { colr: red; }' property-no-unknown
plant html '<!DOCTYPE html>\n<html><head><title>a</title></head><body><p>a</p></body></html>' \
  '<!DOCTYPE html>\n<html><head><title>a</title></head><body><div>a</body></html>' 'missing </div>'
plant json '{ "a": 1 }' '{ "a": 1, }' 'parse error'
plant lua 'print(1)' 'print(missing)' 'undefined variable'
plant php '<?php echo 1;' '<?php echo (;' 'Parse error'
plant zsh 'echo a' 'if true; then' 'parse error'
plant fish 'echo a' 'if true' 'Missing end'

if is_wanted columns; then
  : >tools/lint/old-files.txt
  git mv legacy/old.conf sample/moved.conf
  printf 'ä%0139d\n' 0 >sample/full.conf
  mkdir sample/testdata
  echo "$long" | tee sample/page.md >sample/testdata/fixture.conf
  expect "columns, a full line, a moved file, Markdown and a fixture" sample 0 "2 passed"
  echo "$long" >sample/new.conf
  expect "columns, fault in a new file" sample 1 "sample/new.conf:1: the line has more than 140 columns"
  mv sample/new.conf sample/committed.conf
  echo sample/moved.conf >tools/lint/old-files.txt
  echo "old $long" >>sample/moved.conf
  expect "columns, a copied line in an old file" sample 1 "sample/moved.conf:2:"
  commit faults
  git clone -q . whole
  git clone -q --depth 1 "file://$PWD" shallow
  cd whole
  expect "columns, a committed fault in a fresh clone" sample 1 "sample/committed.conf:1:"
  printf '%040d\n' 1 >tools/lint/config/columns-base.txt
  expect "columns, an unknown base" sample/full.conf 1 "FAILED: lint width"
  cd ../shallow
  expect "columns, a shallow clone" sample 0 "note: this clone is shallow"
  echo "new $long" >sample/new.conf
  expect "columns, a fault in a shallow clone" sample 1 "sample/new.conf:1:"
  cd ..
fi
[[ $checks -gt 0 ]] || { echo "self-test.sh: no language has the extension $*" >&2; exit 2; }

echo sample/gone.sh >tools/lint/old-files.txt
expect "an old file that is gone" sample 1 "names sample/gone.sh, which does not exist"
expect "a named file that does not exist" nowhere.sh 2 "nowhere.sh does not exist"
exit "$failed"
