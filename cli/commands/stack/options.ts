/** The flags of the commands that compute a plan: the list of changes that a deploy or rollback would make. */
import { Option, type Command } from 'commander';
import { collect } from '../../flags/define.js';
import { formatOption, oneOf, showPasswordsOption } from '../../flags/scripting.js';
import { addFileOptions, type FileOptions } from './load.js';

const RESOLVE = ['always', 'changed', 'never'] as const;

/** The options that decide what a plan contains. */
export interface PlanOptions extends FileOptions, PlanFormat {
  build?: boolean;
  convertFolders?: boolean;
  editable?: string[];
  prune?: boolean;
  resolveImage?: (typeof RESOLVE)[number];
  setEnv?: string[];
  withRegistryAuth?: boolean;
}

/** The options that decide how a plan is printed. */
export interface PlanFormat {
  format?: 'text' | 'json';
  verbose?: boolean;
  showPasswords?: boolean;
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
  command.option(
    '--set-env <name[=value]>',
    "Deploy a variable with this value, or with the shell's, and store it with the revision",
    collect,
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

export const addDetailOptions = (command: Command): Command =>
  command
    .option('--verbose', 'Show all details, such as every setting of a new service')
    .addOption(showPasswordsOption());

export const addPlanFormat = (command: Command, says: string): Command =>
  addDetailOptions(command).addOption(formatOption(says));
