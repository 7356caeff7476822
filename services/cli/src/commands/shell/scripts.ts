/** Shell completion scripts. Each one calls `grove complete`. */
export const completionScripts = {
  bash: `# eval "$(grove completion bash)", in ~/.bashrc
_grove() {
  local line=\${COMP_LINE:0:COMP_POINT} found
  COMPREPLY=()
  while IFS= read -r found; do
    COMPREPLY+=("$found")
  done < <("$1" complete --line "\${line#*"$1"}" 2>/dev/null)
}
complete -o nospace -F _grove grove
`,
  zsh: `# eval "$(grove completion zsh)", in ~/.zshrc, after compinit
_grove() {
  local -a found
  found=("\${(@f)$(\${(Q)words[1]} complete -- "\${(@Q)words[2,CURRENT-1]}" "\${(Q)PREFIX}" 2>/dev/null)}")
  # Add no trailing space after a znode path or a directory.
  compadd -S '' -- \${(M)found:#(/*|*/)}
  compadd -- \${found:#(/*|*/|)}
}
compdef _grove grove
`,
  fish: `# grove completion fish | source, in ~/.config/fish/config.fish
function __grove_complete
  set -l words (commandline --tokenize --current-process --cut-at-cursor)
  set -l last (commandline --current-token --cut-at-cursor | string replace --regex '^["\\']' '' | string unescape)
  $words[1] complete -- $words[2..] "$last" 2>/dev/null
end
complete --command grove --no-files --arguments '(__grove_complete)'
`,
} as const;
