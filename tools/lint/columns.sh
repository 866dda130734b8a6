#!/usr/bin/env bash
# Fails for each added or changed line that has more than 140 columns, also in the files of old-files.txt.
#   tools/lint/columns.sh [PATH...]   all files, or these files and folders, by their paths below the root
# A long line passes if the commit in config/columns-base.txt has the same text as often, in any file. So lines and files may move, and that
# commit never has to change.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export LC_ALL=C.UTF-8 # A column is a character, not a byte.

# Markdown has a paragraph on each line. The lines of fixtures, lists, JSON strings, suppressions and the solution cannot be broken.
exempt=(':!*.md' ':!*.md.in' ':!*.txt' ':!*.json' ':!*.sln' ':!*/CompatibilitySuppressions.xml' ':!*/testdata/*')

git() { command git -c safe.directory='*' -c core.quotepath=off "$@"; }

# git grep exits with 1 if it finds nothing.
long_lines() { git grep --no-color --no-column -I --perl-regexp -e '^.{141}' "$@" "${exempt[@]}" || [[ $? -eq 1 ]]; }

base=$(<tools/lint/config/columns-base.txt)
if ! git cat-file -e "$base^{commit}" 2>/dev/null && [[ $(git rev-parse --is-shallow-repository) == true ]]; then
  base=$(git rev-list --max-parents=0 --first-parent HEAD)
  echo "note: this clone is shallow, so only lines that were added after ${base:0:8} are checked"
fi

old=$(long_lines -h --no-line-number "$base" --)
long_lines --line-number --untracked -- "${@/#/:(literal)}" | awk '
  NR == FNR { allowed[$0]++; next }
  {
    match($0, /:[0-9]+:/)
    place[FNR] = substr($0, 1, RSTART + RLENGTH - 1)
    text[FNR] = substr($0, RSTART + RLENGTH)
    allowed[text[FNR]]--
  }
  END {
    for (line = 1; line in place; line++) {
      if (allowed[text[line]] < 0) {
        print place[line] " the line has more than 140 columns"
        failed = 1
      }
    }
    exit failed
  }' <(echo "$old") -
