/** Keys in the form for users: a prefix, and the base64 of 32 bytes without padding. Unlock keys are as in Docker. */
import { swarmError } from '../lib/errors.js';
import { SEAL_KEY_BYTES } from '../lib/seal.js';

const UNLOCK_PREFIX = 'SWMKEY-1-';
/** Differs, since scripts look for the unlock key in the output of `init`. */
const RECOVERY_PREFIX = 'SWMREC-1-';

const formatKey = (prefix: string, key: Uint8Array): string =>
  prefix + Buffer.from(key).toString('base64').replace(/=+$/, '');

/** Ignores white space around the key, which may come from pasting. */
function parseKey(prefix: string, text: string, code: 'UNLOCK_KEY_FORMAT' | 'RECOVERY_KEY_FORMAT'): Uint8Array {
  const encoded = text.trim();
  const key = Buffer.from(encoded.slice(prefix.length), 'base64');
  // The error omits the text, which may be a secret with a typo.
  if (key.length !== SEAL_KEY_BYTES || formatKey(prefix, key) !== encoded) throw swarmError(code, {});
  return key;
}

export const formatUnlockKey = (key: Uint8Array): string => formatKey(UNLOCK_PREFIX, key);
export const formatRecoveryKey = (key: Uint8Array): string => formatKey(RECOVERY_PREFIX, key);

/** Throws UNLOCK_KEY_FORMAT. */
export const parseUnlockKey = (text: string): Uint8Array => parseKey(UNLOCK_PREFIX, text, 'UNLOCK_KEY_FORMAT');
/** Throws RECOVERY_KEY_FORMAT. */
export const parseRecoveryKey = (text: string): Uint8Array => parseKey(RECOVERY_PREFIX, text, 'RECOVERY_KEY_FORMAT');
