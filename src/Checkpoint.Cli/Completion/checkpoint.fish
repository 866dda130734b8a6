# fish completion of checkpoint: checkpoint completion fish > ~/.config/fish/completions/checkpoint.fish
function __checkpoint_complete
    set -l words (commandline -opc) (commandline -ct)
    set -l program $words[1]
    set words[1] checkpoint
    set -l line (string join -- ' ' $words)
    set -l found ($program "[suggest:"(string length -- $line)"]" $line 2>/dev/null)
    string match -q -- '-*' $words[-1]; or set found (string match -v -r -- '^[-/]' $found)
    string join -- \n $found
end
complete -c checkpoint -a '(__checkpoint_complete)'
