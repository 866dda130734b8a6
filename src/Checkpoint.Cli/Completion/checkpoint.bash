# bash completion of checkpoint. In ~/.bashrc: source <(checkpoint completion bash)
_checkpoint() {
  local line=${COMP_LINE:0:COMP_POINT} found
  line="checkpoint ${line#* }"
  local word=${line##* }
  # bash replaces only what follows the last = or : of the word.
  local kept=${word%"${word##*[=:]}"}
  COMPREPLY=()
  while IFS= read -r found; do
    [[ $found == "$word"* && ($word == -* || $found != [-/]*) ]] && COMPREPLY+=("$(printf %q "${found#"$kept"}")")
  done < <("$1" "[suggest:${#line}]" "$line" 2>/dev/null)
}
complete -o default -F _checkpoint checkpoint
