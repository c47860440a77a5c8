import { copyIfView } from '../../lib/own-buffers.js';

/**
 * Returns a deeply frozen copy of an object for the cluster store, whose readers all share the stored objects.
 *
 * The object literal must not begin with the spread. Otherwise V8 gives each object a hidden class of its own when it
 * is frozen, which takes memory, and makes a search through the objects several times slower.
 */
export const toFrozenCopy = <T extends { id: string }>(object: T): T =>
  deepFreeze({ id: object.id, ...(object as object) }) as T;

function deepFreeze<T extends object>(value: T): T {
  if (Object.isFrozen(value)) return value;
  let hasBytes = false;
  // A loop over the keys takes twice as long, and every write of the store passes here.
  for (const part of Object.values(value) as unknown[]) {
    if (typeof part !== 'object' || part === null) continue;
    if (ArrayBuffer.isView(part)) hasBytes = true;
    else deepFreeze(part);
  }
  if (hasBytes) copyBuffers(value as Record<string, unknown>);
  return Object.freeze(value);
}

/** Buffers cannot be frozen. They are copied, or a small secret would keep its whole raft entry or snapshot in memory. */
function copyBuffers(parent: Record<string, unknown>): void {
  for (const [key, part] of Object.entries(parent)) if (Buffer.isBuffer(part)) parent[key] = copyIfView(part);
}
