/**
 * Splits a command as a shell would: at white space, with single and double quotes, backslashes and comments, but
 * without expansion. Follows the rules of google/shlex, which Docker uses for `command` and `entrypoint`.
 */
export function splitShellWords(text: string): { words: string[] } | { error: string } {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let index = 0; index < text.length; index++) {
    const char = text.charAt(index);
    if (char === '\\' && quote !== "'") {
      if (++index >= text.length) return { error: 'a backslash at the end has nothing to escape' };
      word = (word ?? '') + text.charAt(index);
    } else if (quote !== '') {
      if (char === quote) quote = '';
      else word = (word ?? '') + char;
    } else if (char === '"' || char === "'") {
      quote = char;
      word ??= '';
    } else if (/[ \t\r\n]/.test(char)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (char === '#' && word === undefined) {
      const end = text.indexOf('\n', index);
      index = end === -1 ? text.length : end;
    } else {
      word = (word ?? '') + char;
    }
  }
  if (quote !== '') return { error: `the closing ${quote} is missing` };
  if (word !== undefined) words.push(word);
  return { words };
}
