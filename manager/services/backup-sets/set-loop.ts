/**
 * The leader's loop for backups of whole stacks ("backup sets"). Starts their scheduled backups and restore tests, and
 * runs each operation (backup, restore, test) as a background job.
 *
 * - Owns: the `StackBackup` records.
 * - Watches: these records; services whose stack file has a top-level `x-backup`, the backup policy for the whole
 *   stack. For default backups: first writes, where volumes are, and which nodes can hold repositories.
 * - Writes: the operations of volumes. For a restore also networks, secrets, configs, the `stopped` flag of services,
 *   and a revision of the stack.
 * - Never: sets a timer or imports the code of the operations while no stack has `x-backup` or written data.
 */
import type { Millis } from '../../../lib/clock.js';
import { hasChanged } from '../../../model/dataset/use.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getStackActivity, getBackupActivity } from '../../../model/volume/activity.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { selectDefaultBackups } from '../../../model/volume/secondary-backups.js';
import type { Node, Volume } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { generateOperationId } from './record.js';
import { decideSchedules } from './schedule.js';
import type { BackupSetOptions } from './stack-run.js';

/** The agent on a new leader's node needs a moment to connect to the leader. */
export const STARTUP_DELAY: Millis = 10_000;
const REQUEUE_DELAY: Millis = 500;

/** What decides whether a default backup is due before its turn. */
function describePlace(volume: Volume): string {
  const { node_id, generation, has_data, anonymous, missing, stacks, backup_status } = selectDefaultBackups(volume);
  // The work of an `x-backup` may have paused the default sets.
  const ownWork = volume.secondary && getBackupActivity(volume).kind;
  return [
    node_id,
    generation,
    has_data,
    anonymous?.target,
    missing,
    backup_status.skip?.message,
    ownWork,
    ...stacks,
  ].join();
}
const describeHolder = (node: Node): string => [node.status.state, node.spec.availability].join();

/** The loop's keys are stack names. */
export class BackupSetLoop extends KeyedLoop<BackupSetOptions> {
  readonly name = 'backup-sets';
  /**
   * For each stack, the id and `cancelled` flag of the operation for which its job was started. A change restarts the
   * job.
   */
  readonly #jobOperations = new Map<string, string>();

  protected async reconcile(stack: string): Promise<void> {
    const { store, clock, random } = this.options;
    const decide = (view: StoreView): StoreChange[] => {
      const context = { view, now: clock.now(), newId: () => generateOperationId(random) };
      const { changes = [], wait } = decideSchedules(context, stack);
      if (wait !== undefined) this.enqueueAfter(stack, wait);
      return changes;
    };
    // A default backup gives way to that of an `x-backup`. It ends with its stack, whose volumes may be about to be removed.
    if (getStackActivity(store.view.stackBackups.get(stack)) === 'default backup')
      await store.update((view) =>
        getStackActivity(view.stackBackups.get(stack)) === 'default backup' ? decide(view) : [],
      );
    const operation = store.view.stackBackups.get(stack)?.operation;
    const operationKey = `${operation?.id} ${operation?.cancelled}`;
    if (this.#jobOperations.get(stack) !== operationKey) await this.jobs.cancel(stack);
    if (this.jobs.has(stack)) return;
    if (operation) {
      this.#jobOperations.set(stack, operationKey);
      const work = async (signal: AbortSignal): Promise<void> =>
        (await import('./execute-operation.js')).executeStackOperation(this.options, {
          stack,
          id: operation.id,
          signal,
        });
      return this.jobs.start(stack, work, () => {
        this.#jobOperations.delete(stack);
        this.enqueueAfter(stack, REQUEUE_DELAY);
      });
    }
    await store.update(decide);
  }
  protected enqueueAll(): void {
    const { services, stackBackups, volumes } = this.options.store.view;
    for (const { stacks } of volumes.values()) for (const stack of stacks) this.enqueueAfter(stack, STARTUP_DELAY);
    for (const { id } of stackBackups.values()) this.enqueueAfter(id, STARTUP_DELAY);
    for (const { spec } of services.values())
      if (spec.stack_backup) this.enqueueAfter(spec.labels[STACK_LABEL] ?? '', STARTUP_DELAY);
  }
  protected readonly watches: StoreEventHandlers = {
    stack_backup: ({ object }) => this.enqueue(object.id),
    service: ({ object: { spec } }) => {
      const stack = spec.labels[STACK_LABEL] ?? '';
      if (spec.stack_backup ?? this.options.store.view.stackBackups.get(stack)) this.enqueue(stack);
    },
    dataset: ({ object }) => {
      const { view } = this.options.store;
      for (const { stack } of object.uses.filter(hasChanged)) {
        const record = view.stackBackups.get(stack);
        if (stack !== '' && !(record?.secondary ?? record)?.status.last_turn) this.enqueue(stack);
      }
    },
    volume: (event) => {
      const old = event.action === 'update' ? event.old : undefined;
      if (old && describePlace(old) === describePlace(event.object)) return;
      for (const { policy, stacks } of [event.object, old ?? event.object].map(selectDefaultBackups))
        if (isBuiltIn(policy.backup)) for (const stack of stacks) this.enqueue(stack);
    },
    held_repository: (event) => {
      if (event.action !== 'update') return;
      const { old, object } = event;
      if (old.stack !== object.stack || (object.is_full && !old.is_full)) this.enqueue(old.stack);
    },
    node: (event) => {
      if (event.action === 'update' && describeHolder(event.old) === describeHolder(event.object)) return;
      for (const { id } of this.options.store.view.stackBackups.values()) this.enqueue(id);
    },
  };
}
