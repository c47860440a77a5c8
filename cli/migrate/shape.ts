/** Combinators that validate the shape of JSON from a file that users may have edited. */

/**
 * Returns what is wrong with the value at `path`, or undefined if it is valid. The message never shows the value, which
 * may be a secret.
 */
export type Shape = (value: unknown, path: string) => string | undefined;

const is =
  (expected: string, fits: (value: unknown) => boolean): Shape =>
  (value, path) => {
    if (fits(value)) return undefined;
    return value === undefined ? `"${path}" is missing` : `"${path}" is not ${expected}`;
  };

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const anObject = is('an object', isObject);
const aList = is('a list', Array.isArray);

export const text = is('a text', (value) => typeof value === 'string');
export const name = is('a name', (value) => typeof value === 'string' && value !== '');
export const flag = is('true or false', (value) => typeof value === 'boolean');
export const base64 = is(
  'base64',
  (value) => typeof value === 'string' && /^[A-Za-z0-9+/\r\n]*={0,2}[\r\n]*$/.test(value),
);

/** Docker writes null for what is not set. */
export const optional =
  (shape: Shape): Shape =>
  (value, path) =>
    value === undefined || value === null ? undefined : shape(value, path);

export const listOf =
  (shape: Shape): Shape =>
  (value, path) =>
    Array.isArray(value) ? first(value, (one, at) => shape(one, `${path}[${at}]`)) : aList(value, path);

export const mapOf =
  (shape: Shape): Shape =>
  (value, path) =>
    isObject(value) ? first(Object.keys(value), (key) => shape(value[key], below(path, key))) : anObject(value, path);

/** Other fields may have any value. */
export const objectWith =
  (fields: Readonly<Record<string, Shape>>): Shape =>
  (value, path) =>
    isObject(value)
      ? first(Object.entries(fields), ([key, shape]) => shape(value[key], below(path, key)))
      : anObject(value, path);

const below = (path: string, key: string): string => (path === '' ? key : `${path}.${key}`);

function first<One>(all: readonly One[], check: (one: One, at: number) => string | undefined): string | undefined {
  for (const [at, one] of all.entries()) {
    const problem = check(one, at);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
