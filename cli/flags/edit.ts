/**
 * Flags that edit a list in a service's specification. One definition yields `--env` for `service create`, and
 * `--env-add` and `--env-rm` for `service update`.
 */
import { list, type Flag } from './define.js';
import type { Draft } from './draft.js';

export interface Edit {
  /** The name without dashes, such as "env" for `--env`. */
  name: string;
  short?: string;
  /** The placeholder for the flag's value in the help. */
  takes: string;
  /** Docker's descriptions of the `service create` flag, the -add flag and the -rm flag. */
  says: string;
  addSays: string;
  rmSays: string;
  /** The placeholder for the value of the -rm flag. */
  rmTakes: string;
  add: (draft: Draft, values: string[], flag: string) => void;
  /**
   * Returns the values that matched nothing. These cause only a warning, because scripts may remove what is already
   * gone. If nothing matches, the specification must stay unchanged, or tasks would restart.
   */
  remove: (draft: Draft, values: string[], flag: string) => readonly Missed[];
}

/** A value of an -rm flag that matched nothing, optionally with a hint for the user. */
export type Missed = string | { value: string; hint: string };

export function createFlags(edits: readonly Edit[]): Flag<Draft>[] {
  return edits.map(({ name, short, takes, says, add }) =>
    list(`${short === undefined ? '' : `-${short}, `}--${name} <${takes}>`, says, add),
  );
}

/** Removals come first, so that one command can replace an entry. */
export function updateFlags(edits: readonly Edit[]): Flag<Draft>[] {
  return [
    ...edits.map(({ name, rmTakes, rmSays, remove }) =>
      list<Draft>(`--${name}-rm <${rmTakes}>`, rmSays, (draft, values, flag) => {
        for (const missed of remove(draft, values, flag)) draft.warnings.push(missedWarning(flag, missed));
      }),
    ),
    ...edits.map(({ name, takes, addSays, add }) => list<Draft>(`--${name}-add <${takes}>`, addSays, add)),
  ];
}

export function missedWarning(flag: string, missed: Missed): string {
  const { value, hint } = typeof missed === 'string' ? { value: missed, hint: '' } : missed;
  return `${flag} ${value} found nothing to remove${hint && `: ${hint}`}`;
}

/** Removes, in place, the items that match any of `values`. Returns the values that matched no item. */
export function takeOut<T>(
  items: T[],
  values: readonly string[],
  names: (value: string, item: T) => boolean,
): string[] {
  const missed = values.filter((value) => !items.some((item) => names(value, item)));
  items.splice(0, items.length, ...without(items, (item) => values.some((value) => names(value, item))));
  return missed;
}

/** Deletes `keys` from `pairs`. Returns the keys that did not exist. */
export function takeOutKeys(pairs: Record<string, string>, keys: readonly string[]): string[] {
  const missed = keys.filter((key) => !Object.hasOwn(pairs, key));
  for (const key of keys) delete pairs[key];
  return missed;
}

export const isSame = (value: string, item: string): boolean => value === item;
export const without = <T>(items: readonly T[], drop: (item: T) => boolean): T[] => items.filter((item) => !drop(item));
export const union = (items: readonly string[], more: readonly string[]): string[] => [...new Set([...items, ...more])];

/** Returns `items` with `added` appended. An added item replaces an existing item with the same key. */
export function replaceBy<T>(items: readonly T[], added: readonly T[], keyOf: (item: T) => string): T[] {
  const keys = new Set(added.map(keyOf));
  return [...without(items, (item) => keys.has(keyOf(item))), ...added];
}
