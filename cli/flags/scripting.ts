/** The flags on which scripts rely. They have the same names in all commands. */
import { Option, type Command } from 'commander';
import { swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';

/** `usual`: the name of the default format. */
export const formatOption = (says: string, usual = 'text'): Option =>
  new Option('--format <string>', `${says} ("${usual}", "json") (default "${usual}")`).argParser(
    oneOf('--format', [usual, 'json']),
  );

/** Adds `--format json`, which prints `app.result`. */
export function addResultFormat(command: Command, app: App): Command {
  // A wrong flag ends the parsing, perhaps before --format. Its error must be JSON too.
  const words = command.parent?.args ?? [];
  app.result.isAsked = words.some(
    (word, at) => word === '--format=json' || (word === '--format' && words[at + 1] === 'json'),
  );
  return command.addOption(formatOption('Format of the result')).hook('preAction', () => {
    app.result.isAsked = command.getOptionValue('format') === 'json';
    if (app.result.isAsked) app.reserveStdout();
  });
}

/** Returns the usual spelling of a flag that a command has under another name, such as `--yes` for `--force`. */
export const sameAs = (flags: string, name: string): Option =>
  new Option(flags, `The same as --${name}`).implies({ [name]: true });

export function oneOf<Word extends string>(field: string, words: readonly Word[]): (value: string) => Word {
  return (value) => {
    const found = words.find((word) => word === value);
    if (found !== undefined) return found;
    throw swarmError('INVALID_FIELD', { field, value, expected: words.join(', ') });
  };
}

export const showPasswordsOption = (): Option =>
  new Option('--show-passwords', 'Do not hide values that look like passwords');
