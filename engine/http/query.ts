/** Parses the query parameters of a request, in all forms that Docker's clients use. */
import { swarmError } from '../../lib/errors.js';

/** The values that a list is filtered by, for each key. */
export type Filters = Record<string, { values: string[] }>;

/** Values that mean false. All others mean true, such as `1`, `true` and `True` from the various SDKs. */
const UNSET: ReadonlySet<string> = new Set(['', '0', 'no', 'false', 'none']);

export function flag(query: URLSearchParams, name: string): boolean {
  return !UNSET.has((query.get(name) ?? '').trim().toLowerCase());
}

/** Returns the version of the object that a change is based on. Throws REQUEST_UNFIT. */
export function versionOf(query: URLSearchParams): number {
  const text = query.get('version') ?? '';
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw swarmError('REQUEST_UNFIT', {
    field: 'version',
    value: text,
    expected: 'the Version.Index of what is changed',
  });
}

/** Accepts `{"name":["a"]}` and `{"name":{"a":true}}`, which mean the same. Throws REQUEST_UNFIT. */
export function filters(query: URLSearchParams): Filters {
  const text = query.get('filters') ?? '';
  if (text === '') return {};
  const unreadable = (): Error =>
    swarmError('REQUEST_UNFIT', { field: 'filters', value: text.slice(0, 200), expected: 'such as {"name":["web"]}' });
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    throw unreadable();
  }
  if (typeof parsed !== 'object' || Array.isArray(parsed)) throw unreadable();
  const entries = Object.entries(parsed ?? {}).map(([key, value]: [string, unknown]) => {
    if (typeof value !== 'object' || value === null) throw unreadable();
    const values: unknown[] = Array.isArray(value) ? value : Object.keys(value);
    // Some clients send numbers and booleans without quotes.
    if (values.some((one) => typeof one === 'object' && one !== null)) throw unreadable();
    return [key, { values: values.map(String) }] as const;
  });
  return Object.fromEntries(entries.filter(([, { values }]) => values.length > 0));
}

/** Returns filters in the form that every engine accepts. */
export function filtersText(wanted: Filters): string {
  const sets = Object.entries(wanted).map(([key, { values }]) => [
    key,
    Object.fromEntries(values.map((one) => [one, true])),
  ]);
  return JSON.stringify(Object.fromEntries(sets));
}
