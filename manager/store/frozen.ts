import { copyIfView } from '../../lib/own-buffers.js';

/**
 * Returns a deeply frozen copy of an object for the cluster store, whose readers all share the stored objects.
 *
 * The object literal must not begin with the spread. Otherwise V8 gives each object a hidden class of its own when it
 * is frozen, which takes memory, and makes a search through the objects several times slower.
 */
export const toFrozenCopy = <T extends { id: string }>(object: T): T =>
  deepFreeze({ id: object.id, ...(object as object) }) as T;

/**
 * Buffers cannot be frozen. They are copied, or a small secret would keep its whole raft entry or snapshot in memory.
 */
function deepFreeze<T extends object>(value: T): T {
  if (Object.isFrozen(value) || ArrayBuffer.isView(value)) return value;
  for (const key in value) {
    const part = value[key];
    if (Buffer.isBuffer(part)) value[key] = copyIfView(part) as typeof part;
    else if (typeof part === 'object' && part !== null) deepFreeze(part);
  }
  return Object.freeze(value);
}
