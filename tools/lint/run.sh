#!/usr/bin/env bash
# Lints the new files: those that git knows or would add and that tools/lint/old-files.txt does not list. Installs the linters that it needs.
#   tools/lint/run.sh [PATH...]             all new files, or the new ones among these files and folders
#   tools/lint/run.sh --fix [PATH...]       first lets dotnet format, eslint and stylelint correct what they can
#   tools/lint/run.sh --install [PATH...]   only installs the linters
# Last line: N passed, N failed, 0 skipped, where the check of old-files.txt and each language count once. Exit code 1 after a finding, 2 for bad usage.
set -uo pipefail
caller=$PWD
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit
root=$(pwd -P)
old_list=tools/lint/old-files.txt
. tools/lint/linters.sh

usage_error() { echo "lint: $1" >&2; exit 2; }

fix="" only_install=""
paths=()
for argument in "$@"; do
  case $argument in
    --fix) fix=1 ;;
    --install) only_install=1 ;;
    -h | --help) sed -n '2,6s/^# \{0,1\}//p' tools/lint/run.sh; exit 0 ;;
    -*) usage_error "unknown option $argument (--fix, --install, --help)" ;;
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
mapfile -t -d '' candidates < <(git -c safe.directory='*' --literal-pathspecs ls-files -z --cached --others --exclude-standard --deduplicate -- "${paths[@]}")
wait $! || usage_error "git cannot list the files; the linters need a git checkout"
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
# check TITLE COMMAND...: shows the command's output only if it fails.
check() {
  local title=$1 since=$SECONDS output
  shift
  if output=$("$@" 2>&1 </dev/null); then
    echo "ok: lint $title ($((SECONDS - since)) s)"
    passed=$((passed + 1))
  else
    printf 'FAILED: lint %s\n%s\n' "$title" "${output//"$root/"/}"
    failed=$((failed + 1))
  fi
}

check "list of old files" check_old_list
for language in "${languages[@]}"; do
  mapfile -t files < <(printf %s "${files_of[$language]}")
  check "$language, ${#files[@]} file(s)" "lint_$language" "${files[@]}"
done
echo "$passed passed, $failed failed, 0 skipped"
[[ $failed -eq 0 ]]
