/**
 * One attempt at a volume operation (a move, backup, restore or restore test), and the store updates that its procedure
 * may make. A "hold" stops the volume's tasks for a limited time. The "true copy" is the volume's authoritative copy.
 */
import { must } from '../../../lib/assert.js';
import {
  millisToNanos,
  nanosToMillis,
  parseTime,
  rfc3339,
  type Cancel,
  type Clock,
  type Millis,
} from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { formatWait } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { CallProgress } from '../../../model/volume/calls/calls.js';
import { operationName } from '../../../model/volume/operation-words.js';
import type { Task, Volume, VolumeOperation, VolumeProgress } from '../../../proto/types.js';
import { untilStored } from '../../loops/until.js';
import { isLost } from '../../rules/tasks/task.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import { tasksOn } from '../../rules/volumes/find.js';
import { staysDuringHold } from '../../rules/volumes/needs.js';
import { ended, markOf, released, sharingOperation, updated } from '../../rules/volumes/operation.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { ProgressSum } from './progress-sum.js';

export type VolumeChange = (volume: Volume, view: StoreView) => Volume;

export interface Outcome {
  /** Tells the user what was done. */
  message: string;
  warnings?: readonly string[];
  /** Committed together with the end of the operation and of its hold. If it throws, the operation has failed. */
  change?: VolumeChange;
}

/** The steps of one kind of operation. A new leader runs them again from the start. */
export interface Procedure {
  run(run: Run): Promise<Outcome>;
  /** Returns the record to commit together with a failure. */
  failed?(volume: Volume, message: string): Volume;
  /**
   * Removes what the attempt has left on nodes. Runs after the attempt has ended, successfully or not, and after the
   * hold is released.
   */
  cleanUp?(run: Run, signal: AbortSignal): Promise<void>;
  /** Whether the next attempt keeps the previous attempt's hold, since that attempt may have replaced the data. */
  keepsHold?: boolean;
}

/** A further condition for the start of a hold. */
export interface HoldGate {
  /** Resolves when `admit` is likely to agree. */
  wait(): Promise<unknown>;
  /** Returns the writes to commit together with the hold, or undefined if the hold must not begin now. */
  admit(): StoreChange[] | undefined;
}

export interface RunOptions {
  store: Store;
  clock: Clock;
  log: Log;
}

/** The part of a run that the steps for a single volume need. */
export type VolumeRun = Pick<Run, 'volume' | 'operation' | 'view' | 'clock' | 'signal' | 'mark' | 'report' | 'update'>;

export class Run {
  /** The record and its operation when the attempt began. */
  readonly volume: Volume;
  readonly operation: VolumeOperation;
  /** `volume`, and the records that share its operation. Each change applies to all of them. */
  readonly volumes: readonly Volume[];
  /** The mark (an id stored beside the files) for the copy that this attempt fills. */
  readonly mark: string;
  readonly view: StoreView;
  readonly clock: Clock;
  readonly log: Log;
  readonly #store: Store;
  readonly #abort = new AbortController();
  #progress: VolumeProgress;
  #parts = new ProgressSum([]);
  #cancelReport: Cancel | undefined;
  #cancelDeadline: Cancel | undefined;

  constructor(volume: Volume, { store, clock, log }: RunOptions) {
    this.volume = volume;
    this.operation = must(volume.operation, 'the operation of a run');
    this.#progress = must(this.operation.progress, 'the progress of an operation');
    this.volumes = sharingOperation(store.view, volume);
    this.mark = markOf(this.operation);
    this.#store = store;
    this.view = store.view;
    this.clock = clock;
    this.log = log;
    if (volume.hold) this.#limitHold(volume.name, parseTime(volume.hold.since), nanosToMillis(volume.hold.max));
  }

