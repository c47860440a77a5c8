/**
 * The leader's loop that runs the operations on volumes: moves, backups and restores. An operation may set `hold` on a
 * volume, which has the volume's tasks stopped for a limited time.
 *
 * - Owns: a volume's `hold`, and its `operation` from the request to the end.
 * - Watches: volumes.
 * - Writes: these fields, and what an operation's procedure commits with them.
 * - Never: lets a hold outlast its limit; stops or starts a task itself, which is the orchestrator's job.
 */
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { isPromoting, isInBuiltInSet } from '../../../model/volume/activity.js';
import { selectDefaultBackups, listPastOperations } from '../../../model/volume/secondary-backups.js';
import type { Volume, VolumeOperation } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { toDefaultBackupStore } from '../../rules/volumes/default-backup-view.js';
import {
  withOperationEnded,
  withHoldReleased,
  listOperationVolumes,
  buildVolumeUpdate,
} from '../../rules/volumes/operation.js';
import type { StoreChange } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { VolumeOperationRun, type VolumeProcedure } from './run.js';

/**
 * The procedure that carries out each kind of operation. Keys that begin with "set " are for operations that belong to
 * the backup or restore of a whole stack.
 */
export type VolumeProcedures = Partial<Record<`${'' | 'set '}${VolumeOperation['kind']}`, VolumeProcedure>>;

export class VolumeOperationLoop extends KeyedLoop<LoopOptions & { procedures: VolumeProcedures }> {
  readonly name = 'volume-operations';
  /** The operations that this leader is running, by volume id. */
  readonly #runs = new Map<string, VolumeOperationRun>();
  /** The ids of the volumes whose operations wait until fewer are running. */
  readonly #queued = new Set<string>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#queued.clear();
  }

  protected async reconcile(id: string): Promise<void> {
    const { store } = this.options;
    if (this.#buildPreemptionWrites(id).length > 0) await store.update(() => this.#buildPreemptionWrites(id));
    const stored = store.view.volumes.get(id);
    const operation = stored?.operation;
    const currentRun = this.#runs.get(id);
    if (currentRun) {
      if (currentRun.operation.id !== operation?.id)
        currentRun.abort(swarmError('CANCELLED', { why: 'the operation has ended' }));
      return;
    }
    const procedure = operation && this.options.procedures[`${operation.stack === '' ? '' : 'set '}${operation.kind}`];
    if (stored && isPromoting(stored)) return; // the loop for PostgreSQL standbys runs promotions
    // An operation may cover several volumes, and is run once, under the id of the first.
    if (!procedure || listOperationVolumes(store.view, stored)[0]?.id !== id) return;
    if (!this.#hasCapacity(operation)) return void this.#queued.add(id);
    await store.update((view) =>
      listOperationVolumes(view, stored).map((volume) => buildVolumeUpdate(this.#withNewAttempt(volume, procedure))),
    );
    const volume = store.view.volumes.get(id);
    if (volume?.operation?.id === operation.id) this.#start(volume, procedure);
  }
  protected enqueueAll(): void {
    for (const { id, operation } of this.options.store.view.volumes.values()) if (operation) this.enqueue(id);
  }
  protected readonly watches: StoreEventHandlers = {
    volume: (event) => {
      const { id, operation } = event.object;
      if (operation || this.#runs.has(id)) this.enqueue(id);
      const before = event.action === 'update' ? event.old.operation : null;
      if (before && before.id !== operation?.id) for (const other of before.volumes) this.enqueue(other);
    },
  };

  /**
   * A more urgent request can end (preempt) an operation on one of its volumes. Returns the writes that then end the
   * operation on its other volumes too.
   */
  #buildPreemptionWrites(id: string): StoreChange[] {
    const {
      store: { view },
      clock,
    } = this.options;
    const volume = view.volumes.get(id);
    const operation = volume?.operation;
    const endedOperation = operation?.volumes
      .flatMap((each) => listPastOperations(view.volumes.get(each)))
      .find((past) => past.id === operation.id);
    return volume && endedOperation
      ? listOperationVolumes(view, volume).map((each) =>
          buildVolumeUpdate(withOperationEnded(each, endedOperation, clock.now())),
        )
      : [];
  }

  /**
   * Whether the operation may start now. Scheduled backups and scheduled restore tests (trial restores that check a
   * backup) each have their own queue, so that no restore waits for them. An operation that an earlier leader has begun
   * (`attempts > 0`) never waits, since it may have stopped tasks.
   */
  #hasCapacity(operation: VolumeOperation): boolean {
    const sameQueue = [...this.#runs.values()].filter((run) => getQueueName(run.operation) === getQueueName(operation));
    return operation.attempts > 0 || sameQueue.length < limits.volume_operations_max;
  }

  /**
   * Returns the volume with one more attempt of its operation counted. A hold from an earlier attempt is released,
   * unless the procedure keeps it.
   */
  #withNewAttempt(stored: Volume, { keepsHold = false }: VolumeProcedure): Volume {
    const volume = keepsHold ? stored : withHoldReleased(stored, this.options.clock.now());
    return {
      ...volume,
      operation: volume.operation && { ...volume.operation, attempts: volume.operation.attempts + 1 },
    };
  }

  #start(volume: Volume, procedure: VolumeProcedure): void {
    const { id } = volume;
    const work = (stopping: AbortSignal): Promise<void> => {
      const run = isInBuiltInSet(volume)
        ? new VolumeOperationRun(selectDefaultBackups(volume), {
            ...this.options,
            store: toDefaultBackupStore(this.options.store),
          })
        : new VolumeOperationRun(volume, this.options);
      this.#runs.set(id, run);
      stopping.addEventListener('abort', () => run.abort(stopping.reason as Error));
      return this.#execute(run, procedure, stopping);
    };
    this.jobs.start(id, work, () => {
      this.#runs.delete(id);
      for (const next of [id, ...this.#queued]) this.enqueue(next);
      this.#queued.clear();
    });
  }

  async #execute(run: VolumeOperationRun, procedure: VolumeProcedure, stopping: AbortSignal): Promise<void> {
    const { log } = this.options;
    const logFields = { loop: this.name, volume: run.volume.id, kind: run.operation.kind };
    try {
      if (run.operation.attempts > limits.volume_attempts_max)
        throw swarmError('CANCELLED', { why: `the leader has changed ${limits.volume_attempts_max} times meanwhile` });
      // A procedure that is slow to notice the abort must not keep the tasks stopped.
      const result = await raceWithAbort(procedure.run(run), run.signal);
      await run.succeed(result);
      log.info({ ...logFields, result: result.message }, 'an operation on a volume has succeeded');
    } catch (error) {
      run.abort(error as Error);
      if (stopping.aborted) return; // the next leader begins it again
      const cause = error instanceof SwarmError ? { reason: error.message } : { err: error };
      log.warn({ ...logFields, ...cause }, 'an operation on a volume has failed');
      await this.jobs.retry(() => run.fail(error, procedure)); // tasks may wait for this write
    }
    run.abort(swarmError('CANCELLED', { why: 'the operation has ended' }));
    await procedure
      .cleanUp?.(run, stopping)
      .catch((error: unknown) =>
        log.warn({ ...logFields, reason: getErrorMessage(error) }, 'cannot remove what an operation has left'),
      );
  }
}

const getQueueName = ({ kind, automatic }: VolumeOperation): string =>
  automatic && kind !== 'restore' ? kind : 'urgent';
