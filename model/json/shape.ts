/** Validates the JSON types in the parts of a request that have no message in the .proto files. */
import { isObject, createInvalidValueError } from '../../proto/api-json-read.js';

/** The fields that we read, and their types. */
export type JsonShape =
  | 'string'
  | 'boolean'
  | { readonly list: JsonShape }
  | { readonly map: JsonShape }
  | { readonly fields: Readonly<Record<string, JsonShape>> };

export const ANY_OBJECT: JsonShape = { fields: {} };

/**
 * Validates `json` against the shape, and treats null as Docker Engine does: a field that is null is removed, and null
 * anywhere else becomes the empty value of its type. Fields that the shape does not list stay as they are. Throws
 * REQUEST_UNFIT.
 */
export function parseWithShape<T>(shape: JsonShape, json: unknown): T {
  return parseValue(shape, json, '') as T;
}

function parseValue(shape: JsonShape, json: unknown, path: string): unknown {
  const value = json ?? createEmptyValue(shape);
  if (typeof shape === 'string') {
    if (typeof value !== shape)
      throw createInvalidValueError(path, value, shape === 'string' ? 'a text' : 'true or false');
    return value;
  }
  if ('list' in shape) {
    if (!Array.isArray(value)) throw createInvalidValueError(path, value, 'a list');
    return value.map((item: unknown, i) => parseValue(shape.list, item, `${path}[${i}]`));
  }
  if (!isObject(value)) throw createInvalidValueError(path, value, 'an object');
  const entries = Object.entries(value).flatMap(([key, item]: [string, unknown]): [string, unknown][] => {
    const itemShape = 'map' in shape ? shape.map : Object.hasOwn(shape.fields, key) ? shape.fields[key] : undefined;
    if (!itemShape) return [[key, item]];
    return item === null && 'fields' in shape
      ? []
      : [[key, parseValue(itemShape, item, path === '' ? key : `${path}.${key}`)]];
  });
  return Object.fromEntries(entries);
}

function createEmptyValue(shape: JsonShape): unknown {
  if (typeof shape === 'string') return shape === 'string' ? '' : false;
  return 'list' in shape ? [] : {};
}
