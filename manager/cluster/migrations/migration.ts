/** What a migration is, and helpers for the usual ones. */
import { isSameMessage } from '../../../proto/objects.js';
import type { StoreKind } from '../../store/kinds.js';
import type { ObjectOf, StoreChange, StoreView } from '../../store/types.js';

/**
 * Returns the changes that one stored object needs, which are committed together. It is pure, and returns none once
 * they are stored.
 */
export type MigrationPlanner<K extends StoreKind> = (object: ObjectOf[K], view: StoreView) => StoreChange[];

export interface Migration {
  /** Names the migration in the log. */
  name: string;
  /** The cluster's feature level for which the migration waits. Unset if the last release can read its result. */
  level?: number;
  /** Each object of these kinds is visited, one kind after the other. */
  plan: { [K in StoreKind]?: MigrationPlanner<K> };
}

type Converters = { [K in StoreKind]?: (object: ObjectOf[K], view: StoreView) => ObjectOf[K] };

/** Returns a plan that replaces each object by what its kind's function returns, unless that is the same. */
export function planRewrites(converters: Converters): Migration['plan'] {
  const createPlanner =
    <K extends StoreKind>(kind: K): MigrationPlanner<K> =>
    (stored, view) => {
      const object = converters[kind]?.(stored, view) ?? stored;
      return isSameMessage(object, stored) ? [] : [{ action: 'update', kind, object } as StoreChange];
    };
  return Object.fromEntries((Object.keys(converters) as StoreKind[]).map((kind) => [kind, createPlanner(kind)]));
}
