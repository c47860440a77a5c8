/**
 * A loop that adds the last log lines of a failed task to the timeline, since the task's container is soon removed. It
 * writes them as a "note", a timeline entry that records no change of a stored object.
 *
 * It skips tasks that were lost with their node or engine (`status.unheard`). It never delays a task's restart or
 * removal, and makes only one attempt to read a task's lines.
 */
import type { Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { FIRST_STAMP, parseLogStamp, type LogStamp } from '../../../lib/log-stamp.js';
import { areLastLinesOff } from '../../../model/labels.js';
import { findPurgeCutoff } from '../../../model/logs/filter.js';
import type { Task } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { writeNotes } from '../../store/origin.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import type { TaskLogReader } from '../logs/task-lines.js';
import { getTaskSubjectFields } from './derive/entry-draft.js';

const LOG_QUERY = { follow: false, tail: limits.last_lines_max, since: '', stdout: true, stderr: true };

interface Line {
  stamp: LogStamp;
  text: string;
}

/** The loop's keys are ids of tasks. */
export class LastLinesLoop extends KeyedLoop<LoopOptions & { logReader: TaskLogReader }> {
  readonly name = 'last-lines';
  /** When the lines of each service were last requested, in monotonic time. */
  readonly #lastReadAt = new Map<string, Millis>();

  /** Enqueues no tasks, since an earlier leader may already have read those that have failed so far. */
  protected enqueueAll(): void {
    for (const id of this.#lastReadAt.keys())
      if (!this.options.store.view.services.get(id)) this.#lastReadAt.delete(id);
  }

  protected readonly watches: StoreEventHandlers = {
    service: ({ action, object }) => action === 'remove' && this.#lastReadAt.delete(object.id),
    task: (event) => {
      if (event.action !== 'update' || event.old.status.state === 'failed') return;
      const { id, service_id, status } = event.object;
      if (status.state !== 'failed' || status.unheard || !status.container_status?.container_id) return;
      const now = this.options.clock.monotonic();
      const isDue = now - (this.#lastReadAt.get(service_id) ?? -Infinity) >= limits.last_lines_every_ms;
      if (!isDue || !this.#isEnabled(service_id)) return;
      this.#lastReadAt.set(service_id, now);
      this.enqueue(id);
    },
  };

  protected async reconcile(id: string): Promise<void> {
    const { store, log } = this.options;
    const task = store.view.tasks.get(id);
    if (!task) return;
    try {
      const lines = await this.jobs.runWithTimeout(limits.last_lines_within_ms, (signal) => this.#read(task, signal));
      // Leave out the lines that a user has deleted (purged) from the service's logs, since the container still has
      // them.
      const purgeCutoff = findPurgeCutoff(store.view.cluster()?.log_purges ?? [], task.service_name);
      const log_lines = takeLastLines(lines.filter(({ stamp }) => stamp >= purgeCutoff).map(({ text }) => text));
      if (log_lines.length === 0) return;
      await writeNotes(store, { type: 'task.last_lines', ...getTaskSubjectFields(store.view, task), log_lines });
    } catch (error) {
      log.debug({ task: id, reason: getErrorMessage(error) }, 'cannot keep the last lines of a failed task');
    }
  }

  /** Whether the last lines of this service's tasks are recorded: a label of it or of the cluster turns that off. */
  #isEnabled(serviceId: string): boolean {
    const { view } = this.options.store;
    const serviceAndCluster = [view.services.get(serviceId), view.cluster()];
    return serviceAndCluster.every((object) => object && !areLastLinesOff(object.spec.labels));
  }

  async #read(task: Task, signal: AbortSignal): Promise<Line[]> {
    let lastLines: Line[] = [];
    for await (const part of this.options.logReader.read(task, LOG_QUERY, signal)) {
      const batch = part.map(({ timestamp, data }) => ({
        stamp: parseLogStamp(timestamp) ?? FIRST_STAMP,
        text: truncateToBytes(data.toString(), limits.last_lines_bytes_max / 4),
      }));
      lastLines = [...lastLines, ...batch].slice(-limits.last_lines_max);
    }
    signal.throwIfAborted(); // the lines so far are not the last ones
    return lastLines;
  }
}

/** Returns as many whole lines from the end as fit. */
function takeLastLines(lines: readonly string[]): string[] {
  let bytes = 0;
  return lines.slice(
    lines.findLastIndex((line) => (bytes += Buffer.byteLength(line) + 1) > limits.last_lines_bytes_max) + 1,
  );
}
