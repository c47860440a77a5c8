/**
 * Parses the JSON of Docker Engine API clients into our protobuf messages, the reverse of api-json.ts. The .proto files
 * define the fields and their types. As in the engine, names and enum values are case-insensitive, null means unset,
 * and unknown fields are ignored.
 */
import { swarmError, type SwarmError } from '../lib/errors.js';
import { toApiName, ENUM_PREFIX } from './api-json.js';
import { getMessageFields, findEnumValues, type ProtoField } from './messages.js';

interface KnownField {
  name: string;
  field: ProtoField;
  /** Undefined unless the field is an enum. */
  enumValues: readonly string[] | undefined;
}
const fieldCache = new Map<string, ReadonlyMap<string, KnownField>>();

/** Throws REQUEST_UNFIT or BASE64_UNFIT, with the path of the invalid value. */
export function fromApiJson<Input extends object>(message: string, json: unknown, path = ''): Input {
  if (json === undefined || json === null) return {} as Input;
  if (!isObject(json)) throw createInvalidValueError(path, json, 'an object');
  const result: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(json)) {
    const knownField = getFieldsByApiName(message).get(key.toLowerCase());
    if (!knownField || value === null || value === undefined) continue;
    result[knownField.name] = readField(knownField, value, path === '' ? key : `${path}.${key}`);
  }
  return result as Input;
}

function getFieldsByApiName(message: string): ReadonlyMap<string, KnownField> {
  const cached = fieldCache.get(message);
  if (cached) return cached;
  const fields = Object.entries(getMessageFields(message)).map(([name, field]) => {
    return [toApiName(name).toLowerCase(), { name, field, enumValues: findEnumValues(message, field.type) }] as const;
  });
  const byName = new Map(fields);
  fieldCache.set(message, byName);
  return byName;
}

function readField({ field, enumValues }: KnownField, value: unknown, path: string): unknown {
  const read = (item: unknown, itemPath: string): unknown =>
    enumValues ? readEnum(enumValues, item, itemPath) : readValue(field.type, item, itemPath);
  if (field.keyType) {
    if (!isObject(value)) throw createInvalidValueError(path, value, 'an object');
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, read(item ?? '', `${path}.${key}`)]));
  }
  if (field.rule !== 'repeated') return read(value, path);
  if (!Array.isArray(value)) throw createInvalidValueError(path, value, 'a list');
  return value.map((item: unknown, i) => read(item, `${path}[${i}]`));
}

const UINT32_MAX = 2 ** 32 - 1;

function readValue(type: string, value: unknown, path: string): unknown {
  switch (type) {
    case 'string':
      if (typeof value !== 'string') throw createInvalidValueError(path, value, 'a text');
      return value;
    case 'bool':
      if (typeof value !== 'boolean') throw createInvalidValueError(path, value, 'true or false');
      return value;
    case 'double':
      if (!Number.isFinite(value)) throw createInvalidValueError(path, value, 'a number');
      return value;
    case 'bytes':
      if (typeof value !== 'string') throw swarmError('BASE64_UNFIT', { at: 0, field: path });
      return readBytes(value, path);
    case 'uint32':
      if (!Number.isInteger(value) || (value as number) < 0 || (value as number) > UINT32_MAX)
        throw createInvalidValueError(path, value, `a whole number from 0 to ${UINT32_MAX}`);
      return value;
    case 'int64':
    case 'uint64':
      if (!Number.isInteger(value) || (type !== 'int64' && (value as number) < 0))
        throw createInvalidValueError(
          path,
          value,
          type === 'int64' ? 'a whole number' : 'a whole number, zero or more',
        );
      // The encoder would silently change a number that is out of range.
      if ((value as number) < -(2 ** 63) || (value as number) >= (type === 'int64' ? 2 ** 63 : 2 ** 64))
        throw createInvalidValueError(path, value, 'a whole number that fits into 64 bits');
      return value;
    case 'StringList':
      if (!Array.isArray(value)) throw createInvalidValueError(path, value, 'a list');
      return { values: value.map((item: unknown, i) => readValue('string', item, `${path}[${i}]`)) };
  }
  return fromApiJson(type, value, path);
}

function readBytes(text: string, path: string): Buffer {
  const validPrefix = /^[A-Za-z0-9+/\r\n]*={0,2}[\r\n]*/.exec(text)?.[0] ?? '';
  if (validPrefix.length < text.length) throw swarmError('BASE64_UNFIT', { at: validPrefix.length, field: path });
  return Buffer.from(text, 'base64');
}

/** Returns an enumeration's value. "" means unset, as in the engine. */
function readEnum(enumValues: readonly string[], value: unknown, path: string): string | undefined {
  if (value === '') return undefined;
  const toApiSpelling = (enumValue: string): string => enumValue.replace(ENUM_PREFIX, '').replaceAll('_', '-');
  const normalized = typeof value === 'string' ? value.replaceAll('_', '-').toLowerCase() : undefined;
  const match = enumValues.find((enumValue) => toApiSpelling(enumValue) === normalized);
  if (match) return match;
  throw createInvalidValueError(path, value, `one of ${enumValues.map(toApiSpelling).join(', ')}`);
}

export const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !JSON.isRawJSON(value);

/** Returns the error for a value of the wrong type. */
export function createInvalidValueError(field: string, value: unknown, expected: string): SwarmError {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
  return swarmError('REQUEST_UNFIT', { field: field || 'request body', value: text.slice(0, 200), expected });
}
