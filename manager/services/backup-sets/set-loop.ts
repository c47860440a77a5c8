/**
 * Requests the backups of stacks and their tests at their times, and carries out all operations on stacks.
 *
 * - Owns: the records of stacks' backups.
 * - Watches: these; services with a top-level `x-backup`.
 * - Writes: the operations of volumes. For a restore also networks, secrets, configs, `stopped`, and a revision.
 * - Never: has a timer or loads its procedures while no stack has the key.
 */
import type { Millis } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { Watches } from '../../store/watches.js';
import { newOperationId } from './record.js';
import { followSchedules } from './schedule.js';
import type { SetOptions } from './stack-run.js';

/** The agent of a new leader needs a moment to connect to it. */
const SETTLE: Millis = 10_000;
const AFTER_RUN: Millis = 500;

/** Its keys are names of stacks. */
export class BackupSetLoop extends KeyedLoop<SetOptions> {
  readonly name = 'backup-sets';
  /** What the job of each stack was started for. */
  readonly #purposes = new Map<string, string>();

  protected async reconcile(stack: string): Promise<void> {
    const { store, clock, random } = this.options;
    const operation = store.view.stackBackups.get(stack)?.operation;
    const purpose = `${operation?.id} ${operation?.cancelled}`;
    if (this.#purposes.get(stack) !== purpose) await this.jobs.cancel(stack);
    if (this.jobs.has(stack)) return;
    if (operation) {
      this.#purposes.set(stack, purpose);
      const work = async (signal: AbortSignal): Promise<void> =>
        (await import('./carry-out.js')).carryOut(this.options, { stack, id: operation.id, signal });
      return this.jobs.start(stack, work, () => {
        this.#purposes.delete(stack);
        this.enqueueAfter(stack, AFTER_RUN);
      });
    }
    await store.update((view) => {
      const { changes = [], wait } = followSchedules(
        { view, now: clock.now(), newId: () => newOperationId(random) },
        stack,
      );
      if (wait !== undefined) this.enqueueAfter(stack, wait);
      return changes;
    });
  }
  protected enqueueAll(): void {
    const { services, stackBackups } = this.options.store.view;
    for (const { id } of stackBackups.values()) this.enqueueAfter(id, SETTLE);
    for (const { spec } of services.values())
      if (spec.stack_backup) this.enqueueAfter(spec.labels[STACK_LABEL] ?? '', SETTLE);
  }
  protected readonly watches: Watches = {
    stack_backup: ({ object }) => this.enqueue(object.id),
    service: ({ object: { spec } }) => {
      const stack = spec.labels[STACK_LABEL] ?? '';
      if (spec.stack_backup ?? this.options.store.view.stackBackups.get(stack)) this.enqueue(stack);
    },
  };
}