  /** Aborted when the operation is cancelled, its hold has lasted too long, or this manager ceases to lead. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }
  abort(reason: Error): void {
    this.#abort.abort(reason);
    this.#cancelReport?.();
    this.#cancelDeadline?.();
  }

  /** Shows progress to the user. Can be called at any rate. A new step begins at 0 bytes. */
  report(progress: Partial<VolumeProgress>): void {
    const isNewStep = progress.step !== undefined && progress.step !== this.#progress.step;
    if (isNewStep) this.#parts = new ProgressSum([]);
    this.#progress = {
      ...this.#progress,
      ...(isNewStep && { bytes: 0, total_bytes: 0, phase: 'working' }),
      ...progress,
    };
    // Skip byte counts of automatic operations: nobody watches a scheduled backup, which may take hours.
    const isWorthIt = isNewStep || !this.operation.automatic;
    if (!isWorthIt || this.#cancelReport || this.signal.aborted) return;
    this.#cancelReport = this.clock.after(limits.volume_progress_ms, () => {
      this.#cancelReport = undefined;
      this.update((volume) => volume).catch((error: unknown) =>
        this.log.debug({ volume: this.volume.id, reason: messageOf(error) }, 'progress was not stored'),
      );
    });
  }

  /** Resolves when the store has the phase, so that all later decisions see it. */
  enter(phase: VolumeProgress['phase'], step: string): Promise<void> {
    this.report({ phase, step });
    return this.update((volume) => volume);
  }

  /**
   * Changes the record, unless the operation is over. Throws VOLUME_CHANGED if another copy has become the true copy.
   */
  update(change: VolumeChange): Promise<void> {
    return this.#store.update((view) => this.#listChanges(view, change));
  }
  #listChanges(view: StoreView, change: VolumeChange): StoreChange[] {
    this.signal.throwIfAborted();
    const volumes = this.#stored(view);
    if (volumes.length < Math.max(1, this.operation.volumes.length))
      throw swarmError('CANCELLED', { why: 'the operation has ended' });
    const changed = volumes.find(({ generation }, at) => generation !== this.volumes[at]?.generation);
    if (changed) throw swarmError('VOLUME_CHANGED', { name: changed.name });
    return volumes.map((volume) => updated(change(volume, view)));
  }

  /**
   * Stops the tasks that use the true copy, and resolves when they have terminated. They start again after `release`,
   * when the operation ends, or after `max`, which aborts the run. A job that uses the volume may finish first.
   */
  async hold(max: Millis, volumes = this.volumes, gate?: HoldGate): Promise<void> {
    const job = (): Task | undefined => this.#users(volumes).find(({ job_iteration }) => job_iteration !== null);
    const isMeant = ({ id }: Volume): boolean => volumes.some((volume) => volume.id === id);
    const name = volumes[0]?.name ?? '';
    while (volumes.some(({ id }) => !this.view.volumes.get(id)?.hold)) {
      if (!(await this.until(() => !job(), max)))
        throw swarmError('VOLUME_JOB_RUNS', { name, job: job()?.service_name ?? '', limit: formatWait(max) });
      await gate?.wait();
      const hold = { since: rfc3339(this.clock.now()), max: millisToNanos(max) };
      await this.#store.update((view) => {
        const more = job() ? undefined : gate ? gate.admit() : [];
        const changes = this.#listChanges(view, (volume) => (isMeant(volume) && more ? { ...volume, hold } : volume));
        return [...changes, ...(more ?? [])];
      });
    }
    if (!this.#cancelDeadline) this.#limitHold(name, this.clock.now(), max);
    await this.until(() => this.#users(volumes).length === 0);
  }
  async release(): Promise<void> {
    await this.update((volume) => released(volume, this.clock.now()));
    this.#cancelDeadline?.();
    this.#cancelDeadline = undefined;
  }

  /** Waits until the store meets the condition. Returns false after `ms`. */
  until(isMet: () => boolean, ms?: Millis): Promise<boolean> {
    return untilStored({ store: this.#store, clock: this.clock, signal: this.signal }, isMet, ms);
  }

  /** Begins a step whose progress is the sum of the bytes that the runs from `forVolume` report. */
  beginParts(step: string, volumes: readonly Volume[]): void {
    this.report({ step });
    this.#parts = new ProgressSum(volumes.map(({ id }) => id));
  }
  finishPart({ id }: Volume): void {
    this.#parts.finish(id);
    this.report(this.#parts.amount);
  }

  /**
   * Returns a run for one of several volumes. It changes only that record, and its bytes add to those of the current
   * step.
   */
  partFor(volume: Volume): VolumeRun {
    const { view, clock, signal, mark } = this;
    return {
      ...{ volume, view, clock, signal, mark },
      operation: volume.operation ?? this.operation,
      update: (change) => this.update((stored, view) => (stored.id === volume.id ? change(stored, view) : stored)),
      report: (progress) => {
        this.#parts.note(volume.id, progress);
        this.report(this.#parts.amount);
      },
    };
  }

  succeed({ message, warnings: all = [], change = (volume) => volume }: Outcome): Promise<void> {
    const warnings = [...new Set(all)];
    const end = { state: 'succeeded', message: [message, ...warnings].join('. Warning: '), warnings } as const;
    return this.update((volume, view) => ended(change(volume, view), end, this.clock.now()));
  }
  /** Does nothing if the operation has ended in another way. */
  fail(message: string, procedure: Procedure): Promise<void> {
    return this.#store.update((view) =>
      this.#stored(view).map((volume) =>
        updated(ended(procedure.failed?.(volume, message) ?? volume, { state: 'failed', message }, this.clock.now())),
      ),
    );
  }

  /** Returns the records that still have this operation, with the latest progress. */
  #stored(view: StoreView): Volume[] {
    return sharingOperation(view, this.volume).map((volume) => ({
      ...volume,
      operation: volume.operation && { ...volume.operation, progress: this.#progress },
    }));
  }

  /**
   * Returns the tasks that a hold must wait for. Tasks on a down node are left out, since they never report that they
   * have stopped.
   */
  #users(volumes: readonly Volume[]): Task[] {
    return volumes
      .flatMap((volume) => tasksOn(this.view, volume).filter((task) => !staysDuringHold(task, volume)))
      .filter((task) => !isLost(task, this.view));
  }

  #limitHold(name: string, since: Millis, max: Millis): void {
    const now = this.clock.now();
    const code = operationName(this.operation) === 'move' ? 'MOVE_PAUSE_OVER' : 'VOLUME_PAUSE_OVER';
    this.#cancelDeadline = this.clock.after(Math.max(0, waitsUntil(since, max, now) - now), () =>
      this.abort(swarmError(code, { name, limit: formatWait(max) })),
    );
  }
}

/** Returns a listener that reports a node call's progress as the progress of the run. */
export const progressOf =
  (run: VolumeRun) =>
  ({ bytes, totalBytes }: CallProgress): void =>
    run.report({ bytes, total_bytes: totalBytes });
