/** Differences between two protobuf messages, field by field, under the names that `inspect` shows. */
import { isDeepStrictEqual } from 'node:util';
import { toApiJson } from '../../proto/api-json.js';

export interface FieldChange {
  /** Such as `TaskTemplate.ContainerSpec.Env[PATH]`. */
  field: string;
  /** The value in the Engine API's JSON, or null if it is missing. */
  old: unknown;
  new: unknown;
}

/** Limits and reservations for which 0 means none. */
const NONE_AT_ZERO: ReadonlySet<string> = new Set(['NanoCPUs', 'MemoryBytes', 'Pids']);

/**
 * Returns the changes, sorted by field. List items that have a name of their own (variables, mounts, ports, secrets …)
 * are compared one by one. Other lists are compared as a whole.
 */
export function diffFields(old: object | null, next: object | null): FieldChange[] {
  return diffValues(toApiJson(old ?? {}), toApiJson(next ?? {}), '');
}

function diffValues(old: unknown, next: unknown, field: string): FieldChange[] {
  if (isDeepStrictEqual(old, next)) return [];
  const [before, after] = splitBoth(old, next);
  if (!before || !after) return [{ field, old: old ?? null, new: next ?? null }];
  const { parts: oldParts, isList } = before;
  const { parts: newParts } = after;
  const names = [...new Set([...oldParts.keys(), ...newParts.keys()])].sort();
  const changes = names.flatMap((name) =>
    diffValues(oldParts.get(name), newParts.get(name), joinFieldPath(field, name, isList)),
  );
  if (changes.length > 0) return changes;
  // Only the order of a list differs, or one side is missing and the other has no parts.
  return [{ field, old: old ?? null, new: next ?? null }];
}

interface NamedParts {
  parts: ReadonlyMap<string, unknown>;
  isList: boolean;
}

/**
 * Splits both values into named parts, if they can be compared that way. A missing value counts as a value without
 * parts.
 */
function splitBoth(old: unknown, next: unknown): [NamedParts | undefined, NamedParts | undefined] {
  const [before, after] = [splitIntoParts(old), splitIntoParts(next)];
  if (before && after) return before.isList === after.isList ? [before, after] : [undefined, undefined];
  const createEmptyParts = (like: NamedParts | undefined): NamedParts | undefined =>
    like && { parts: new Map(), isList: like.isList };
  if (old === undefined) return [createEmptyParts(after), after];
  return next === undefined ? [before, createEmptyParts(before)] : [undefined, undefined];
}

function splitIntoParts(value: unknown): NamedParts | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (!Array.isArray(value)) {
    const entries = Object.entries(value).filter(([name, part]) => part !== 0 || !NONE_AT_ZERO.has(name));
    return { parts: new Map(entries), isList: false };
  }
  const parts = new Map<string, unknown>();
  for (const item of value) {
    const named = toNamedItem(item);
    if (!named || parts.has(named[0])) return undefined;
    parts.set(...named);
  }
  return { parts, isList: true };
}

/**
 * Returns a list item with its name: a variable's name, the path of a mount, secret or config in the container, a
 * port's numbers and protocol, or the volume that a volume policy (such as backup settings) is for.
 */
function toNamedItem(item: unknown): [name: string, value: unknown] | undefined {
  if (typeof item === 'string') {
    const [, name, value] = /^([A-Za-z_][\w.-]*)=(.*)$/s.exec(item) ?? [];
    return name === undefined ? undefined : [name, value];
  }
  if (typeof item !== 'object' || item === null) return undefined;
  const { Target, File, TargetPort, Protocol, PublishedPort, Name, Service, Source } = item as Partial<
    Record<string, unknown>
  >;
  if (TargetPort !== undefined)
    return [`${toText(PublishedPort ?? 0)}:${toText(TargetPort)}/${toText(Protocol)}`, item];
  const file = typeof File === 'object' && File !== null && 'Name' in File ? File.Name : undefined;
  const name = Target ?? file ?? Service ?? Name ?? Source;
  return typeof name === 'string' ? [name, item] : undefined;
}

const toText = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

function joinFieldPath(field: string, name: string, isList: boolean): string {
  if (isList || !/^\w+$/.test(name)) return `${field}[${name}]`;
  return field === '' ? name : `${field}.${name}`;
}
