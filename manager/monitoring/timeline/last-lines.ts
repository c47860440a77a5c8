/**
 * Adds the last log lines of a failed task to the timeline, since its container is soon removed.
 *
 * Watches: tasks that fail. Writes: timeline notes. Never: delays a restart or a removal, or retries a task.
 */
import type { Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { FIRST_STAMP, stampOf, type Stamp } from '../../../lib/log-stamp.js';
import { areLastLinesOff } from '../../../model/labels.js';
import { purgedUntil } from '../../../model/logs/filter.js';
import type { Task } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { keepsOrigins, writeNotes } from '../../store/origin.js';
import type { Watches } from '../../store/watches.js';
import type { TaskLines } from '../logs/task-lines.js';
import { aboutTask } from './derive/told.js';

const QUERY = { follow: false, tail: limits.last_lines_max, since: '', stdout: true, stderr: true };

interface Line {
  stamp: Stamp;
  text: string;
}

/** The loop's keys are ids of tasks. */
export class LastLines extends KeyedLoop<LoopOptions & { lines: TaskLines }> {
  readonly name = 'last-lines';
  /** When the lines of each service were last requested, in monotonic time. */
  readonly #askedAt = new Map<string, Millis>();

  /** Enqueues no tasks, since an earlier leader may already have read those that have failed so far. */
  protected enqueueAll(): void {
    for (const id of this.#askedAt.keys()) if (!this.options.store.view.services.get(id)) this.#askedAt.delete(id);
  }

  protected readonly watches: Watches = {
    service: ({ action, object }) => action === 'remove' && this.#askedAt.delete(object.id),
    task: (event) => {
      if (event.action !== 'update' || event.old.status.state === 'failed') return;
      const { id, service_id, status } = event.object;
      if (status.state !== 'failed' || status.unheard || !status.container_status?.container_id) return;
      const now = this.options.clock.monotonic();
      const isDue = now - (this.#askedAt.get(service_id) ?? -Infinity) >= limits.last_lines_every_ms;
      if (!isDue || !this.#isWanted(service_id)) return;
      this.#askedAt.set(service_id, now);
      this.enqueue(id);
    },
  };

  protected async reconcile(id: string): Promise<void> {
    const { store, log } = this.options;
    const task = store.view.tasks.get(id);
    if (!task) return;
    try {
      const lines = await this.jobs.inTime(limits.last_lines_within_ms, (signal) => this.#read(task, signal));
      // The container still has the lines that were purged.
      const purged = purgedUntil(store.view.cluster()?.log_purges ?? [], task.service_name);
      const log_lines = lastPart(lines.filter(({ stamp }) => stamp >= purged).map(({ text }) => text));
      if (log_lines.length === 0) return;
      await writeNotes(store, { type: 'task.last_lines', ...aboutTask(store.view, task), log_lines });
    } catch (error) {
      log.debug({ task: id, reason: messageOf(error) }, 'cannot keep the last lines of a failed task');
    }
  }

  #isWanted(serviceId: string): boolean {
    const { view } = this.options.store;
    const owners = [view.services.get(serviceId), view.cluster()];
    return keepsOrigins(view) && owners.every((owner) => owner && !areLastLinesOff(owner.spec.labels));
  }

  async #read(task: Task, signal: AbortSignal): Promise<Line[]> {
    let texts: Line[] = [];
    for await (const part of this.options.lines.read(task, QUERY, signal)) {
      const more = part.map(({ timestamp, data }) => ({
        stamp: stampOf(timestamp) ?? FIRST_STAMP,
        text: cut(data.toString(), limits.last_lines_bytes_max / 4),
      }));
      texts = [...texts, ...more].slice(-limits.last_lines_max);
    }
    signal.throwIfAborted(); // the lines so far are not the last ones
    return texts;
  }
}

/** Returns as many whole lines from the end as fit. */
function lastPart(lines: readonly string[]): string[] {
  let bytes = 0;
  return lines.slice(
    lines.findLastIndex((line) => (bytes += Buffer.byteLength(line) + 1) > limits.last_lines_bytes_max) + 1,
  );
}
