/**
 * Freezes a stored value, since other code refers to it. Bytes (certificates) cannot be frozen and stay as they are.
 */
export function frozen<T extends object>(value: T): T {
  if (Object.isFrozen(value) || ArrayBuffer.isView(value)) return value;
  for (const key in value) {
    const part = value[key];
    if (typeof part === 'object' && part !== null) frozen(part);
  }
  return Object.freeze(value);
}
