import { Argument } from 'commander';
import { must } from '../../lib/assert.js';
import { listCompletions, type CommandTree } from '../complete.js';
import { quoteForBash, parseTypedWord } from '../typed-word.js';
import type { AddCommand } from './shared.js';

/**
 * `swarm completion`: prints the tab completion script for a shell. Each of these scripts calls `swarm completion`
 * again with the typed words to get suggestions, and falls back to file names if there are none.
 */
const SCRIPTS = {
  bash: `_swarm() {
  local word
  COMPREPLY=()
  while IFS= read -r word; do
    [[ -n $word ]] && COMPREPLY+=("$word")
  done <<< "$(swarm completion bash -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)"
}
complete -o default -F _swarm swarm
`,
  zsh: `#compdef swarm
_swarm() {
  local -a found
  found=("\${(@f)$(swarm completion zsh -- "\${(@)words[2,CURRENT]}" 2>/dev/null)}")
  if [[ -n "$found" ]]; then compadd -- "$found[@]"; else _files; fi
}
if [[ "$funcstack[1]" = _swarm ]]; then _swarm "$@"; else compdef _swarm swarm; fi
`,
  fish: `function __swarm_complete
  set -l found (swarm completion fish -- (commandline -opc)[2..-1] (commandline -ct) 2>/dev/null)
  if test (count $found) -gt 0
    string join \\n -- $found
  else
    __fish_complete_path (commandline -ct)
  end
end
complete -c swarm -f -a '(__swarm_complete)'
`,
} as const;

export const addCompletion =
  (commands: CommandTree): AddCommand =>
  (command, app) => {
    command
      .addArgument(new Argument('<shell>').choices(Object.keys(SCRIPTS)))
      .argument('[words...]', 'words typed after "swarm": prints suggestions for the last one, instead of the script')
      .addHelpText(
        'after',
        '\nAdd the line for your shell:\n  eval "$(swarm completion bash)"   to ~/.bashrc' +
          '\n  eval "$(swarm completion zsh)"    to ~/.zshrc, after compinit' +
          '\n  swarm completion fish | source    to ~/.config/fish/config.fish',
      )
      .action(
        app.action(async ([shell, ...words]) => {
          if (words.length === 0) return app.io.out(SCRIPTS[shell as keyof typeof SCRIPTS]);
          const typedWords = words.map(parseTypedWord);
          const currentWord = must(typedWords.at(-1), 'the word at the cursor');
          const suggestions = await listCompletions(
            app,
            commands,
            typedWords.map(({ text }) => text),
          );
          const printed =
            shell === 'bash' ? suggestions.flatMap((word) => quoteForBash(word, currentWord) ?? []) : suggestions;
          for (const word of printed) app.io.out(`${word}\n`);
        }),
      );
  };
