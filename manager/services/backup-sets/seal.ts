/**
 * Encrypts and authenticates (seals) the manifest of a backup set. A backup set is the backup of a whole stack, and its
 * manifest has the stack's services, secrets and configs.
 *
 * Workers can read and write the storage with the backups (the target). So the manifest is sealed with the recovery
 * key, a second password of the target that no worker gets. That hides the secrets from workers, and prevents them from
 * forging services that a restore would start.
 */
import { createHmac, randomBytes, scrypt } from 'node:crypto';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { openPieces, SEAL_KEY_BYTES, sealPieces } from '../../../lib/seal.js';
import { getCodec } from '../../../proto/messages.js';
import type { BackupSet, BackupTarget, SetManifest } from '../../../proto/types.js';

const SALT_BYTES = 16;
const SCRYPT_COST = { N: 2 ** 15, r: 8, p: 1, maxmem: 2 ** 26 };
const DERIVED_KEYS_MAX = 64;
const manifestCodec = getCodec<SetManifest, SetManifest>('SetManifest');

/** scrypt is slow on purpose. So a process uses one salt for each recovery key, and remembers the keys it derives. */
const saltSeed = randomBytes(SALT_BYTES);
const derivedKeys = new Map<string, Buffer>();

const chooseSalt = (recoveryKey: string): Buffer =>
  createHmac('sha256', saltSeed).update(recoveryKey).digest().subarray(0, SALT_BYTES);

const runScrypt = (recoveryKey: string, salt: Buffer): Promise<Buffer> =>
  new Promise((resolve, reject) =>
    scrypt(recoveryKey, salt, SEAL_KEY_BYTES, SCRYPT_COST, (error, key) => (error ? reject(error) : resolve(key))),
  );

async function deriveKey(recoveryKey: string, salt: Buffer): Promise<Buffer> {
  const id = `${salt.toString('hex')} ${recoveryKey}`;
  const key = await (derivedKeys.get(id) ?? runScrypt(recoveryKey, salt));
  if (derivedKeys.size >= DERIVED_KEYS_MAX) derivedKeys.clear();
  derivedKeys.set(id, key);
  return key;
}

/**
 * Returns the associated data of the encryption; the 1 is the version of the format. It binds the manifest to the
 * backup set's identity, so that forged restic tags cannot pass one backup set off as another.
 */
const formatAssociatedData = ({ cluster_id, stack, id, time }: BackupSet): string =>
  `backup set 1 ${cluster_id} ${stack} ${id} ${time}`;

/** Returns the salt, followed by the format of lib/seal.ts. Throws LIMIT_REACHED. */
export async function sealManifest(manifest: SetManifest, recoveryKey: string): Promise<Buffer> {
  const salt = chooseSalt(recoveryKey);
  const sealed = Buffer.concat([
    salt,
    ...(await sealPieces(await deriveKey(recoveryKey, salt), formatAssociatedData(manifest.set), [
      manifestCodec.encode(manifest),
    ])),
  ]);
  const limit = limits.set_manifest_bytes_max;
  if (sealed.length <= limit) return sealed;
  throw swarmError('LIMIT_REACHED', { what: "the size of a backup set's services, secrets and configs", limit });
}

/** Tries each recovery key of the target. Throws SET_SEALED if none fits. */
export async function openManifest(
  sealed: Buffer,
  backupSet: BackupSet,
  { spec, recovery_keys }: BackupTarget,
): Promise<SetManifest> {
  for (const recoveryKey of recovery_keys) {
    const key = await deriveKey(recoveryKey, sealed.subarray(0, SALT_BYTES));
    const plain = await openPieces(key, formatAssociatedData(backupSet), sealed.subarray(SALT_BYTES));
    if (plain) return manifestCodec.decode(Buffer.concat(plain));
  }
  const why =
    recovery_keys.length === 0
      ? 'its target has no recovery key'
      : 'the recovery key is wrong, or somebody has changed the set';
  throw swarmError('SET_SEALED', { id: backupSet.id, why, target: spec.name });
}
