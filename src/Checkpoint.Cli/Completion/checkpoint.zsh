#compdef checkpoint
# zsh completion of checkpoint. In ~/.zshrc, after compinit: source <(checkpoint completion zsh)
_checkpoint() {
  local line="${(j: :)${(@)words[2,CURRENT-1]}}"
  line="checkpoint ${line:+$line }$PREFIX"
  local -a found
  found=("${(@f)$($words[1] "[suggest:${#line}]" "$line" 2>/dev/null)}")
  [[ $PREFIX == -* ]] || found=(${found:#[-\/]*})
  compadd -a found || _files
}
compdef _checkpoint checkpoint
