type Merged<Tables> = Tables extends [infer First, ...infer Rest] ? First & Merged<Rest> : unknown;

/**
 * Merges objects with distinct keys. For hundreds of keys, spread syntax takes ten times as long, at every program
 * start.
 */
export const mergeTables = <Tables extends object[]>(...tables: Tables): Merged<Tables> =>
  Object.assign({}, ...tables) as Merged<Tables>;
