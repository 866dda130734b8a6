#!/usr/bin/env bash
# Lints the new files: those that git knows or would add and that tools/lint/old-files.txt does not list. Installs the linters that it needs.
#   tools/lint/run.sh [PATH...]             all new files, or the new ones among these files and folders
#   tools/lint/run.sh --fix [PATH...]       first lets dotnet format, eslint and stylelint correct what they can
#   tools/lint/run.sh --install [PATH...]   only installs the linters
#   --changed    leaves out the files that have passed as they are
#   --no-build   leaves out the analyzers of C#, which need a build (new-files.targets)
# It also checks the width of added lines, in old files too (columns.sh).
# Last line: N passed, N failed, 0 skipped, where old-files.txt, the width and each language count once.
# Exit code 1 after a finding, 2 for bad usage.
set -uo pipefail
caller=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit
root=$(pwd -P)
old_list=tools/lint/old-files.txt
. tools/lint/linters.sh

usage_error() { echo "lint: $1" >&2; exit 2; }

fix="" only_install="" only_changed="" no_build=""
paths=()
for argument in "$@"; do
  case $argument in
    --fix) fix=1 ;;
    --changed) only_changed=1 ;;
    --no-build) no_build=1 ;;
    --install) only_install=1 ;;
    -h | --help) sed -n '2,10s/^# \{0,1\}//p' tools/lint/run.sh; exit 0 ;;
    -*) usage_error "unknown option $argument (--fix, --changed, --no-build, --install, --help)" ;;
    *)
      path=$(cd "$caller" && realpath -q -e --relative-base="$root" -- "$argument") || usage_error "$argument does not exist"
      [[ $path != /* ]] || usage_error "$argument is outside the repository"
      paths+=("$path")
      ;;
  esac
done

declare -A is_old=()
mapfile -t old_files < <(grep -v '^#\|^$' "$old_list")
for file in "${old_files[@]}"; do
  is_old[$file]=1
done

check_old_list() {
  local file status=0
  for file in "${old_files[@]}"; do
    [[ ! -f $file ]] || continue
    echo "$old_list names $file, which does not exist. If the file has moved, write its new path there; if it was deleted, delete the line."
    status=1
  done
  return "$status"
}

# The new files of each language, one per line.
declare -A files_of=()
shopt -s lastpipe # So that mapfile runs in this shell. Waiting for a process substitution sometimes fails for one that has ended.
git -c safe.directory='*' --literal-pathspecs ls-files -z --cached --others --exclude-standard --deduplicate -- "${paths[@]}" |
  mapfile -t -d '' candidates || usage_error "git cannot list the files; the linters need a git checkout"
for file in "${candidates[@]}"; do
  [[ -f $file && -z ${is_old[$file]:-} ]] || continue
  language=$(language_of "$file")
  [[ -z $language ]] || files_of[$language]+=$file$'\n'
done
for path in "${paths[@]}"; do
  if [[ -n ${is_old[$path]:-} ]]; then
    echo "not linted: $path is listed in $old_list"
  elif [[ -f $path && $'\n'$(printf %s "${files_of[@]}")$'\n' != *$'\n'"$path"$'\n'* ]]; then
    echo "not linted: $path has no linter, is test data, or is ignored by git"
  fi
done
mapfile -t languages < <(printf '%s\n' "${!files_of[@]}" | grep . | sort)

if ! install_linters "${languages[@]}"; then
  echo "lint: the linters could not be installed" >&2
  echo "0 passed, 1 failed, 0 skipped"
  exit 1
fi
[[ -z $only_install ]] || exit 0

passed=0 failed=0
# check TITLE COMMAND...: shows the command's notes, and its whole output if it fails.
check() {
  local title=$1 since=$SECONDS output
  shift
  if output=$("$@" 2>&1 </dev/null); then
    echo "ok: lint $title ($((SECONDS - since)) s)"
    sed -n '/^note: /p' <<<"$output"
    passed=$((passed + 1))
  else
    printf 'FAILED: lint %s\n%s\n' "$title" "${output//"$root/"/}"
    failed=$((failed + 1))
    return 1
  fi
}

# fingerprints LANGUAGE FILE...: a line for each file, which changes with the file and with all else that its linter reads.
fingerprints() {
  local shared
  shared=$({ echo "$no_build"; inputs_of "$1" | xargs -0 sha256sum 2>&1; } | sha256sum)
  sha256sum --zero -- "${@:2}" | tr '\0' '\n' | sed "s/^/${shared:0:16}/"
}

check "list of old files" check_old_list
check "width of added lines" tools/lint/columns.sh "${paths[@]}"
for language in "${languages[@]}"; do
  mapfile -t files < <(printf %s "${files_of[$language]}")
  if [[ -n $only_changed ]]; then
    record=$work/passed/$language
    mkdir -p "${record%/*}" && touch "$record"
    current=$(fingerprints "$language" "${files[@]}")
    mapfile -t files < <(grep -vxF -f "$record" <<<"$current" | cut -d ' ' -f 3-)
    [[ ${#files[@]} -gt 0 ]] || { echo "ok: lint $language, no file has changed"; passed=$((passed + 1)); continue; }
  fi
  check "$language, ${#files[@]} file(s)" "lint_$language" "${files[@]}" || continue
  [[ -z $only_changed ]] || echo "$current" >"$record"
done
echo "$passed passed, $failed failed, 0 skipped"
[[ $failed -eq 0 ]]
