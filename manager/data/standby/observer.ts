/**
 * Keeps what the leader observes about a PostgreSQL primary and its standby between reconciliations. The observations
 * stay in memory, since they change too often for raft. An "examination" is the result of a query that the leader
 * periodically runs on the primary. A "clone" is the standby's copy of the data, which the standby keeps current by
 * streaming the primary's WAL.
 */
import type { Millis } from '../../../lib/clock.js';
import { computeSpareBytes } from '../../../lib/disk-reserve.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { collectItems } from '../../../lib/listing.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import type { HealthSamples } from '../../../model/health/problem.js';
import { areLastLinesOff } from '../../../model/labels.js';
import type { StandbyStatus, Task, Volume } from '../../../proto/types.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { isNodeUp } from '../backups/nodes.js';
import type { StandbyObservation } from './placement.js';
import { extractLastErrors } from './postgres/log.js';
import type { PrimaryExamination } from './postgres/server.js';
import { getStandbyStatus } from './record.js';
import { listStandbyTasks } from './service.js';

export interface StandbyObserverOptions extends LoopOptions {
  /** Provides the latest resource measurements of the nodes. */
  samples: Pick<HealthSamples, 'getHostSample'>;
  /** Reads the log of a task. */
  logReader: { read(task: Task, query: typeof LOG_QUERY, signal: AbortSignal): AsyncIterable<{ data: Buffer }[]> };
}
const LOG_QUERY = { follow: false, tail: limits.last_lines_max, since: '', stdout: true, stderr: true };

/** One instance serves one generation of a volume, that is, until its data is replaced. */
export class StandbyObserver {
  readonly generation: number;
  /**
   * The primary's WAL position and checksum at the last examination. The next one uses it to detect that the primary
   * has gone back in time.
   */
  history: string;
  /** Whether the primary was running and passed its examination when the leader last checked. */
  isProven = false;
  readonly #options: StandbyObserverOptions;
  /** The size of the database, as last measured. */
  #dataBytes = 0;
  /** When `history` was last written to the store, in monotonic time. */
  #storedAt = -Infinity;
  /**
   * Set while the standby does not stream although its node is up. `id` is the clone's, and `readAt` is when the
   * standby's log was last read. Times are monotonic.
   */
  #stall: { id: string; since: Millis; readAt: Millis; error: string } | undefined;

  constructor(options: StandbyObserverOptions, volume: Volume) {
    this.#options = options;
    this.generation = volume.generation;
    this.history = getStandbyStatus(volume).history;
  }

  /**
   * Records the examination, and returns the observation on which the leader decides. `neededBytes` is the disk space
   * that a clone needs, and `freeBytes` returns what a node's disk can spare, or Infinity if it was not measured.
   */
  async observe(
    volume: Volume,
    examination: PrimaryExamination | undefined,
    signal: AbortSignal,
  ): Promise<StandbyObservation> {
    if (examination?.history) this.history = examination.history;
    this.#dataBytes = examination?.dataBytes || this.#dataBytes;
    const freeBytes = (nodeId: string): number => {
      const disk = this.#options.samples.getHostSample(nodeId)?.engine_disk;
      return disk ? computeSpareBytes({ size: disk.total, free: disk.total - disk.used }) : Infinity;
    };
    const neededBytes = this.#dataBytes * limits.standby_room_factor;
    return {
      examination,
      freeBytes,
      neededBytes,
      failure: await this.#detectFailure(volume, examination, signal),
    };
  }

  /**
   * Returns the value of `history` (the primary's WAL position and checksum) that the cluster store should have. A new
   * value is stored only at intervals, but at once if the primary has stopped (there is no examination).
   */
  chooseHistoryToStore({ history }: StandbyStatus, { examination }: StandbyObservation): string {
    const now = this.#options.clock.monotonic();
    if (history === this.history || (examination && now - this.#storedAt < limits.standby_history_ms)) return history;
    this.#storedAt = now;
    return this.history;
  }

  /**
   * Returns why the standby does not stream from the primary (`examination.replica` is unset), or undefined if nothing
   * is wrong.
   */
  async #detectFailure(
    volume: Volume,
    examination: PrimaryExamination | undefined,
    signal: AbortSignal,
  ): Promise<StandbyObservation['failure']> {
    const [{ view }, now] = [this.#options.store, this.#options.clock.monotonic()];
    const { id, node_id, phase, last_clone: lastStreamedClone } = getStandbyStatus(volume);
    // Look for a failure only in asynchronous replication. While the primary requires a synchronous standby
    // (`examination.rule`), its commits wait for this reconciliation, which therefore must not read logs.
    if (!examination || examination.replica || examination.rule || phase !== 'async' || !isNodeUp(view, node_id))
      return (this.#stall = undefined);
    if (this.#stall?.id !== id) this.#stall = { id, since: now, readAt: -Infinity, error: '' };
    const stall = this.#stall;
    const tasks = listStandbyTasks(view, id, node_id);
    const failed = tasks.filter(
      ({ status, updated_at }) =>
        ['failed', 'rejected'].includes(status.state) && updated_at >= (lastStreamedClone?.complete_until ?? ''),
    );
    // Creating the first clone may take any amount of time, so it never counts as stalled.
    const stalledMs = lastStreamedClone?.id === id ? now - stall.since : 0;
    const task = failed.at(-1) ?? (stalledMs >= limits.standby_trouble_ms ? tasks.at(-1) : undefined);
    if (!task) return undefined;
    if (now - stall.readAt >= limits.standby_interval_ms)
      Object.assign(stall, { readAt: now, error: (await this.#readLogError(task, signal)) || stall.error });
    const failures = failed.length > 0 ? Math.max(failed.length, task.crashes + 1) : 0;
    return {
      error: truncateToBytes(stall.error || task.status.err || 'it does not stream', limits.status_text_bytes_max),
      isLasting: failures >= limits.standby_failures_max || stalledMs >= limits.standby_stall_ms,
    };
  }

  /**
   * Returns the last errors in the task's log, or "" if the log has none, if it cannot be read, or if a label of the
   * cluster forbids quoting tasks' logs (`areLastLinesOff`).
   */
  async #readLogError(task: Task, stopping: AbortSignal): Promise<string> {
    const { logReader, clock, store, log } = this.#options;
    if (areLastLinesOff(store.view.cluster()?.spec.labels ?? {})) return '';
    const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
    try {
      const parts = await runWithTimeout(
        clock,
        { ms: limits.standby_interval_ms, createTimeoutError, signal: stopping },
        (signal) => collectItems(logReader.read(task, LOG_QUERY, signal)),
      );
      return extractLastErrors(parts.flat().map(({ data }) => data.toString()));
    } catch (error) {
      log.debug({ task: task.id, reason: getErrorMessage(error) }, 'cannot read the log of a standby');
      return '';
    }
  }
}
