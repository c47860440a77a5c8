/**
 * Parses the JSON of Docker Engine API clients into our protobuf messages, the reverse of api-json.ts. The .proto files
 * define the fields and their types. As in the engine, names and enum values are case-insensitive, null means unset,
 * and unknown fields are ignored.
 */
import { swarmError, type SwarmError } from '../lib/errors.js';
import { apiName, PREFIX } from './api-json.js';
import { fieldsOf, wordsOf, type Field } from './messages.js';

interface KnownField {
  name: string;
  field: Field;
  /** Undefined unless the field is an enum. */
  words: readonly string[] | undefined;
}
const known = new Map<string, ReadonlyMap<string, KnownField>>();

/** Throws REQUEST_UNFIT or BASE64_UNFIT, with the path of the invalid value. */
export function fromApiJson<Input extends object>(message: string, json: unknown, path = ''): Input {
  if (json === undefined || json === null) return {} as Input;
  if (!isObject(json)) throw unfit(path, json, 'an object');
  const found: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(json)) {
    const hit = fieldsByApiName(message).get(key.toLowerCase());
    if (!hit || value === null || value === undefined) continue;
    found[hit.name] = readField(hit, value, path === '' ? key : `${path}.${key}`);
  }
  return found as Input;
}

function fieldsByApiName(message: string): ReadonlyMap<string, KnownField> {
  const before = known.get(message);
  if (before) return before;
  const fields = Object.entries(fieldsOf(message)).map(([name, field]) => {
    return [apiName(name).toLowerCase(), { name, field, words: wordsOf(message, field.type) }] as const;
  });
  const made = new Map(fields);
  known.set(message, made);
  return made;
}

function readField({ field, words }: KnownField, value: unknown, path: string): unknown {
  const read = (one: unknown, at: string): unknown =>
    words ? readWord(words, one, at) : readValue(field.type, one, at);
  if (field.keyType) {
    if (!isObject(value)) throw unfit(path, value, 'an object');
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, read(one ?? '', `${path}.${key}`)]));
  }
  if (field.rule !== 'repeated') return read(value, path);
  if (!Array.isArray(value)) throw unfit(path, value, 'a list');
  return value.map((one: unknown, i) => read(one, `${path}[${i}]`));
}

const UINT32_MAX = 2 ** 32 - 1;

function readValue(type: string, value: unknown, path: string): unknown {
  switch (type) {
    case 'string':
      if (typeof value !== 'string') throw unfit(path, value, 'a text');
      return value;
    case 'bool':
      if (typeof value !== 'boolean') throw unfit(path, value, 'true or false');
      return value;
    case 'double':
      if (!Number.isFinite(value)) throw unfit(path, value, 'a number');
      return value;
    case 'bytes':
      if (typeof value !== 'string') throw swarmError('BASE64_UNFIT', { at: 0, field: path });
      return readBytes(value, path);
    case 'uint32':
      if (!Number.isInteger(value) || (value as number) < 0 || (value as number) > UINT32_MAX)
        throw unfit(path, value, `a whole number from 0 to ${UINT32_MAX}`);
      return value;
    case 'int64':
    case 'uint64':
      if (!Number.isInteger(value) || (type !== 'int64' && (value as number) < 0))
        throw unfit(path, value, type === 'int64' ? 'a whole number' : 'a whole number, zero or more');
      // The encoder would silently change a number that is out of range.
      if ((value as number) < -(2 ** 63) || (value as number) >= (type === 'int64' ? 2 ** 63 : 2 ** 64))
        throw unfit(path, value, 'a whole number that fits into 64 bits');
      return value;
    case 'StringList':
      if (!Array.isArray(value)) throw unfit(path, value, 'a list');
      return { values: value.map((one: unknown, i) => readValue('string', one, `${path}[${i}]`)) };
  }
  return fromApiJson(type, value, path);
}

function readBytes(text: string, path: string): Buffer {
  const fits = /^[A-Za-z0-9+/\r\n]*={0,2}[\r\n]*/.exec(text)?.[0] ?? '';
  if (fits.length < text.length) throw swarmError('BASE64_UNFIT', { at: fits.length, field: path });
  return Buffer.from(text, 'base64');
}

/** Returns an enumeration's value. "" means unset, as in the engine. */
function readWord(words: readonly string[], value: unknown, path: string): string | undefined {
  if (value === '') return undefined;
  const spoken = (word: string): string => word.replace(PREFIX, '').replaceAll('_', '-');
  const said = typeof value === 'string' ? value.replaceAll('_', '-').toLowerCase() : undefined;
  const found = words.find((word) => spoken(word) === said);
  if (found) return found;
  throw unfit(path, value, `one of ${words.map(spoken).join(', ')}`);
}

export const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns the error for a value of the wrong type. */
export function unfit(field: string, value: unknown, expected: string): SwarmError {
  const shown = typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
  return swarmError('REQUEST_UNFIT', { field: field || 'request body', value: shown.slice(0, 200), expected });
}
