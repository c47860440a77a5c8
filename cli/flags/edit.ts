/**
 * Flags that edit a list in a service's specification. One definition yields `--env` for `service create`, and
 * `--env-add` and `--env-rm` for `service update`. A `ServiceDraft` holds the specification while the flags change it.
 */
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import { listFlag, type FlagDefinition } from './define.js';
import type { ServiceDraft } from './draft.js';

export interface ListEdit {
  /** The name without dashes, such as "env" for `--env`. */
  name: string;
  short?: string;
  /** The placeholder for the flag's value in the help. */
  valueName: string;
  /** Docker's descriptions of the `service create` flag, the -add flag and the -rm flag. */
  help: string;
  addHelp: string;
  rmHelp: string;
  /** The placeholder for the value of the -rm flag. */
  rmValueName: string;
  add: (draft: ServiceDraft, values: string[], flag: string) => void;
  /**
   * Returns the values that matched nothing. These cause only a warning, because scripts may remove what is already
   * gone. If nothing matches, the specification must stay unchanged, or tasks would restart.
   */
  remove: (draft: ServiceDraft, values: string[], flag: string) => readonly UnmatchedValue[];
}

/** A value of an -rm flag that matched nothing, optionally with a hint for the user. */
export type UnmatchedValue = string | { value: string; hint: string };

export function buildCreateFlags(edits: readonly ListEdit[]): FlagDefinition<ServiceDraft>[] {
  return edits.map(({ name, short, valueName, help, add }) =>
    listFlag(`${short === undefined ? '' : `-${short}, `}--${name} <${valueName}>`, help, add),
  );
}

/** Removals come first, so that one command can replace an entry. */
export function buildUpdateFlags(edits: readonly ListEdit[]): FlagDefinition<ServiceDraft>[] {
  return [
    ...edits.map(({ name, rmValueName, rmHelp, remove }) =>
      listFlag<ServiceDraft>(`--${name}-rm <${rmValueName}>`, rmHelp, (draft, values, flag) => {
        for (const unmatched of remove(draft, values, flag))
          draft.warnings.push(formatUnmatchedWarning(flag, unmatched));
      }),
    ),
    ...edits.map(({ name, valueName, addHelp, add }) =>
      listFlag<ServiceDraft>(`--${name}-add <${valueName}>`, addHelp, add),
    ),
  ];
}

export function formatUnmatchedWarning(flag: string, unmatched: UnmatchedValue): Warning {
  const { value, hint } = typeof unmatched === 'string' ? { value: unmatched, hint: '' } : unmatched;
  return createWarning('flag_matches_nothing', `${flag} ${value} found nothing to remove${hint && `: ${hint}`}`);
}

/** Removes, in place, the items that match any of `values`. Returns the values that matched no item. */
export function removeMatching<T>(
  items: T[],
  values: readonly string[],
  matches: (value: string, item: T) => boolean,
): string[] {
  const unmatched = values.filter((value) => !items.some((item) => matches(value, item)));
  items.splice(0, items.length, ...without(items, (item) => values.some((value) => matches(value, item))));
  return unmatched;
}

/** Deletes `keys` from `pairs`. Returns the keys that did not exist. */
export function removeKeys(pairs: Record<string, string>, keys: readonly string[]): string[] {
  const unmatched = keys.filter((key) => !Object.hasOwn(pairs, key));
  for (const key of keys) delete pairs[key];
  return unmatched;
}

export const isSame = (value: string, item: string): boolean => value === item;
export const without = <T>(items: readonly T[], shouldDrop: (item: T) => boolean): T[] =>
  items.filter((item) => !shouldDrop(item));
export const union = (items: readonly string[], more: readonly string[]): string[] => [...new Set([...items, ...more])];

/** Returns `items` with `added` appended. An added item replaces an existing item with the same key. */
export function upsertBy<T>(items: readonly T[], added: readonly T[], getKey: (item: T) => string): T[] {
  const keys = new Set(added.map(getKey));
  return [...without(items, (item) => keys.has(getKey(item))), ...added];
}
