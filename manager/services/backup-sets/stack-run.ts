/** One leader's work on the operation of a stack: what its procedure may do to the store. */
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
  /** Of this manager. */
  nodeId: string;
}

export interface StackAssignment {
  stack: string;
  /** Of the operation. */
  id: string;
  /** Aborted when that is cancelled, or this manager ceases to lead. */
  signal: AbortSignal;
}

/** One transaction. */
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
  /** As it is stored now. Throws CANCELLED after its end. */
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

  /** The record is a part of each write, so none follows the end of the operation. */
  advance(decide: () => Advance): Promise<void> {
    return this.options.store.update((view) => {
      this.signal.throwIfAborted();
      const { operation, record, changes = [] } = decide();
      return [written(view, { ...this.record, ...record, operation: { ...this.operation, ...operation } }), ...changes];
    });
  }

  /** Waits until the store meets the condition, which must not throw. Returns false after `ms`. */
  until(isMet: () => boolean, ms?: Millis): Promise<boolean> {
    return untilStored({ ...this.options, signal: this.signal }, isMet, ms);
  }

  /** Waits for the operation of the volumes, and returns its results in their order. Throws STACK_OPERATION_FAILED. */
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
