/** Whether an engine reads the configuration of an image as we do. */

const STRING = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?/g;

/**
 * Of two keys with the same name, we take the last and Go merges them. Go also ignores their case. `structs`: the objects
 * in `parsed` whose empty fields do not count for us, so that a second spelling could hide in one.
 */
export function hasOneMeaning(text: string, parsed: unknown, structs: readonly object[]): boolean {
  const isUnique = (keys: string[]): boolean =>
    new Set(keys.map((key) => key.toUpperCase().toLowerCase())).size === keys.length;
  return keysIn(text) === keysIn(JSON.stringify(parsed)) && structs.map(Object.keys).every(isUnique);
}

const keysIn = (json: string): number => [...json.matchAll(STRING)].filter(([, , colon]) => colon).length;
