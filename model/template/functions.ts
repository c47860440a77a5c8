/**
 * The functions that templates may call: those of Go's text/template (except html, js, urlquery, slice and call), and
 * Docker's `join`. Parameters named `at` are offsets in the template's source, for error messages.
 */
import { limits } from '../../lib/limits.js';
import { TemplateError } from './error.js';

/**
 * A map (labels), a struct of the context, a list, a plain value, or nothing: null for an empty
 * value, undefined for a missing key.
 */
export type TemplateValue =
  | string
  | number
  | boolean
  | null
  | undefined
  | readonly TemplateValue[]
  | { readonly [key: string]: TemplateValue };
export type TemplateFunction = (args: readonly TemplateValue[], at: number) => TemplateValue;

export const isList = (value: TemplateValue): value is readonly TemplateValue[] => Array.isArray(value);

/** Empty values are false, as in text/template. */
export function isTruthy(value: TemplateValue): boolean {
  return typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : Boolean(value);
}

/** Formats a value like fmt.Print. */
export function formatTemplateValue(value: TemplateValue): string {
  if (value === undefined) return '<no value>';
  if (value === null) return '<nil>';
  if (typeof value !== 'object') return String(value);
  if (isList(value)) return `[${value.map(formatTemplateValue).join(' ')}]`;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return `map[${entries.map(([key, entry]) => `${key}:${formatTemplateValue(entry)}`).join(' ')}]`;
}

function compare(a: TemplateValue, b: TemplateValue, at: number): number {
  const isOrdered = (value: TemplateValue): value is string | number =>
    typeof value === 'string' || typeof value === 'number';
  if (typeof a !== typeof b || !isOrdered(a) || !isOrdered(b)) {
    throw new TemplateError(at, 'incompatible types for comparison');
  }
  return a < b ? -1 : a > b ? 1 : 0;
}
function isEqual(a: TemplateValue, b: TemplateValue, at: number): boolean {
  if (typeof a !== typeof b || typeof a === 'object') throw new TemplateError(at, 'incompatible types for comparison');
  return a === b;
}
export const requireString = (value: TemplateValue, at: number): string => {
  if (typeof value !== 'string') throw new TemplateError(at, 'wrong type of argument: a string is expected');
  return value;
};

/**
 * Joins the texts of the items. Throws as soon as the result is too long, since a template can double a text many
 * times, and pass it many times in one call.
 */
function joinWithLimit<T>(
  items: readonly T[],
  toText: (item: T, i: number) => string,
  separator: string,
  at: number,
): string {
  let length = 0;
  const parts = items.map((item, i) => {
    const part = toText(item, i);
    length += part.length + separator.length;
    if (length > limits.template_output_max) throw new TemplateError(at, 'makes a text that is longer than the limit');
    return part;
  });
  return parts.join(separator);
}

function printf(args: readonly TemplateValue[], at: number): string {
  const [pattern, ...values] = args;
  let next = 0;
  const takeArgument = (): TemplateValue => {
    const value = values[next++];
    if (value === undefined) throw new TemplateError(at, 'printf has too few arguments');
    return value;
  };
  const expandVerb = (verb: string): string => {
    if (verb === '') throw new TemplateError(at, 'printf knows %s, %d, %v, %t, %q and %%');
    if (verb === '%') return '%';
    return verb === 'q' ? JSON.stringify(formatTemplateValue(takeArgument())) : formatTemplateValue(takeArgument());
  };
  // Every second part is the verb after a "%".
  const parts = requireString(pattern, at).split(/%([sdvtq%]?)/);
  const result = joinWithLimit(parts, (part, i) => (i % 2 === 0 ? part : expandVerb(part)), '', at);
  if (next < values.length) throw new TemplateError(at, 'printf has too many arguments');
  return result;
}

function getListItem(list: readonly TemplateValue[], key: TemplateValue, at: number): TemplateValue {
  const item = typeof key === 'number' ? list[key] : undefined;
  if (item === undefined) throw new TemplateError(at, 'index out of range');
  return item;
}

export const BUILTINS: Readonly<Record<string, TemplateFunction>> = {
  // If no argument short-circuits, the index is -1, which selects the last argument.
  and: (args) => args.at(args.findIndex((value) => !isTruthy(value))) ?? null,
  or: (args) => args.at(args.findIndex(isTruthy)) ?? null,
  not: ([value = null]) => !isTruthy(value),
  eq: ([first, ...others], at) => others.some((other) => isEqual(first, other, at)),
  ne: ([a, b = null], at) => !isEqual(a, b, at),
  lt: ([a, b], at) => compare(a, b, at) < 0,
  le: ([a, b], at) => compare(a, b, at) <= 0,
  gt: ([a, b], at) => compare(a, b, at) > 0,
  ge: ([a, b], at) => compare(a, b, at) >= 0,
  len: ([value = null], at) => {
    if (typeof value === 'string') return Buffer.byteLength(value);
    if (typeof value === 'object') return Object.keys(value ?? {}).length;
    throw new TemplateError(at, 'len of a value that has none');
  },
  /** Returns "" for a missing key of a map, which is Go's zero value. */
  index: ([map = null, ...keys], at) =>
    keys.reduce((value: TemplateValue, key) => {
      if (typeof value !== 'object' || value === null)
        throw new TemplateError(at, "can't index a value that is no map");
      if (isList(value)) return getListItem(value, key, at);
      const name = requireString(key, at);
      return Object.hasOwn(value, name) ? (value[name] ?? '') : '';
    }, map),
  print: (args, at) => joinWithLimit(args, formatTemplateValue, '', at),
  println: (args, at) => `${joinWithLimit(args, formatTemplateValue, ' ', at)}\n`,
  printf,
  join: ([separator, ...parts], at) =>
    joinWithLimit(parts, (part) => requireString(part, at), requireString(separator, at), at),
};
