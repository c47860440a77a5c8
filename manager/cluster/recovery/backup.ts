/**
 * Creates and reads backups of the managers' state: a snapshot of the raft-replicated cluster store, in the file format
 * of proto/backup-file.ts. A file's `facts` are its header: cluster id, version, time, raft index and object counts.
 */
import { must } from '../../../lib/assert.js';
import { formatRfc3339, type Clock } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { collectPieces, type BufferList } from '../../../lib/pieces.js';
import { BUILD } from '../../../lib/version.js';
import { listClusterAddrs, listWorkersWithCopy } from '../../../model/node/worker-copies.js';
import {
  decodeBackup,
  encodeBackup,
  parseBackupKey,
  readBackupObjects,
  type BackupHeader,
  type ClusterBackupFile,
} from '../../../proto/backup-file.js';
import type { Cluster } from '../../../proto/types.js';
import { checkStateReadable } from '../../rules/objects/levels.js';
import { MemoryStore } from '../../store/memory-store.js';
import type { StoreView } from '../../store/types.js';
import { MIGRATIONS } from '../migrations/list.js';
import { checkMigrationsKnown } from '../migrations/run.js';

/**
 * Returns the backup file as a list of chunks, with the state at the time of the call. It is encrypted with the unlock
 * key while autolock is on. Otherwise the file would reveal what autolock protects on the managers' disks.
 */
export const createManagerBackup = (store: MemoryStore, nodeId: string, clock: Clock): Promise<BufferList> =>
  encodeState(store, describeState(store.view, nodeId, clock), getUnlockKey(must(store.view.cluster(), 'the cluster')));

/** Like `createManagerBackup`, but sealed with the recovery key, which the cluster must have. */
export function createWorkerCopy(store: MemoryStore, nodeId: string, clock: Clock): Promise<BufferList> {
  const { view } = store;
  const { recovery_key, recovered_at } = must(view.cluster(), 'the cluster');
  const workerCopy = {
    managerAddr: view.nodes.get(nodeId)?.manager_status?.addr ?? '',
    workerAddrs: listClusterAddrs(listWorkersWithCopy(view)),
    recoveredAt: recovered_at,
  };
  return encodeState(store, { ...describeState(view, nodeId, clock), workerCopy }, recovery_key);
}

type BackupFacts = Omit<BackupHeader, 'sealed'>;

const encodeState = async (store: MemoryStore, facts: BackupFacts, key: Uint8Array | undefined): Promise<BufferList> =>
  encodeBackup(facts, await collectPieces(store.snapshot()), key);

function describeState(view: StoreView, nodeId: string, clock: Clock): BackupFacts {
  const { index, nodes, services, tasks, secrets, configs } = view;
  const contents = {
    nodes: nodes.size,
    services: services.size,
    tasks: tasks.size,
    secrets: secrets.size,
    configs: configs.size,
  };
  return {
    cluster: must(view.cluster(), 'the cluster').id,
    version: BUILD,
    created: formatRfc3339(clock.now()),
    index,
    node: nodeId,
    contents,
  };
}

/** The content of a backup, completely checked before anything is created from it. */
export interface OpenedBackup extends ClusterBackupFile {
  store: MemoryStore;
  cluster: Cluster;
  /** The cluster's unlock key, if autolock is on. */
  unlockKey: Uint8Array | undefined;
}

/**
 * Throws the errors of decodeBackup, parseBackupKey and readBackupObjects, STATE_TOO_NEW, STATE_MIGRATED_FURTHER, and
 * BACKUP_FOREIGN for a file without a cluster.
 */
export async function openBackup(
  file: Uint8Array,
  { path, key = '', clock }: { path: string; key?: string; clock: Clock },
): Promise<OpenedBackup> {
  const backup = decodeBackup(file, path);
  const objects = readBackupObjects(backup, path, parseBackupKey(backup.header, key));
  const store = new MemoryStore({ clock });
  try {
    await store.restore(backup.header.index, [objects]);
  } catch (error) {
    throw swarmError('BACKUP_FOREIGN', { path, detail: `its objects cannot be read: ${getErrorMessage(error)}` });
  }
  const cluster = store.view.cluster();
  if (!cluster) throw swarmError('BACKUP_FOREIGN', { path, detail: 'there is no cluster in it' });
  checkStateReadable(cluster);
  checkMigrationsKnown(cluster, MIGRATIONS);
  return { ...backup, store, cluster, unlockKey: getUnlockKey(cluster) };
}

function getUnlockKey({ unlock_key: key }: Cluster): Uint8Array | undefined {
  return key.length > 0 ? key : undefined;
}
