import { Option, type Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { collect } from '../../flags/define.js';
import { addFileOptions, type FileOptions } from './load.js';

const RESOLVE = ['always', 'changed', 'never'] as const;
const FORMATS = ['text', 'json'] as const;

/** The options that decide what a plan contains. */
export interface PlanOptions extends FileOptions, PlanFormat {
  build?: boolean;
  convertFolders?: boolean;
  editable?: string[];
  prune?: boolean;
  resolveImage?: (typeof RESOLVE)[number];
  withRegistryAuth?: boolean;
}

/** The options that decide how a plan is printed. */
export interface PlanFormat {
  format?: (typeof FORMATS)[number];
  verbose?: boolean;
}

/** Help texts of the options whose effect depends on the command. */
interface Says {
  build: string;
  prune: string;
  registryAuth: string;
}

export function addPlanOptions(command: Command, says: Says): Command {
  addFileOptions(command).addOption(
    new Option(
      '--resolve-image <string>',
      'Query the registry to resolve image digest and supported platforms ("always", "changed", "never") (default "always")',
    ).argParser(oneOf('--resolve-image', RESOLVE)),
  );
  command.addOption(new Option('--build', says.build));
  command.option('--convert-folders', "Turn the project's folders on a host into volumes, with their data");
  command.option(
    '--editable <path>',
    'Convert this folder as code or settings, which get edits, and not as data',
    collect,
  );
  command.addOption(new Option('--prune', says.prune));
  return command.addOption(new Option('--with-registry-auth', says.registryAuth));
}

export const addPlanFormat = (command: Command, says: string): Command =>
  command
    .addOption(new Option('--verbose', 'Show every setting of a new service, instead of a summary'))
    .addOption(
      new Option('--format <string>', `${says} ("text", "json") (default "text")`).argParser(
        oneOf('--format', FORMATS),
      ),
    );

function oneOf<Word extends string>(field: string, words: readonly Word[]): (value: string) => Word {
  return (value) => {
    const found = words.find((word) => word === value);
    if (found !== undefined) return found;
    throw swarmError('INVALID_FIELD', { field, value, expected: words.join(', ') });
  };
}
