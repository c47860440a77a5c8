/** Parses the query parameters of a request, in all forms that Docker's clients use. */
import { swarmError } from '../../lib/errors.js';

/** The values that a list is filtered by, for each key. */
export type QueryFilters = Record<string, { values: string[] }>;

/** Values that mean false. All others mean true, such as `1`, `true` and `True` from the various SDKs. */
const FALSE_VALUES: ReadonlySet<string> = new Set(['', '0', 'no', 'false', 'none']);

export function parseFlag(query: URLSearchParams, name: string): boolean {
  return !FALSE_VALUES.has((query.get(name) ?? '').trim().toLowerCase());
}

/** Returns the version of the object that a change is based on. Throws REQUEST_UNFIT. */
export function parseObjectVersion(query: URLSearchParams): number {
  const text = query.get('version') ?? '';
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw swarmError('REQUEST_UNFIT', {
    field: 'version',
    value: text,
    expected: 'the Version.Index of what is changed',
  });
}

/** Accepts `{"name":["a"]}` and `{"name":{"a":true}}`, which mean the same. Throws REQUEST_UNFIT. */
export function parseFilters(query: URLSearchParams): QueryFilters {
  const text = query.get('filters') ?? '';
  if (text === '') return {};
  const createError = (): Error =>
    swarmError('REQUEST_UNFIT', { field: 'filters', value: text.slice(0, 200), expected: 'such as {"name":["web"]}' });
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    throw createError();
  }
  if (typeof parsed !== 'object' || Array.isArray(parsed)) throw createError();
  const entries = Object.entries(parsed ?? {}).map(([key, value]: [string, unknown]) => {
    if (typeof value !== 'object' || value === null) throw createError();
    const values: unknown[] = Array.isArray(value) ? value : Object.keys(value);
    // Some clients send numbers and booleans without quotes.
    if (values.some((item) => typeof item === 'object' && item !== null)) throw createError();
    return [key, { values: values.map(String) }] as const;
  });
  return Object.fromEntries(entries.filter(([, { values }]) => values.length > 0));
}

/** Returns filters in the form that every engine accepts. */
export function formatFilters(filters: QueryFilters): string {
  const sets = Object.entries(filters).map(([key, { values }]) => [
    key,
    Object.fromEntries(values.map((value) => [value, true])),
  ]);
  return JSON.stringify(Object.fromEntries(sets));
}
