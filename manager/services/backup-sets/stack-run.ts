/**
 * The context in which the leader carries out an operation on a whole stack: a backup (called a backup set), a restore
 * or a restore test. The operation's progress is kept in the cluster store. The code of each operation uses this class
 * to read that progress, to update it, and to wait for changes.
 */
import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { listPastOperations } from '../../../model/volume/secondary-backups.js';
import type { StackBackup, StackOperation, VolumeOperation } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { RepositoryCaller } from '../../data/backups/repository.js';
import type { FilesetReplicator } from '../../data/filesets/fileset-replicator.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { waitForStore } from '../../loops/wait-for-store.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { ImageCache } from '../images/cache.js';
import { getStackRecord, listBusyVolumes, writeStackRecord } from './record.js';

export interface BackupSetOptions extends LoopOptions {
  callNode: CallNode;
  cache: ImageCache;
  /** The manager's copies of the local files that users' deploys have uploaded for their mounts. */
  filesets: Pick<FilesetReplicator, 'disk' | 'fetch' | 'replicate'>;
  /** The id of this manager's node. */
  nodeId: string;
}

export interface StackOperationJob {
  stack: string;
  /** The id of the operation. */
  id: string;
  /** Aborted when the operation is cancelled, or this manager loses leadership. */
  signal: AbortSignal;
}

/**
 * The writes of one transaction: changed fields of the operation, changed fields of the stack's backup record, and any
 * other changes.
 */
interface OperationUpdate {
  operation?: Partial<StackOperation>;
  record?: Partial<StackBackup>;
  changes?: readonly StoreChange[];
}

export class StackOperationRun {
  readonly options: BackupSetOptions;
  readonly stack: string;
  readonly signal: AbortSignal;
  readonly view: StoreView;
  readonly #id: string;

  constructor(options: BackupSetOptions, { stack, id, signal }: StackOperationJob) {
    this.options = options;
    this.stack = stack;
    this.signal = signal;
    this.view = options.store.view;
    this.#id = id;
  }

  /** The stack's `StackBackup` record, which has its running operation and its backup status. */
  get record(): StackBackup {
    return getStackRecord(this.view, this.stack);
  }
  /** The operation as it is stored now. Throws CANCELLED if it has ended. */
  get operation(): StackOperation {
    const { operation } = this.record;
    if (operation?.id === this.#id) return operation;
    throw swarmError('CANCELLED', { why: 'the operation has ended' });
  }
  get context(): ReconcileContext {
    return { view: this.view, now: this.options.clock.now(), newId: () => generateId(this.options.random) };
  }
  /** What is needed to access a backup repository through this manager's own node. */
  get caller(): RepositoryCaller {
    return { ...this.options, signal: this.signal };
  }

  isInPhase(phase: StackOperation['phase']): boolean {
    return this.operation.phase === phase;
  }

  /**
   * Commits one transaction. It always rewrites the stack's record with its operation, so no write can succeed after
   * the operation has ended.
   */
  advance(decide: () => OperationUpdate): Promise<void> {
    return this.options.store.update((view) => {
      this.signal.throwIfAborted();
      const { operation, record, changes = [] } = decide();
      return [
        writeStackRecord(view, { ...this.record, ...record, operation: { ...this.operation, ...operation } }),
        ...changes,
      ];
    });
  }

  /** Waits until the store meets the condition, which must not throw. Returns false after `timeoutMs`. */
  waitUntil(isMet: () => boolean, timeoutMs?: Millis): Promise<boolean> {
    return waitForStore({ ...this.options, signal: this.signal }, isMet, timeoutMs);
  }

  /**
   * Waits until the operations of all volumes have ended, and returns their results in the order of
   * `operation.volumes`. Throws STACK_OPERATION_FAILED, unless all have succeeded, or with `allowsPartial` any has.
   */
  async waitForVolumeResults({ allowsPartial = false } = {}): Promise<VolumeOperation[]> {
    const { view, operation } = this;
    await this.waitUntil(() => listBusyVolumes(view, operation).length === 0);
    const results = operation.volumes.map(({ id, name }) => {
      const result = listPastOperations(view.volumes.get(id)).find((past) => past.id === operation.id);
      if (result) return result;
      throw swarmError('STACK_OPERATION_FAILED', { why: `the volume ${name} is gone` });
    });
    const failures = results.filter(({ state }) => state !== 'succeeded');
    if (!failures[0] || (allowsPartial && failures.length < results.length)) return results;
    throw swarmError('STACK_OPERATION_FAILED', { why: failures[0].message });
  }
}
