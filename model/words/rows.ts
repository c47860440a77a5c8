/**
 * Combinators for the tables that format a specification as a flat list of settings, with the keys and units of a stack
 * file. Plans and the timeline compare two such lists to show what has changed.
 */
import { createHash } from 'node:crypto';
import { formatDuration, formatSize } from '../../lib/units.js';

export interface Setting {
  /** Such as `['environment', 'PATH']`. */
  path: readonly string[];
  text: string;
  /** The whole value, if `text` leaves something out. */
  exact?: string;
  /** A stack file that does not mention the setting gives it this value. */
  isDefault?: boolean;
}

/** Converts a value to its settings, whose paths are relative to the value. */
export type Row<Value> = (value: Value) => Setting[];
export type Rows<Message> = { [Field in keyof Message]?: Row<NonNullable<Message[Field]>> };

const isSet = <Value>(value: Value): value is NonNullable<Value> => value !== null && value !== undefined;

/**
 * Formats a message field by field. A field without a formatter appears under its own name, so that a new field is
 * never invisible.
 */
export function message<Message extends object>(rows: Rows<NoInfer<Message>>): Row<Message> {
  const settingsOf = <Field extends keyof Message & string>(field: Field, value: Message[Field]): Setting[] =>
    isSet(value) ? (rows[field] ?? at(field))(value) : [];
  return (value) => {
    const fields = Object.keys({ ...rows, ...value }) as (keyof Message & string)[];
    return fields.flatMap((field) => settingsOf(field, value[field]));
  };
}

/** Puts the settings from `formatter` under a key such as `deploy.placement`. */
export function at<Value>(key: string, row: Row<Value> = plain): Row<Value> {
  return (value) => under(key.split('.'), row(value));
}

export const under = (path: readonly string[], settings: readonly Setting[]): Setting[] =>
  settings.map((setting) => ({ ...setting, path: [...path, ...setting.path] }));

export const said = (text: string): Setting[] => [{ path: [], text }];

export const hidden: Row<unknown> = () => [];

/**
 * The default formatter, for any value. As in the .proto files, zero, false and empty values mean that nothing is set.
 */
export function plain(value: unknown): Setting[] {
  if (!value) return [];
  if (value instanceof Uint8Array) return value.length > 0 ? digested(value) : [];
  if (Array.isArray(value)) return list(inline)(value);
  if (typeof value !== 'object') return said(inline(value));
  const fields = Object.entries(value);
  return fields.length > 0 ? fields.flatMap(([field, inner]) => under([field], plain(inner))) : said('{}');
}

function digested(data: Uint8Array): Setting[] {
  const exact = `sha256:${createHash('sha256').update(data).digest('hex')}`;
  return [{ path: [], text: shortDigests(exact), exact }];
}

export const shortDigests = (text: string): string => text.replace(/(sha256:[0-9a-f]{12})[0-9a-f]+/g, '$1');

/** What a difference shows for a setting that is missing. */
export const UNSET = 'unset';

/** Returns a value on one line. Text has quotes only if it could be misread without them. */
export function inline(value: unknown): string {
  if (typeof value === 'string')
    return /^[\w./:@%+=!*-]+$/.test(value) && value !== UNSET ? value : JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(inline).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  return `{${Object.entries(value)
    .flatMap(([field, inner]) => under([field], plain(inner)))
    .map(({ path, text }) => `${keyOf(path)}: ${text}`)
    .join(', ')}}`;
}

/** Returns `environment.PATH`, or `labels[traefik.enable]` for a name that is not a plain word. */
export const keyOf = ([first = '', ...names]: readonly string[]): string =>
  first + names.map((name) => (/^[\w-]+$/.test(name) ? `.${name}` : `[${name}]`)).join('');

/** Shows the value even if it is zero or false, for fields in which these have a meaning. */
export const always: Row<unknown> = (value) => said(inline(value));
export const alwaysDuration: Row<number> = (nanos) => said(formatDuration(nanos));

const unlessZero =
  (format: (value: number) => string): Row<number> =>
  (value) =>
    value === 0 ? [] : said(format(value));
export const duration = unlessZero(formatDuration);
export const size = unlessZero(formatSize);
export const cpus = unlessZero((nanos) => (nanos / 1e9).toFixed(9).replace(/\.?0+$/, ''));
export const percent = unlessZero((value) => `${value}%`);
export const permissions: Row<number> = (mode) => said(`0${mode.toString(8).padStart(3, '0')}`);

/** Shows a value of an enumeration as stack files spell it. */
export const word: Row<string> = (value) => said(value.replaceAll('_', '-'));

export function withDefault<Value>(usual: NoInfer<Value>, row: Row<Value>): Row<Value> {
  return (value) => row(value).map((setting) => ({ ...setting, isDefault: value === usual }));
}

/** Shows a list as one setting. */
export function list<Item>(format: (item: Item) => string): Row<readonly Item[]> {
  return (items) => (items.length > 0 ? said(`[${items.map(format).join(', ')}]`) : []);
}

/** Shows each item of a list under its own name. */
export function named<Item>(nameOf: (item: Item) => string, row: Row<Item>): Row<readonly Item[]> {
  return (items) => items.flatMap((item) => under([nameOf(item)], row(item)));
}

/** Shows a mapping whose keys users choose. Empty values are shown too. */
export function mapping(...hiddenKeys: string[]): Row<Readonly<Record<string, string>>> {
  return (pairs) =>
    Object.entries(pairs).flatMap(([key, value]) => (hiddenKeys.includes(key) ? [] : under([key], always(value))));
}
