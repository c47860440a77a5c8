import { swarmError } from '../../lib/errors.js';
import { splitShellWords } from '../../stackfiles/schema/shell-words.js';

/** Splits a command line into words as a shell does: at white space, with quotes and backslashes. */
export function parseShellWords(flag: string, text: string): string[] {
  const result = splitShellWords(text);
  if ('error' in result) throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: result.error });
  return result.words;
}
