/**
 * Rebuilds a cluster with a single manager, from the raft log of a surviving manager or from a backup, while no manager
 * runs on this host. One write changes both raft's state and the cluster's objects about its managers, so a crash
 * leaves either the old or the new state.
 */
import { join } from 'node:path';
import { assert, must } from '../../../lib/assert.js';
import { formatRfc3339, type Clock } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { collectPieces } from '../../../lib/pieces.js';
import type { Random } from '../../../lib/random.js';
import type { Cluster } from '../../../proto/types.js';
import type { StoredRaftState } from '../../../raft/core.js';
import { createGroupFromState, forceSingleMember } from '../../../raft/recover.js';
import { LevelStorage } from '../../../raft/storage-level.js';
import type { RaftStorage } from '../../../raft/storage.js';
import { MemoryStore } from '../../store/memory-store.js';
import { planNewEpoch } from '../../store/origin.js';
import { encodeTransaction, fitTransaction } from '../../store/transaction.js';
import type { StoreChange } from '../../store/types.js';
import type { ManagerKeys } from '../members/keys.js';
import {
  formatManagerName,
  listOtherManagers,
  planSoleManager,
  withSuccession,
  type SurvivingManager,
} from './sole-manager.js';
import { planVolumeRecheck, withUnsurveyedNodes } from './volumes.js';

export interface OfflineRecoveryOptions {
  /** The manager's data folder (ManagerOptions.dir). No other process may have it open. */
  dir: string;
  keys: ManagerKeys;
  clock: Clock;
  random: Random;
}

/**
 * Makes this manager the only one, with everything in its log. The others become workers. Returns the cluster, and the
 * names of the former managers for display. Throws RECOVERY_NO_STATE, and the errors of the storage.
 */
export async function forceNewCluster(
  options: OfflineRecoveryOptions,
  survivor: SurvivingManager,
): Promise<{ cluster: Cluster; former: string[] }> {
  const { clock, random } = options;
  const store = new MemoryStore({ clock });
  let former: string[] = [];
  try {
    await forceSingleMember(
      openLogStorage(options),
      { id: survivor.nodeId, group: generateId(random) },
      async (stored) => {
        await replay(stored, store);
        if (!store.view.cluster()) throw swarmError('RECOVERY_NO_STATE', {});
        former = listOtherManagers(store.view, survivor.nodeId).map(formatManagerName);
        return applyRecoveryTransaction(store, survivor, clock);
      },
    );
  } catch (error) {
    if (hasCode(error, 'RAFT_GROUP_MISSING')) throw swarmError('RECOVERY_NO_STATE', {}, { cause: error });
    throw error;
  }
  return { cluster: must(store.view.cluster(), 'the cluster'), former };
}

/**
 * Creates the raft group of a restored cluster. `restored`: a store with the content of the backup. Throws
 * RAFT_GROUP_EXISTS.
 */
export const bootstrapFromBackup = (
  options: OfflineRecoveryOptions,
  survivor: SurvivingManager,
  restored: MemoryStore,
): Promise<void> => bootstrapFromBackupInStorage({ ...options, storage: openLogStorage(options) }, survivor, restored);

/** Like `bootstrapFromBackup`, for any raft storage. */
export async function bootstrapFromBackupInStorage(
  { storage, clock, random }: Pick<OfflineRecoveryOptions, 'clock' | 'random'> & { storage: RaftStorage },
  survivor: SurvivingManager,
  restored: MemoryStore,
): Promise<void> {
  // The restored state may be outdated, so every volume is flagged for a recheck on the nodes. That is done in batches
  // first, since there may be more volumes than fit into the recovery transaction.
  for (
    let pending = planVolumeRecheck(restored.view, clock.now());
    pending.length > 0;
    pending = planVolumeRecheck(restored.view, clock.now())
  )
    applyOffline(restored, fitTransaction(pending), clock);
  const { index } = restored.view;
  const data = await collectPieces(restored.snapshot());
  const command = applyRecoveryTransaction(restored, survivor, clock);
  await createGroupFromState(storage, { id: survivor.nodeId, group: generateId(random) }, { index, data, command });
}

const openLogStorage = ({ dir, keys }: OfflineRecoveryOptions): LevelStorage =>
  new LevelStorage(join(dir, 'log'), { cipher: keys.cipher });

/**
 * Builds the state that the state machine will have when the whole log is applied, committed or not: a single member
 * commits everything it has.
 */
async function replay({ snapshot, entries }: StoredRaftState, store: MemoryStore): Promise<void> {
  await store.restore(snapshot.index, snapshot.data);
  for (const { kind, index, data } of entries) if (kind === 'command') store.apply(index, data);
}

/**
 * Applies and returns the transaction that makes `survivor` the only manager. The transaction also records the recovery
 * in the cluster object (`planNewEpoch`). And it flags all nodes (as "unsurveyed") and all volumes, so that the leader
 * asks the nodes again which volumes they have.
 *
 * The caller must append the transaction to the raft log directly after the entries that the store had applied before.
 */
function applyRecoveryTransaction(store: MemoryStore, survivor: SurvivingManager, clock: Clock): Uint8Array {
  const { view } = store;
  return applyOffline(
    store,
    fitTransaction([
      ...planNewEpoch(view, clock.now()).map((change) => ({
        ...change,
        object: withUnsurveyedNodes(withSuccession(change.object, survivor), view, survivor),
      })),
      ...planSoleManager(view, survivor),
      ...planVolumeRecheck(view, clock.now()),
    ]),
    clock,
  );
}

/**
 * Applies the changes directly to an in-memory store, without raft, and returns their transaction. A transaction can
 * record who made it (its "origin"). This one gets an empty origin, or none if the cluster's version does not support
 * origins.
 */
function applyOffline(store: MemoryStore, changes: readonly StoreChange[], clock: Clock): Uint8Array {
  const command = encodeTransaction(changes, formatRfc3339(clock.now()), undefined, {});
  assert(store.apply(store.view.index + 1, command).applied, 'what was decided on this state applies to it');
  return command;
}
