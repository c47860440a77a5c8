/** Differences between two messages, field by field, under the names that `inspect` shows. */
import { isDeepStrictEqual } from 'node:util';
import { toApiJson } from '../../proto/api-json.js';

export interface Change {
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
export function changesBetween(old: object | null, next: object | null): Change[] {
  return compare(toApiJson(old ?? {}), toApiJson(next ?? {}), '');
}

function compare(old: unknown, next: unknown, field: string): Change[] {
  if (isDeepStrictEqual(old, next)) return [];
  const [before, after] = asParts(old, next);
  if (!before || !after) return [{ field, old: old ?? null, new: next ?? null }];
  const { parts: was, isList } = before;
  const { parts: is } = after;
  const names = [...new Set([...was.keys(), ...is.keys()])].sort();
  const changes = names.flatMap((name) => compare(was.get(name), is.get(name), join(field, name, isList)));
  if (changes.length > 0) return changes;
  // Only the order of a list differs, or one side is missing and the other has no parts.
  return [{ field, old: old ?? null, new: next ?? null }];
}

interface Parts {
  parts: ReadonlyMap<string, unknown>;
  isList: boolean;
}

/**
 * Splits both values into named parts, if they can be compared that way. A missing value counts as a value without
 * parts.
 */
function asParts(old: unknown, next: unknown): [Parts | undefined, Parts | undefined] {
  const [before, after] = [partsOf(old), partsOf(next)];
  if (before && after) return before.isList === after.isList ? [before, after] : [undefined, undefined];
  const nothing = (like: Parts | undefined): Parts | undefined => like && { parts: new Map(), isList: like.isList };
  if (old === undefined) return [nothing(after), after];
  return next === undefined ? [before, nothing(before)] : [undefined, undefined];
}

function partsOf(value: unknown): Parts | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (!Array.isArray(value)) {
    const said = Object.entries(value).filter(([name, part]) => part !== 0 || !NONE_AT_ZERO.has(name));
    return { parts: new Map(said), isList: false };
  }
  const parts = new Map<string, unknown>();
  for (const item of value) {
    const named = namedItem(item);
    if (!named || parts.has(named[0])) return undefined;
    parts.set(...named);
  }
  return { parts, isList: true };
}

/**
 * Returns a list item with its name: a variable's name, the path of a mount, secret or config in the container, a
 * port's numbers and protocol, or the volume of a policy.
 */
function namedItem(item: unknown): [name: string, value: unknown] | undefined {
  if (typeof item === 'string') {
    const [, name, value] = /^([A-Za-z_][\w.-]*)=(.*)$/s.exec(item) ?? [];
    return name === undefined ? undefined : [name, value];
  }
  if (typeof item !== 'object' || item === null) return undefined;
  const { Target, File, TargetPort, Protocol, PublishedPort, Name, Service, Source } = item as Partial<
    Record<string, unknown>
  >;
  if (TargetPort !== undefined) return [`${text(PublishedPort ?? 0)}:${text(TargetPort)}/${text(Protocol)}`, item];
  const file = typeof File === 'object' && File !== null && 'Name' in File ? File.Name : undefined;
  const name = Target ?? file ?? Service ?? Name ?? Source;
  return typeof name === 'string' ? [name, item] : undefined;
}

const text = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

function join(field: string, name: string, isList: boolean): string {
  if (isList || !/^\w+$/.test(name)) return `${field}[${name}]`;
  return field === '' ? name : `${field}.${name}`;
}
