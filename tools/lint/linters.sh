#!/usr/bin/env bash
# Sourced by run.sh: the language of a file, how each linter is installed, and one lint_LANGUAGE function for each language.
# To add a language, extend language_of and install_linters, write its function, and add a planted fault to self-test.sh.

. tools/build/sdk.bash
config=$PWD/tools/lint/config
work=$PWD/.build/lint

# Debian 12 has no stylelint, and its eslint cannot parse the operators ?. and ??.
npm_packages=(eslint@10.17.0 @eslint/js@10.0.1 globals@17.16.0 stylelint@18.3.0 stylelint-config-recommended@19.1.0)

# Prints nothing for a file that is not linted.
language_of() {
  local first_line
  case $1 in
    # Fixtures must stay as their release wrote them. A linter's configuration is checked when the linter loads it.
    */testdata/* | tools/lint/config/*) ;;
    # A template is not YAML until Helm has rendered it. packaging/helm/render.sh lints the chart.
    packaging/helm/*/templates/*) ;;
    *.cs) echo csharp ;;
    # It needs OpenSAF's header, which no Debian package has.
    samples/c/amf/component.c) ! cpp -include saAmf.h /dev/null &>/dev/null || echo c ;;
    *.c | *.h) echo c ;;
    *.sh | *.bash) echo shell ;;
    *.js | *.mjs | *.cjs) echo javascript ;;
    *.py) echo python ;;
    *.yml | *.yaml) echo yaml ;;
    *.awk | *.css | *.fish | *.html | *.json | *.lua | *.php | *.zsh) echo "${1##*.}" ;;
    *)
      first_line=$(head -c 100 -- "$1" | tr -d '\0' | head -n 1)
      if [[ $first_line =~ ^#!.*[/\ ](ba|da)?sh($|\ ) ]]; then
        echo shell
      elif [[ $first_line =~ ^#!.*[/\ ]python ]]; then
        echo python
      fi
      ;;
  esac
}

# inputs_of LANGUAGE: the files that its linter reads beside the one that it checks, separated by NUL.
inputs_of() {
  local patterns=(tools/lint .editorconfig)
  case $1 in
    c) patterns+=('*.h') ;;
    csharp) patterns+=(Checkpoint.sln) ;;
    shell) patterns+=('*.sh') ;;
  esac
  git -c safe.directory='*' ls-files -z --cached --others --exclude-standard -- "${patterns[@]}"
}

# install_linters LANGUAGE...
install_linters() {
  local language tool tools=() missing=() as_root=() needs_node=""
  # Each program comes in the Debian package of the same name, or in the one after its colon.
  for language in "$@"; do
    case $language in
      awk) tools+=(gawk) ;;
      c) tools+=(clang-tidy) ;;
      css | javascript) needs_node=1 ;;
      lua) tools+=(luacheck:lua-check) ;;
      php) tools+=(php:php-cli) ;;
      fish | zsh) tools+=("$language") ;;
      html) tools+=(tidy) ;;
      json) tools+=(jq) ;;
      python) tools+=(flake8 mypy) ;;
      shell) tools+=(shellcheck) ;;
      yaml) tools+=(yamllint) ;;
    esac
  done
  for tool in "${tools[@]}"; do
    command -v "${tool%:*}" >/dev/null || missing+=("${tool#*:}")
  done
  if [[ ${#missing[@]} -gt 0 ]]; then
    echo "installing ${missing[*]}"
    if [[ $EUID -ne 0 ]]; then
      command -v sudo >/dev/null || { echo "lint: only root can install what is missing: apt-get install ${missing[*]}" >&2; return 1; }
      as_root=(sudo)
    fi
    "${as_root[@]}" apt-get update -q || return
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q -o DPkg::Lock::Timeout=300 --no-install-recommends "${missing[@]}" || return
  fi
  if [[ -n $needs_node && $(cat "$work/npm/installed" 2>/dev/null) != "${npm_packages[*]}" ]]; then
    command -v npm >/dev/null || { echo "lint: Node.js 26 is missing (https://nodejs.org)" >&2; return 1; }
    echo "installing ${npm_packages[*]}"
    mkdir -p "$work/npm"
    npm install --prefix "$work/npm" --save-exact --engine-strict --ignore-scripts --no-audit --no-fund --loglevel=error \
      "${npm_packages[@]}" || return
    echo "${npm_packages[*]}" >"$work/npm/installed"
  fi
}

# The nearest project above a C# file.
project_of() {
  local folder=$1
  while [[ $folder == */* ]]; do
    folder=${folder%/*}
    compgen -G "$folder/*.csproj" && return
  done
  return 1
}

lint_csharp() {
  local -x MSBUILDDISABLENODEREUSE=1
  local file project workspace="" status=0
  for file in "$@"; do
    # Such a file would be skipped silently.
    if ! project=$(project_of "$file") || ! grep -qF "\"${project//\//\\}\"" Checkpoint.sln; then
      echo "$file belongs to no project of Checkpoint.sln. Add its project to the solution, or move a fixture into a testdata folder."
      status=1
      continue
    fi
    [[ -z $workspace || $workspace == "$project" ]] && workspace=$project || workspace=Checkpoint.sln
  done
  [[ -n $workspace ]] || return 1
  if [[ -n ${fix:-} ]]; then
    dotnet format whitespace --folder . --include "$@" || status=1
    dotnet format style "$workspace" --include "$@" || status=1
  else
    sdk format whitespace --folder . --verify-no-changes --include "$@" || status=1
  fi
  [[ -z ${no_build:-} ]] || return "$status"
  # The tests' build has no analyzers, so in its folders each of the two would compile everything again.
  sdk build "$workspace" --artifacts-path "$work/dotnet" -p:PublishReadyToRun=false \
    -v quiet -tl:off -clp:NoSummary || status=1
  return "$status"
}

# Tests, trials and samples are compiled by several scripts, so one set of flags serves all C files.
lint_c() {
  # One process per file: after its first file, clang-tidy 14 no longer recognizes va_start.
  printf '%s\0' "$@" | xargs -0 -P "$(nproc)" -I{} clang-tidy --quiet --config-file="$config/clang-tidy.yaml" {} -- -x c -std=c11 -D_GNU_SOURCE= \
    -ICheckpoint.Native/{include,src,kit,bench} -iquote samples/c
}

lint_shell() { printf '%s\0' "$@" | xargs -0 -P "$(nproc)" -n 8 shellcheck --external-sources --source-path=SCRIPTDIR --format=gcc --; }

lint_javascript() {
  NODE_PATH=$work/npm/node_modules "$work/npm/node_modules/.bin/eslint" --config "$config/eslint.config.cjs" --max-warnings 0 ${fix:+--fix} -- "$@"
}

lint_css() {
  "$work/npm/node_modules/.bin/stylelint" --config "$config/stylelint.json" --config-basedir "$work/npm" --formatter unix ${fix:+--fix} -- "$@"
}

# Types are checked in source, not in tests.
lint_python() {
  local file status=0
  flake8 --max-line-length 160 -- "$@" || status=1
  for file in "$@"; do
    case /$file in
      /Checkpoint.Tests/* | */tests/* | */test_*.py | *_test.py) ;;
      *) mypy --strict --follow-imports=silent --cache-dir "$work/mypy" -- "$file" || status=1 ;;
    esac
  done
  return "$status"
}

lint_lua() { luacheck --std lua54 --max-line-length 140 --formatter plain -- "$@"; }

lint_php() { printf '%s\0' "$@" | xargs -0 -n 1 php -n -l; }

lint_yaml() { yamllint --strict --format parsable --config-file "$config/yamllint.yaml" -- "$@"; }

# each_file COMMAND... -- FILE...: for tools that take one file. Any output is a finding, because gawk exits 0 after a warning.
each_file() {
  local command=() file output status=0
  while [[ $1 != -- ]]; do
    command+=("$1")
    shift
  done
  for file in "${@:2}"; do
    output=$("${command[@]}" "./$file" 2>&1) && [[ -z $output ]] && continue
    echo "$file: $output"
    status=1
  done
  return "$status"
}

# --pretty-print parses the program without running it.
lint_awk() { each_file gawk --lint --pretty-print=/dev/null -f -- "$@"; }
lint_html() { each_file tidy -quiet -errors -- "$@"; }
lint_json() { each_file jq empty -- "$@"; }
lint_zsh() { each_file zsh --no-exec -- "$@"; }
lint_fish() { each_file fish --no-execute -- "$@"; }
