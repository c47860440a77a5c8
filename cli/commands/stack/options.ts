/**
 * The flags of the commands that compute a plan: the list of changes that a deploy or rollback of a stack would make.
 * In the help texts, the project is the folder of the stack file, and a revision is the stored record of a deploy.
 */
import { Option, type Command } from 'commander';
import { collectValues } from '../../flags/define.js';
import { createFormatOption, createChoiceParser, createShowPasswordsOption } from '../../flags/scripting.js';
import { addFileOptions, type StackFileFlags } from './load.js';

const RESOLVE_IMAGE_MODES = ['always', 'changed', 'never'] as const;

/** The options that decide what a plan contains. */
export interface StackPlanFlags extends StackFileFlags, PlanFormatFlags {
  build?: boolean;
  pull?: boolean;
  /** Copies host folders that the services bind-mount into volumes, and mounts the volumes instead. */
  convertFolders?: boolean;
  /** The converted folders that hold code or settings, which later deploys can update, rather than data. */
  editable?: string[];
  prune?: boolean;
  resolveImage?: (typeof RESOLVE_IMAGE_MODES)[number];
  setEnv?: string[];
  withRegistryAuth?: boolean;
}

/** The options that decide how a plan is printed. */
export interface PlanFormatFlags {
  format?: 'text' | 'json';
  verbose?: boolean;
  showPasswords?: boolean;
}

/** Help texts of the options whose effect depends on the command. */
interface PlanHelpTexts {
  build: string;
  prune: string;
  registryAuth: string;
}

export function addPlanOptions(command: Command, help: PlanHelpTexts): Command {
  addFileOptions(command).addOption(
    new Option(
      '--resolve-image <string>',
      'Query the registry to resolve image digest and supported platforms ("always", "changed", "never") (default "always")',
    ).argParser(createChoiceParser('--resolve-image', RESOLVE_IMAGE_MODES)),
  );
  command.option(
    '--set-env <name[=value]>',
    "Deploy a variable with this value, or with the shell's, and store it with the revision",
    collectValues,
  );
  command.addOption(new Option('--build', help.build));
  command.addOption(new Option('--pull', 'Pull newer base images, and build').implies({ build: true }));
  command.option('--convert-folders', "Turn the project's folders on a host into volumes, with their data");
  command.option(
    '--editable <path>',
    'Convert this folder as code or settings, which get edits, and not as data',
    collectValues,
  );
  command.addOption(new Option('--prune', help.prune));
  return command.addOption(new Option('--with-registry-auth', help.registryAuth));
}

export const addDetailOptions = (command: Command): Command =>
  command
    .option('--verbose', 'Show all details, such as every setting of a new service')
    .addOption(createShowPasswordsOption());

export const addPlanFormat = (command: Command, help: string): Command =>
  addDetailOptions(command).addOption(createFormatOption(help));
