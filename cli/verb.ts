/**
 * The entries of the command registry. A verb is a command, such as `ls`, and a noun is a group of commands, such as
 * `service`.
 */
import type { AddCommand } from './commands/shared.js';

export interface Verb {
  name: string;
  aliases?: readonly string[];
  says: string;
  /** Loads the function that adds the operands, options and action of the command. */
  load: () => Promise<AddCommand>;
}

export interface Noun {
  name: string;
  says: string;
  verbs: readonly Verb[];
  /** Loads the action for the noun without a verb. By default, the noun shows its help. */
  load?: Verb['load'];
  /** Groups within the group, such as `volume target`. */
  nouns?: readonly Noun[];
}
