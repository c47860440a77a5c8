/** The flags on which scripts rely. They have the same names in all commands. */
import { Option, type Command } from 'commander';
import { swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';

/** A --format flag that accepts `defaultFormat` or "json". */
export const createFormatOption = (description: string, defaultFormat = 'text'): Option =>
  new Option('--format <string>', `${description} ("${defaultFormat}", "json") (default "${defaultFormat}")`).argParser(
    createChoiceParser('--format', [defaultFormat, 'json']),
  );

/** Adds `--format json`, with which the command prints its result (`app.result`) as one JSON object on stdout. */
export function addResultFormat(command: Command, app: App): Command {
  // Scan the raw arguments first: an invalid flag may abort the parsing before --format, and that error must be JSON
  // too.
  const words = command.parent?.args ?? [];
  app.result.isJsonRequested = words.some(
    (word, index) => word === '--format=json' || (word === '--format' && words[index + 1] === 'json'),
  );
  return command.addOption(createFormatOption('Format of the result')).hook('preAction', () => {
    app.result.isJsonRequested = command.getOptionValue('format') === 'json';
    if (app.result.isJsonRequested) app.reserveStdout();
  });
}

/** For a command that asks questions. `confirm` reads the flag. All other commands accept it too, and ignore it. */
export const createYesOption = (description = 'Do not ask for confirmation'): Option =>
  new Option('-y, --yes', description);

/** Returns a flag that is an alias of the flag `name`, such as `--force` for `--yes`. */
export const createAliasOption = (flags: string, name: string): Option =>
  new Option(flags, `The same as --${name}`).implies({ [name]: true });

export function createChoiceParser<Word extends string>(
  field: string,
  words: readonly Word[],
): (value: string) => Word {
  return (value) => {
    const found = words.find((word) => word === value);
    if (found !== undefined) return found;
    throw swarmError('INVALID_FIELD', { field, value, expected: words.join(', ') });
  };
}

export const createShowPasswordsOption = (): Option =>
  new Option('--show-passwords', 'Do not hide values that look like passwords');
