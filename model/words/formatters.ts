/**
 * Combinators for the tables that format a specification as a flat list of settings, with the keys and units of a stack
 * file. A deploy's dry run and the event history compare two such lists to show what has changed.
 */
import { createHash } from 'node:crypto';
import { formatDuration, formatSize } from '../../lib/units.js';

export interface StackFileSetting {
  /** Such as `['environment', 'PATH']`. */
  path: readonly string[];
  text: string;
  /** The whole value, if `text` leaves something out. */
  exact?: string;
  /** A stack file that does not mention the setting gives it this value. */
  isDefault?: boolean;
}

/** Converts a value to its settings, whose paths are relative to the value. */
export type SettingFormatter<Value> = (value: Value) => StackFileSetting[];
export type FieldFormatters<Message> = { [Field in keyof Message]?: SettingFormatter<NonNullable<Message[Field]>> };

const isSet = <Value>(value: Value): value is NonNullable<Value> => value !== null && value !== undefined;

/**
 * Formats a protobuf message field by field. A field without a formatter appears under its own name, so that a new
 * field is never invisible.
 */
export function message<Message extends object>(
  formatters: FieldFormatters<NoInfer<Message>>,
): SettingFormatter<Message> {
  const formatField = <Field extends keyof Message & string>(field: Field, value: Message[Field]): StackFileSetting[] =>
    isSet(value) ? (formatters[field] ?? at(field))(value) : [];
  return (value) => {
    const fields = Object.keys({ ...formatters, ...value }) as (keyof Message & string)[];
    return fields.flatMap((field) => formatField(field, value[field]));
  };
}

/** Puts the settings from `formatter` under a key such as `deploy.placement`. */
export function at<Value>(key: string, formatter: SettingFormatter<Value> = formatAny): SettingFormatter<Value> {
  return (value) => prefixPaths(key.split('.'), formatter(value));
}

export const prefixPaths = (path: readonly string[], settings: readonly StackFileSetting[]): StackFileSetting[] =>
  settings.map((setting) => ({ ...setting, path: [...path, ...setting.path] }));

export const toSetting = (text: string): StackFileSetting[] => [{ path: [], text }];

/** Leaves a field out of the list of settings. */
export const hidden: SettingFormatter<unknown> = () => [];

/**
 * The default formatter, for any value. As in the .proto files, zero, false and empty values mean that nothing is set.
 */
export function formatAny(value: unknown): StackFileSetting[] {
  if (!value) return [];
  if (value instanceof Uint8Array) return value.length > 0 ? formatDigest(value) : [];
  if (Array.isArray(value)) return list(formatInline)(value);
  if (typeof value !== 'object') return toSetting(formatInline(value));
  const fields = Object.entries(value);
  return fields.length > 0
    ? fields.flatMap(([field, inner]) => prefixPaths([field], formatAny(inner)))
    : toSetting('{}');
}

function formatDigest(data: Uint8Array): StackFileSetting[] {
  const exact = `sha256:${createHash('sha256').update(data).digest('hex')}`;
  return [{ path: [], text: shortenDigests(exact), exact }];
}

export const shortenDigests = (text: string): string => text.replace(/(sha256:[0-9a-f]{12})[0-9a-f]+/g, '$1');

/** What a difference shows for a setting that is missing. */
export const UNSET = 'unset';

/** Returns a value on one line. Text has quotes only if it could be misread without them. */
export function formatInline(value: unknown): string {
  if (typeof value === 'string')
    return /^[\w./:@%+=!*-]+$/.test(value) && value !== UNSET ? value : JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(formatInline).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  return `{${Object.entries(value)
    .flatMap(([field, inner]) => prefixPaths([field], formatAny(inner)))
    .map(({ path, text }) => `${formatSettingKey(path)}: ${text}`)
    .join(', ')}}`;
}

/** Returns `environment.PATH`, or `labels[traefik.enable]` for a name that is not a plain word. */
export const formatSettingKey = ([first = '', ...names]: readonly string[]): string =>
  first + names.map((name) => (/^[\w-]+$/.test(name) ? `.${name}` : `[${name}]`)).join('');

/** Shows the value even if it is zero or false, for fields in which these have a meaning. */
export const always: SettingFormatter<unknown> = (value) => toSetting(formatInline(value));
export const alwaysDuration: SettingFormatter<number> = (nanos) => toSetting(formatDuration(nanos));

const unlessZero =
  (format: (value: number) => string): SettingFormatter<number> =>
  (value) =>
    value === 0 ? [] : toSetting(format(value));
export const duration = unlessZero(formatDuration);
export const size = unlessZero(formatSize);
export const cpus = unlessZero((nanos) => (nanos / 1e9).toFixed(9).replace(/\.?0+$/, ''));
export const percent = unlessZero((value) => `${value}%`);
export const permissions: SettingFormatter<number> = (mode) => toSetting(`0${mode.toString(8).padStart(3, '0')}`);

/** Shows a value of an enumeration as stack files spell it. */
export const enumValue: SettingFormatter<string> = (value) => toSetting(value.replaceAll('_', '-'));

export function withDefault<Value>(
  defaultValue: NoInfer<Value>,
  formatter: SettingFormatter<Value>,
): SettingFormatter<Value> {
  return (value) => formatter(value).map((setting) => ({ ...setting, isDefault: value === defaultValue }));
}

/** Shows a list as one setting. */
export function list<Item>(format: (item: Item) => string): SettingFormatter<readonly Item[]> {
  return (items) => (items.length > 0 ? toSetting(`[${items.map(format).join(', ')}]`) : []);
}

/** Shows each item of a list under its own name. */
export function named<Item>(
  getName: (item: Item) => string,
  formatter: SettingFormatter<Item>,
): SettingFormatter<readonly Item[]> {
  return (items) => items.flatMap((item) => prefixPaths([getName(item)], formatter(item)));
}

/** Shows a mapping whose keys users choose. Empty values are shown too. */
export function mapping(...hiddenKeys: string[]): SettingFormatter<Readonly<Record<string, string>>> {
  return (pairs) =>
    Object.entries(pairs).flatMap(([key, value]) =>
      hiddenKeys.includes(key) ? [] : prefixPaths([key], always(value)),
    );
}
