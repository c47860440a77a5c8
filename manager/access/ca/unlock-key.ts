/**
 * The unlock key of Swarm's autolock: with autolock, a restarted manager needs this key to decrypt its stored state.
 */
import { swarmError } from '../../../lib/errors.js';
import type { Random } from '../../../lib/random.js';
import { SEAL_KEY_BYTES } from '../../../lib/seal.js';
import type { ClusterSpecInput } from '../../../proto/gen/swarm/v1/ClusterSpec.js';
import type { ClusterSpec } from '../../../proto/types.js';

export function isAutolockEnabled(spec: Pick<ClusterSpecInput, 'encryption_config'>): boolean {
  return spec.encryption_config?.auto_lock_managers === true;
}

export function generateUnlockKey(random: Random): Buffer {
  return Buffer.from(random.bytes(SEAL_KEY_BYTES));
}

/**
 * Returns the cluster's unlock key after an update to `spec`. It is empty without autolock. With autolock it is
 * `currentKey`, or a new key if there was none or `rotate` is set. Throws AUTOLOCK_OFF for `rotate` without autolock.
 */
export function computeNextUnlockKey(
  currentKey: Buffer,
  { spec, rotate, random }: { spec: ClusterSpec; rotate: boolean; random: Random },
): Buffer {
  if (!isAutolockEnabled(spec)) {
    if (rotate) throw swarmError('AUTOLOCK_OFF', {});
    return Buffer.alloc(0);
  }
  return rotate || currentKey.length === 0 ? generateUnlockKey(random) : currentKey;
}
