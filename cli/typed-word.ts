/**
 * Pure functions for shell completion: unquote a word that the user is still typing, and quote a suggestion for bash.
 */

export interface TypedWord {
  /** The word without its quotes and backslashes. */
  text: string;
  /** A quote that is not closed yet, and where in `text` it begins. */
  open?: { quote: string; at: number } | undefined;
}

/** Shells pass the words to a completion as they were typed, with quotes and backslashes. */
export function parseTypedWord(typed: string): TypedWord {
  const word: TypedWord = { text: '' };
  for (let at = 0; at < typed.length; at++) {
    const char = typed.charAt(at);
    const quote = word.open?.quote;
    const isEscape = char === '\\' && (quote === undefined || (quote === '"' && /["$`\\]/.test(typed.charAt(at + 1))));
    if (isEscape) word.text += typed.charAt(++at);
    else if (char === quote) word.open = undefined;
    else if (quote === undefined && /['"]/.test(char)) word.open = { quote: char, at: word.text.length };
    else word.text += char;
  }
  return word;
}

/**
 * Returns what bash must insert to complete the typed word to `word`. Unlike zsh and fish, bash inserts a suggestion
 * without escaping it. After an open quote, bash replaces only what follows the quote, and adds or drops quotes at the
 * ends by its own rules. So this returns undefined for a word that would need an escape there.
 */
export function quoteForBash(word: string, { open }: TypedWord): string | undefined {
  if (!open) return word.replace(/[^\w./+\P{ASCII}-]/gu, '\\$&');
  const rest = word.slice(open.at);
  return (open.quote === "'" ? /'/ : /["$`\\!]/).test(rest) ? undefined : rest;
}
