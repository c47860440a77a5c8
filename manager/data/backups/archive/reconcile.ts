/**
 * Reconciles the WAL archive of one PostgreSQL database. In a loop, it decides the next step, commits the step's
 * changes to the cluster store, makes the step's remote call to a node, and commits the result. A "receiver" service
 * streams the WAL into a spool volume on another node. That node uploads the WAL in pieces ("parts") to the backup
 * target, which is storage such as S3. A "chain" is one unbroken history of WAL. The decisions are in next-step.ts and
 * call-results.ts.
 */
import type { Millis } from '../../../../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../../../../lib/errors.js';
import { toArchiveRepository } from '../../../../model/volume/archive.js';
import { isSameMessage } from '../../../../proto/objects.js';
import type { Volume } from '../../../../proto/types.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import type { LoopOptions } from '../../../loops/keyed-loop.js';
import { getArchiveStatus, withArchive } from '../../../rules/volumes/archive-status.js';
import { buildVolumeUpdate } from '../../../rules/volumes/operation.js';
import { getArchiver } from '../methods.js';
import { withResticPool } from '../pool.js';
import { getClusterId, getOwnRepository } from '../repository.js';
import { handleCallResult, handleCallFailure, isBestEffortCall } from './call-results.js';
import { connectToDatabase, shipWal, getArchiveTarget, type ArchiveCaller } from './flush.js';
import { findArchivedTask, decideArchiveStep } from './next-step.js';
import { getSpoolVolumeName } from './receiver.js';
import type {
  ArchiveCallResult,
  ArchiveCall,
  ArchiveMemory,
  ArchiveState,
  ArchiveStep,
  ArchiveProgress,
} from './state.js';

export type ArchiveReconcileOptions = LoopOptions & { callNode: CallNode };

/**
 * Resolves to the delay until the next reconciliation, or to 'on change' if only a change in the cluster store should
 * trigger one. `memory` is the state that the leader keeps in memory between reconciliations. `withResticPool` lets the
 * remote calls reuse the containers of restic, the backup tool. Throws VOLUME_CHANGED if another copy of the volume
 * becomes the true copy meanwhile, which changes its `generation`.
 */
export const reconcileArchive: typeof executeSteps = (options, volume, memory, signal) =>
  withResticPool(options, `archive ${volume.id}`, (pooled) => executeSteps(pooled, volume, memory, signal));

async function executeSteps(
  { store, callNode, clock, random, log }: ArchiveReconcileOptions,
  initial: Volume,
  memory: ArchiveMemory,
  signal: AbortSignal,
): Promise<Millis | 'on change'> {
  const progress: ArchiveProgress = { startedAt: clock.now(), task: findArchivedTask(store.view, initial), called: [] };
  let volume = initial;

  const commit = async (decide: (state: ArchiveState) => ArchiveStep): Promise<ArchiveStep> => {
    let step: ArchiveStep = {};
    await store.update((view) => {
      const stored = view.volumes.get(initial.id);
      if (stored?.generation !== initial.generation) throw swarmError('VOLUME_CHANGED', { name: initial.name });
      const time = { now: clock.now(), monotonic: clock.monotonic() };
      step = decide({ view, volume: stored, status: getArchiveStatus(stored), progress, memory, random, ...time });
      volume = step.status === undefined ? stored : withArchive(stored, step.status);
      return [...(isSameMessage(volume, stored) ? [] : [buildVolumeUpdate(volume)]), ...(step.changes ?? [])];
    });
    Object.assign(progress, step.progress);
    Object.assign(memory, step.memory);
    return step;
  };

  const commitFailure = (error: unknown, call?: ArchiveCall): Promise<ArchiveStep> => {
    if (!(error instanceof SwarmError) || error.code === 'VOLUME_CHANGED') throw error;
    signal.throwIfAborted();
    const reason = getErrorMessage(error);
    if (call && isBestEffortCall(call))
      log.warn({ volume: initial.id, step: call.kind, reason }, 'a step of a WAL archive failed');
    return commit((state) => handleCallFailure(state, reason, call));
  };

  for (;;) {
    signal.throwIfAborted();
    let step = await commit(decideArchiveStep).catch(commitFailure);
    const { call } = step;
    if (call) {
      progress.called = [...progress.called, call];
      step = await performCall({ view: store.view, callNode, clock, signal }, volume, call).then(
        (result) => commit((state) => handleCallResult(state, result)),
        (error: unknown) => commitFailure(error, call),
      );
    }
    if (step.next !== undefined) return step.next;
  }
}

/**
 * Makes the remote call of a step:
 * - `examine` queries the database.
 * - `release` drops the database's replication slot.
 * - `seal` computes a checksum of the receiver's WAL.
 * - `ship` uploads that WAL to the backup target.
 * - `close` uploads it at the end of a chain.
 * - `clear` uploads what is left on the node of an earlier receiver.
 * - `list` and `forget` find and delete obsolete parts. `list` also returns the database's backups, including the
 *   "suspect" ones, which are stored but do not count as good.
 */
async function performCall(caller: ArchiveCaller, volume: Volume, call: ArchiveCall): Promise<ArchiveCallResult> {
  const { view, callNode, signal } = caller;
  const status = getArchiveStatus(volume);
  const { node_id: nodeId, chain } = status;
  const getBaseRepository = () => getOwnRepository(view, getArchiveTarget(view, status.target), volume.id);
  switch (call.kind) {
    case 'examine':
      return {
        ...call,
        result: await getArchiver(status).examine(connectToDatabase(caller, volume, call.task), call.settings),
      };
    case 'release':
      return { ...call, result: await getArchiver(status).release(connectToDatabase(caller, volume, call.task)) };
    case 'seal': {
      const archive = toArchiveRepository({ clusterId: getClusterId(view), volumeId: volume.id });
      const request = {
        archive,
        image: getBaseRepository().target.image,
        spool: getSpoolVolumeName(volume.id, nodeId),
        chain,
      };
      return { ...call, result: await callNode(nodeId, 'archive-fingerprint', request, { signal }) };
    }
    case 'close':
      return { ...call, result: await shipWal(caller, volume) };
    case 'ship': {
      const { segmentsMax } = call;
      return { ...call, result: await shipWal(caller, volume, segmentsMax ? { segmentsMax } : {}) };
    }
    case 'clear':
      return { ...call, result: await shipWal(caller, volume, { nodeId: call.nodeId, chain: '' }) };
    case 'list': {
      const { parts } = await callNode(
        nodeId,
        'archive-list',
        { repository: toArchiveRepository(getBaseRepository()) },
        { signal },
      );
      const { backups } = await callNode(
        nodeId,
        'backup-list',
        { repository: getBaseRepository(), withSuspect: true },
        { signal },
      );
      return { ...call, result: { parts, backups } };
    }
    case 'forget': {
      const request = { repository: toArchiveRepository(getBaseRepository()), snapshots: call.snapshots };
      return { ...call, result: await callNode(nodeId, 'archive-forget', request, { signal }) };
    }
  }
}
