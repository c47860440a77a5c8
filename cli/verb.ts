import type { AddCommand } from './commands/shared.js';

export interface Verb {
  name: string;
  aliases?: readonly string[];
  says: string;
  /** Loads the function that adds the operands, options and work of the command. */
  load: () => Promise<AddCommand>;
}

export interface Noun {
  name: string;
  says: string;
  verbs: readonly Verb[];
  /** What it does without a verb. Default: it shows its help. */
  load?: Verb['load'];
  /** Groups within the group, such as `volume target`. */
  nouns?: readonly Noun[];
}
