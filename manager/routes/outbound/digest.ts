import { createHash } from 'node:crypto';

/** Returns a short hash of the parts. It changes with them, and does not reveal them. */
export const computeShortDigest = (parts: readonly string[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 25);
