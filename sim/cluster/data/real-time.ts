/** Takes out the work of backup sets and commands that ends by real time, since a seed would not replay with it. */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import type { Cancel } from '../../../lib/clock.js';
// The product loads these at their first use.
import '../../../cli/build/build-stack.js';
import '../../../manager/services/backup-sets/execute-operation.js';

type Scrypt = (
  key: string,
  salt: Uint8Array,
  bytes: number,
  cost: object,
  done: (error: Error | null, key: Buffer) => void,
) => void;

/**
 * The key that seals a set is derived on another thread, and PostgreSQL's verifiers of passwords take a twentieth of a
 * seed's time. Until cancelled, both are derived at once, at the lowest cost.
 */
export function deriveKeysAtOnce(): Cancel {
  const { scrypt, scryptSync, pbkdf2Sync } = crypto;
  const use = (functions: { scrypt: Scrypt; pbkdf2Sync: typeof pbkdf2Sync }): void => {
    Object.assign(crypto, functions);
    syncBuiltinESMExports();
  };
  use({
    scrypt: (key, salt, bytes, _cost, done) => done(null, scryptSync(key, salt, bytes, { N: 2 })),
    pbkdf2Sync: (password, salt, _rounds, bytes, digest) => pbkdf2Sync(password, salt, 1, bytes, digest),
  });
  return () => use({ scrypt, pbkdf2Sync });
}
