/**
 * The entries of the command registry. A verb is a command, such as `ls`, and a noun is a group of commands, such as
 * `service`.
 */
import type { AddCommand } from './commands/shared.js';

export interface CommandEntry {
  name: string;
  description: string;
  /** The help and the completion omit a rare command. A message or a guide names it when it is needed. */
  isRare?: true;
}

export interface CommandVerb extends CommandEntry {
  aliases?: readonly string[];
  /** Loads the function that adds the operands, options and action of the command. */
  load: () => Promise<AddCommand>;
}

export interface CommandNoun extends CommandEntry {
  verbs: readonly CommandVerb[];
  /** Loads the action for the noun without a verb. By default, the noun shows its help. */
  load?: CommandVerb['load'];
  /** Groups within the group, such as `stack env`. */
  nouns?: readonly CommandNoun[];
}

/** Defines a command whose file exports `addCommand`. */
export function verb(
  name: string,
  description: string,
  file: () => Promise<{ addCommand: AddCommand }>,
  ...aliases: string[]
): CommandVerb {
  return { name, aliases, description, load: async () => (await file()).addCommand };
}

export const markRare = <Entry extends CommandEntry>(entry: Entry): Entry => ({ ...entry, isRare: true });
