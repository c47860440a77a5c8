/** Validates the JSON types in the parts of a request that have no message in the .proto files. */
import { isObject, unfit } from '../../proto/api-json-read.js';

/** The fields that we read, and their types. */
export type Shape =
  | 'string'
  | 'boolean'
  | { readonly list: Shape }
  | { readonly map: Shape }
  | { readonly fields: Readonly<Record<string, Shape>> };

export const ANY_OBJECT: Shape = { fields: {} };

/**
 * Validates `json`, and removes null wherever the shape gives a type. As in the engine, a field that is null is unset,
 * and null anywhere else is the empty value. Fields that the shape lacks stay as they are. Throws REQUEST_UNFIT.
 */
export function readShaped<T>(shape: Shape, json: unknown, path = ''): T {
  return read(shape, json, path) as T;
}

function read(shape: Shape, json: unknown, path: string): unknown {
  const value = json ?? emptyValue(shape);
  if (typeof shape === 'string') {
    if (typeof value !== shape) throw unfit(path, value, shape === 'string' ? 'a text' : 'true or false');
    return value;
  }
  if ('list' in shape) {
    if (!Array.isArray(value)) throw unfit(path, value, 'a list');
    return value.map((one: unknown, i) => read(shape.list, one, `${path}[${i}]`));
  }
  if (!isObject(value)) throw unfit(path, value, 'an object');
  const entries = Object.entries(value).flatMap(([key, one]: [string, unknown]): [string, unknown][] => {
    const inner = 'map' in shape ? shape.map : Object.hasOwn(shape.fields, key) ? shape.fields[key] : undefined;
    if (!inner) return [[key, one]];
    return one === null && 'fields' in shape ? [] : [[key, read(inner, one, path === '' ? key : `${path}.${key}`)]];
  });
  return Object.fromEntries(entries);
}

function emptyValue(shape: Shape): unknown {
  if (typeof shape === 'string') return shape === 'string' ? '' : false;
  return 'list' in shape ? [] : {};
}
