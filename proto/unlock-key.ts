/** Unlock keys in the form for users: SWMKEY-1-<base64 of 32 bytes without padding>, as in Docker. */
import { swarmError } from '../lib/errors.js';
import { SEAL_KEY_BYTES } from '../lib/seal.js';

const PREFIX = 'SWMKEY-1-';

export function formatUnlockKey(key: Uint8Array): string {
  return PREFIX + Buffer.from(key).toString('base64').replace(/=+$/, '');
}

/** Throws UNLOCK_KEY_FORMAT. Ignores white space around the key, which may come from pasting. */
export function parseUnlockKey(text: string): Uint8Array {
  const encoded = text.trim();
  const key = Buffer.from(encoded.slice(PREFIX.length), 'base64');
  if (!encoded.startsWith(PREFIX) || key.length !== SEAL_KEY_BYTES || formatUnlockKey(key) !== encoded) {
    throw swarmError('UNLOCK_KEY_FORMAT', {}); // omits the text, which may be a secret with a typo
  }
  return key;
}
