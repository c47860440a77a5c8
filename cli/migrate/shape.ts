/** Combinators that validate the shape of JSON from a file that users may have edited. */

/**
 * Returns what is wrong with the value at `path`, or undefined if it is valid. The message never shows the value, which
 * may be a secret.
 */
export type ShapeValidator = (value: unknown, path: string) => string | undefined;

const createValidator =
  (expected: string, isValid: (value: unknown) => boolean): ShapeValidator =>
  (value, path) => {
    if (isValid(value)) return undefined;
    return value === undefined ? `"${path}" is missing` : `"${path}" is not ${expected}`;
  };

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const anObject = createValidator('an object', isObject);
const aList = createValidator('a list', Array.isArray);

export const text = createValidator('a text', (value) => typeof value === 'string');
export const name = createValidator('a name', (value) => typeof value === 'string' && value !== '');
export const flag = createValidator('true or false', (value) => typeof value === 'boolean');
export const base64 = createValidator(
  'base64',
  (value) => typeof value === 'string' && /^[A-Za-z0-9+/\r\n]*={0,2}[\r\n]*$/.test(value),
);

/** Docker writes null for what is not set. */
export const optional =
  (shape: ShapeValidator): ShapeValidator =>
  (value, path) =>
    value === undefined || value === null ? undefined : shape(value, path);

export const list =
  (shape: ShapeValidator): ShapeValidator =>
  (value, path) =>
    Array.isArray(value)
      ? findFirstProblem(value, (item, index) => shape(item, `${path}[${index}]`))
      : aList(value, path);

export const dictionary =
  (shape: ShapeValidator): ShapeValidator =>
  (value, path) =>
    isObject(value)
      ? findFirstProblem(Object.keys(value), (key) => shape(value[key], joinPath(path, key)))
      : anObject(value, path);

/** Other fields may have any value. */
export const objectWith =
  (fields: Readonly<Record<string, ShapeValidator>>): ShapeValidator =>
  (value, path) =>
    isObject(value)
      ? findFirstProblem(Object.entries(fields), ([key, shape]) => shape(value[key], joinPath(path, key)))
      : anObject(value, path);

const joinPath = (path: string, key: string): string => (path === '' ? key : `${path}.${key}`);

function findFirstProblem<Item>(
  items: readonly Item[],
  check: (item: Item, index: number) => string | undefined,
): string | undefined {
  for (const [index, item] of items.entries()) {
    const problem = check(item, index);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
