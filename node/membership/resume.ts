/**
 * When the daemon starts, loads this host's membership of a swarm from the state directory: its settings, certificate
 * and keys. Throws if the membership cannot be resumed: a manager with autolock needs the unlock key, and a damaged
 * file must be repaired. Until then, neither manager nor agent runs. Containers keep running.
 */
import { join } from 'node:path';
import { SwarmError, swarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Identity } from '../../proto/rpc/identity.js';
import { isIdentitySealed, loadIdentity } from '../identity/files.js';
import { KeyFile } from '../keys/key-file.js';
import { migrateNodeFiles } from '../migrations/list.js';
import { refreshCopies } from '../state/copies.js';
import { toNodeDamagedError } from '../state/damage.js';
import {
  listSetAsideFolders,
  dropKeys,
  hasLostNodeFile,
  loadNodeState,
  repairStateDirectory,
  type NodeState,
} from '../state/directory.js';

export interface StoredMembership {
  state: NodeState;
  identity: Identity;
  /** On managers only. */
  keys: KeyFile | undefined;
}

/** Whether this error of `loadMembership` means that a membership exists, but cannot be resumed yet. */
export function isBlockingError(error: unknown): error is SwarmError {
  return error instanceof SwarmError && ['SWARM_LOCKED', 'STATE_FORMAT', 'NODE_DAMAGED'].includes(error.code);
}

/**
 * Returns what a host needs to resume its membership, or undefined if it has none. Lost files are first restored from
 * their spare copies, and the copies are updated once everything has loaded. Throws SWARM_LOCKED, UNLOCK_KEY_WRONG,
 * STATE_FORMAT, NODE_DAMAGED, FILE_UNWRITABLE.
 */
export async function loadMembership(
  { stateDir, log }: { stateDir: string; log: Log },
  unlockKey: Uint8Array | undefined,
): Promise<StoredMembership | undefined> {
  try {
    await repairStateDirectory(stateDir, log);
    for (const folder of await listSetAsideFolders(stateDir))
      log.warn(
        { folder },
        'this folder holds the state that a restore has replaced, and its keys. Delete the folder when you no longer need it',
      );
    await migrateNodeFiles(stateDir, log);
    const state = await loadNodeState(stateDir);
    if (state) {
      const loaded = await loadIdentityAndKeys({ stateDir, log }, state, unlockKey);
      await refreshCopies(stateDir, log);
      return { state, ...loaded };
    }
    if (!hasLostNodeFile(stateDir)) return undefined;
    throw swarmError('STATE_DAMAGED', { path: join(stateDir, 'node.json'), detail: 'it is missing' });
  } catch (error) {
    throw toNodeDamagedError(error, stateDir);
  }
}

async function loadIdentityAndKeys(
  { stateDir, log }: { stateDir: string; log: Log },
  { role }: NodeState,
  unlockKey: Uint8Array | undefined,
): Promise<Pick<StoredMembership, 'identity' | 'keys'>> {
  // On a worker, a key file is left over from its time as a manager, and is not needed unless the private key is still
  // sealed with it.
  const needsKeys = role === 'manager' || (await isIdentitySealed(stateDir));
  if (!needsKeys) await dropKeys(stateDir, log);
  const keys = needsKeys ? await KeyFile.load(stateDir, unlockKey) : undefined;
  const identity = await loadIdentity(stateDir, keys?.cipher);
  if (identity) return { identity, keys };
  throw swarmError('STATE_DAMAGED', { path: join(stateDir, 'certificates'), detail: 'the certificate is missing' });
}
