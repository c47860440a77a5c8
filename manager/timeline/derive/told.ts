/** What the files of this folder share. */
import type { Note } from '../../../model/timeline/types.js';
import type { Difference } from '../../../model/words/differences.js';
import { nameOf } from '../../features/levels.js';
import type { Kind, StoreEvent, StoreView } from '../../store/types.js';

/** What an event tells. Facts that are empty, zero or false are left out. */
export interface Told extends Omit<Note, 'facts' | 'differences'> {
  facts?: Readonly<Record<string, string | number | boolean | undefined>>;
  differences?: readonly Difference[];
}

/** The whole commit, and the store right after it. */
export interface Context {
  events: readonly StoreEvent[];
  view: StoreView;
}

export type EventOf<K extends Kind> = Extract<StoreEvent, { kind: K }>;

/** Returns the id of a node that is gone. */
export function nodeNamed(view: StoreView, id: string): string {
  const node = view.nodes.get(id);
  return node ? nameOf(node) : id;
}
