/**
 * Keeps what the leader observes about a database's primary and standby between reconciliations. This stays in memory,
 * since it changes too often for raft.
 */
import type { Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { collect } from '../../../lib/listing.js';
import { inTime } from '../../../lib/within.js';
import type { Measured } from '../../../model/health/problem.js';
import { areLastLinesOff } from '../../../model/labels.js';
import type { StandbyStatus, Task, Volume } from '../../../proto/types.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import { isUp } from '../backups/nodes.js';
import type { Observation } from './placement.js';
import { errorIn } from './postgres/log.js';
import type { Examination } from './postgres/server.js';
import { standbyOf } from './record.js';
import { standbyTasks } from './service.js';

export interface ObserverOptions extends LoopOptions {
  measured?: Pick<Measured, 'ofNode'>;
  lines?: { read(task: Task, query: typeof QUERY, signal: AbortSignal): AsyncIterable<{ data: Buffer }[]> };
}
const QUERY = { follow: false, tail: limits.last_lines_max, since: '', stdout: true, stderr: true };

/** One instance serves one generation of a volume, that is, until its data is replaced. */
export class PairObserver {
  readonly generation: number;
  /** The proof of the primary's WAL history from the last examination. */
  history: string;
  /** Whether the primary was running and passed its examination when the leader last checked. */
  isProven = false;
  readonly #options: ObserverOptions;
  /** The size of the database, as last measured. */
  #dataBytes = 0;
  #storedAt = -Infinity;
  /** Set while the standby does not stream although its node is up. Times are monotonic. */
  #silence: { id: string; since: Millis; readAt: Millis; error: string } | undefined;

  constructor(options: ObserverOptions, volume: Volume) {
    this.#options = options;
    this.generation = volume.generation;
    this.history = standbyOf(volume).history;
  }

  async observe(volume: Volume, found: Examination | undefined, signal: AbortSignal): Promise<Observation> {
    if (found?.history) this.history = found.history;
    this.#dataBytes = found?.dataBytes || this.#dataBytes;
    const freeBytes = (nodeId: string): number => {
      const disk = this.#options.measured?.ofNode(nodeId)?.engine_disk;
      return disk ? disk.total - disk.used : Infinity;
    };
    const neededBytes = this.#dataBytes * limits.standby_room_factor;
    return { found, freeBytes, neededBytes, failure: await this.#failure(volume, found, signal) };
  }

  /**
   * Returns the history to store in the record. Writes are throttled, but the last history of a server that has stopped
   * is stored at once.
   */
  historyToStore({ history }: StandbyStatus, { found }: Observation): string {
    const now = this.#options.clock.monotonic();
    if (history === this.history || (found && now - this.#storedAt < limits.standby_history_ms)) return history;
    this.#storedAt = now;
    return this.history;
  }

  async #failure(volume: Volume, found: Examination | undefined, signal: AbortSignal): Promise<Observation['failure']> {
    const [{ view }, now] = [this.#options.store, this.#options.clock.monotonic()];
    const { id, node_id, phase, last_clone: clone } = standbyOf(volume);
    // While the primary requires a synchronous standby (`rule`), commits wait for this reconciliation, so do nothing
    // slow.
    if (!found || found.replica || found.rule || phase !== 'async' || !isUp(view, node_id))
      return (this.#silence = undefined);
    if (this.#silence?.id !== id) this.#silence = { id, since: now, readAt: -Infinity, error: '' };
    const silence = this.#silence;
    const tasks = standbyTasks(view, id, node_id);
    const failed = tasks.filter(
      ({ status, updated_at }) =>
        ['failed', 'rejected'].includes(status.state) && updated_at >= (clone?.complete_until ?? ''),
    );
    // The first copy may take any amount of time, so it never counts as stalled.
    const stalled = clone?.id === id ? now - silence.since : 0;
    const task = failed.at(-1) ?? (stalled >= limits.standby_trouble_ms ? tasks.at(-1) : undefined);
    if (!task) return undefined;
    if (now - silence.readAt >= limits.standby_interval_ms)
      Object.assign(silence, { readAt: now, error: (await this.#errorOf(task, signal)) || silence.error });
    const failures = failed.length > 0 ? Math.max(failed.length, task.crashes + 1) : 0;
    return {
      error: cut(silence.error || task.status.err || 'it does not stream', limits.status_text_bytes_max),
      isLasting: failures >= limits.standby_failures_max || stalled >= limits.standby_stall_ms,
    };
  }

  /** Returns the last errors in the task's log, or "" if the log has none or cannot be read. */
  async #errorOf(task: Task, stopping: AbortSignal): Promise<string> {
    const { lines, clock, store, log } = this.#options;
    if (!lines || areLastLinesOff(store.view.cluster()?.spec.labels ?? {})) return '';
    const late = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
    try {
      const parts = await inTime(clock, { ms: limits.standby_interval_ms, late, signal: stopping }, (signal) =>
        collect(lines.read(task, QUERY, signal)),
      );
      return errorIn(parts.flat().map(({ data }) => data.toString()));
    } catch (error) {
      log.debug({ task: task.id, reason: messageOf(error) }, 'cannot read the log of a standby');
      return '';
    }
  }
}
