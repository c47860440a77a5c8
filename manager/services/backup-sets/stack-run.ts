/**
 * The context in which one leader runs a stack's operation (a backup, a restore or a restore test). The procedures
 * read, advance and wait for the stored operation through it.
 */
import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import type { StackBackup, StackOperation, VolumeOperation } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { Caller } from '../../data/backups/repository.js';
import type { Filesets } from '../../data/filesets/filesets.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { untilStored } from '../../loops/until.js';
import type { Context } from '../../rules/tasks/plan.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { ImageCache } from '../images/cache.js';
import { recordOf, volumesAtWork, written } from './record.js';

export interface SetOptions extends LoopOptions {
  callNode: CallNode;
  cache: ImageCache;
  filesets: Pick<Filesets, 'disk' | 'fetch' | 'replicate'>;
  /** The id of this manager's node. */
  nodeId: string;
}

export interface StackAssignment {
  stack: string;
  /** The id of the operation. */
  id: string;
  /** Aborted when the operation is cancelled, or this manager loses leadership. */
  signal: AbortSignal;
}

/** The writes of one transaction. */
interface Advance {
  operation?: Partial<StackOperation>;
  record?: Partial<StackBackup>;
  changes?: readonly StoreChange[];
}

export class StackRun {
  readonly options: SetOptions;
  readonly stack: string;
  readonly signal: AbortSignal;
  readonly view: StoreView;
  readonly #id: string;

  constructor(options: SetOptions, { stack, id, signal }: StackAssignment) {
    this.options = options;
    this.stack = stack;
    this.signal = signal;
    this.view = options.store.view;
    this.#id = id;
  }

  get record(): StackBackup {
    return recordOf(this.view, this.stack);
  }
  /** The operation as it is stored now. Throws CANCELLED if it has ended. */
  get operation(): StackOperation {
    const { operation } = this.record;
    if (operation?.id === this.#id) return operation;
    throw swarmError('CANCELLED', { why: 'the operation has ended' });
  }
  get context(): Context {
    return { view: this.view, now: this.options.clock.now(), newId: () => newId(this.options.random) };
  }
  /** For calls to this manager's own node. */
  get caller(): Caller {
    return { ...this.options, signal: this.signal };
  }

  isIn(phase: StackOperation['phase']): boolean {
    return this.operation.phase === phase;
  }

  /**
   * Commits one transaction. It always includes the stack's record, so no write can succeed after the operation has
   * ended.
   */
  advance(decide: () => Advance): Promise<void> {
    return this.options.store.update((view) => {
      this.signal.throwIfAborted();
      const { operation, record, changes = [] } = decide();
      return [written(view, { ...this.record, ...record, operation: { ...this.operation, ...operation } }), ...changes];
    });
  }

  /** Waits until the store meets the condition, which must not throw. Returns false after `timeoutMs`. */
  until(isMet: () => boolean, ms?: Millis): Promise<boolean> {
    return untilStored({ ...this.options, signal: this.signal }, isMet, ms);
  }

  /**
   * Waits until the operations of all volumes have ended, and returns their results in the order of
   * `operation.volumes`. Throws STACK_OPERATION_FAILED.
   */
  async volumeResults(): Promise<VolumeOperation[]> {
    const { view, operation } = this;
    await this.until(() => volumesAtWork(view, operation).length === 0);
    return operation.volumes.map(({ id, name }) => {
      const result = view.volumes.get(id)?.history.find((each) => each.id === operation.id);
      if (result?.state === 'succeeded') return result;
      throw swarmError('STACK_OPERATION_FAILED', { why: result?.message ?? `the volume ${name} is gone` });
    });
  }
}
