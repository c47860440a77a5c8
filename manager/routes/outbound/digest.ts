import { createHash } from 'node:crypto';

/** Returns a short text that changes with the parts, and does not reveal them. */
export const digestOf = (parts: readonly string[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 25);
