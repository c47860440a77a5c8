/**
 * Reconciles the write-ahead log (WAL) archive of one database: commits the writes of each step, and makes its node
 * call. The decisions are in next-step.ts and call-results.ts.
 */
import type { Millis } from '../../../../lib/clock.js';
import { messageOf, SwarmError, swarmError } from '../../../../lib/errors.js';
import { archiveOf } from '../../../../model/volume/archive.js';
import { sameMessage } from '../../../../proto/objects.js';
import type { Volume } from '../../../../proto/types.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import type { LoopOptions } from '../../../loops/keyed-loop.js';
import { statusOf, withArchive } from '../../../rules/volumes/archive-status.js';
import { updated } from '../../../rules/volumes/operation.js';
import { archiverOf } from '../methods.js';
import { withPool } from '../pool.js';
import { clusterIdOf, ownRepository } from '../repository.js';
import { afterAnswer, afterFailure, mayFail } from './answers.js';
import { databaseIn, ship, targetNamed, type ArchiveCaller } from './flush.js';
import { archivedTask, nextStep } from './next-step.js';
import { spoolName } from './receiver.js';
import type { Answer, Call, ArchiveMemory, State, Step, ArchiveProgress } from './state.js';

export type ReconcileOptions = LoopOptions & { callNode: CallNode };

/**
 * Returns when the next reconciliation is due. Throws VOLUME_CHANGED if another copy of the volume becomes the
 * authoritative one meanwhile.
 */
export const reconcileArchive: typeof takeSteps = (options, volume, memory, signal) =>
  withPool(options, `archive ${volume.id}`, (pooled) => takeSteps(pooled, volume, memory, signal));

async function takeSteps(
  { store, callNode, clock, random, log }: ReconcileOptions,
  first: Volume,
  memory: ArchiveMemory,
  signal: AbortSignal,
): Promise<Millis | 'on change'> {
  const progress: ArchiveProgress = { began: clock.now(), task: archivedTask(store.view, first), called: [] };
  let volume = first;

  const commit = async (decide: (state: State) => Step): Promise<Step> => {
    let step: Step = {};
    await store.update((view) => {
      const stored = view.volumes.get(first.id);
      if (stored?.generation !== first.generation) throw swarmError('VOLUME_CHANGED', { name: first.name });
      const time = { now: clock.now(), monotonic: clock.monotonic() };
      step = decide({ view, volume: stored, status: statusOf(stored), progress, memory, random, ...time });
      volume = step.status === undefined ? stored : withArchive(stored, step.status);
      return [...(sameMessage(volume, stored) ? [] : [updated(volume)]), ...(step.changes ?? [])];
    });
    Object.assign(progress, step.progress);
    Object.assign(memory, step.memory);
    return step;
  };

  const recover = (error: unknown, call?: Call): Promise<Step> => {
    if (!(error instanceof SwarmError) || error.code === 'VOLUME_CHANGED') throw error;
    signal.throwIfAborted();
    const reason = messageOf(error);
    if (call && mayFail(call))
      log.warn({ volume: first.id, step: call.kind, reason }, 'a step of a WAL archive failed');
    return commit((state) => afterFailure(state, reason, call));
  };

  for (;;) {
    signal.throwIfAborted();
    let step = await commit(nextStep).catch(recover);
    const { call } = step;
    if (call) {
      progress.called = [...progress.called, call];
      step = await perform({ view: store.view, callNode, clock, signal }, volume, call).then(
        (answer) => commit((state) => afterAnswer(state, answer)),
        (error: unknown) => recover(error, call),
      );
    }
    if (step.next !== undefined) return step.next;
  }
}

async function perform(caller: ArchiveCaller, volume: Volume, call: Call): Promise<Answer> {
  const { view, callNode, signal } = caller;
  const status = statusOf(volume);
  const { node_id: nodeId, chain } = status;
  const own = () => ownRepository(view, targetNamed(view, status.target), volume.id);
  switch (call.kind) {
    case 'examine':
      return {
        ...call,
        result: await archiverOf(status).examine(databaseIn(caller, volume, call.task), call.settings),
      };
    case 'release':
      return { ...call, result: await archiverOf(status).release(databaseIn(caller, volume, call.task)) };
    case 'seal': {
      const archive = archiveOf({ clusterId: clusterIdOf(view), volumeId: volume.id });
      const request = { archive, image: own().target.image, spool: spoolName(volume.id, nodeId), chain };
      return { ...call, result: await callNode(nodeId, 'archive-fingerprint', request, { signal }) };
    }
    case 'close':
      return { ...call, result: await ship(caller, volume) };
    case 'ship': {
      const { segmentsMax } = call;
      return { ...call, result: await ship(caller, volume, segmentsMax ? { segmentsMax } : {}) };
    }
    case 'clear':
      return { ...call, result: await ship(caller, volume, { nodeId: call.nodeId, chain: '' }) };
    case 'list': {
      const { parts } = await callNode(nodeId, 'archive-list', { repository: archiveOf(own()) }, { signal });
      const { backups } = await callNode(nodeId, 'backup-list', { repository: own(), withSuspect: true }, { signal });
      return { ...call, result: { parts, backups } };
    }
    case 'forget': {
      const request = { repository: archiveOf(own()), snapshots: call.snapshots };
      return { ...call, result: await callNode(nodeId, 'archive-forget', request, { signal }) };
    }
  }
}
