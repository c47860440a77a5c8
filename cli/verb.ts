/**
 * The entries of the command registry. A verb is a command, such as `ls`, and a noun is a group of commands, such as
 * `service`.
 */
import type { AddCommand } from './commands/shared.js';

export interface CommandVerb {
  name: string;
  aliases?: readonly string[];
  description: string;
  /** Loads the function that adds the operands, options and action of the command. */
  load: () => Promise<AddCommand>;
}

export interface CommandNoun {
  name: string;
  description: string;
  verbs: readonly CommandVerb[];
  /** Loads the action for the noun without a verb. By default, the noun shows its help. */
  load?: CommandVerb['load'];
  /** Groups within the group, such as `volume target`. */
  nouns?: readonly CommandNoun[];
}
