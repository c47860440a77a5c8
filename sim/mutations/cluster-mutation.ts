import type { WorldName } from '../cluster/simulate.js';

/** A change of one expression. */
export interface Change {
  readonly file: `${'manager' | 'agent' | 'model' | 'stackfiles' | 'sim'}/${string}.ts`;
  /** It must occur exactly once in the compiled file. */
  readonly find: string;
  readonly replace: string;
}

/**
 * All are planted into one copy of the compiled code, each behind a switch, so that one thread with warm code can try
 * them all.
 */
export interface PlantedMistake extends Change {
  /** The effect of the mistake: a sentence without its subject. */
  readonly title: string;
  /** Takes out a second guard, which would make up for the first. */
  readonly also?: Change;
}

export interface ClusterMutation extends PlantedMistake {
  /** The rules of which one must find it. Default: any. */
  readonly rules?: readonly string[];
  /** Default: `services`. */
  readonly world?: WorldName;
  /** The search begins here. Any change of the product may move the first seed that finds it. */
  readonly seed: number;
}

export const changesOf = (mutation: PlantedMistake): Change[] => [mutation, ...(mutation.also ? [mutation.also] : [])];
