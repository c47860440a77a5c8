/**
 * Converts log lines, and entries of the cluster's event history (the timeline), to the entries of the web UI's log
 * view. Each entry gets a position: a timestamp with a tie-breaker, which sorts as text.
 */
import { FIRST_STAMP, parseLogStamp } from '../../../lib/log-stamp.js';
import { describeEntry, getEntryTone } from '../../../model/timeline/sentences.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { LogLine as StoredLine } from '../../../proto/gen/swarm/v1/LogLine.js';
import type { TimelineRequest } from '../../../proto/gen/swarm/v1/TimelineRequest.js';
import { type LogEvent, type LogLine, type LogSource, type LogEntryPosition } from '../../protocol/logs.js';
import type { WebUiCallContext } from '../context.js';
import { redactEntry } from '../timeline/read-timeline.js';

export const LINE_BYTES_MAX = 32 * 1024;

/**
 * Assigns positions to the lines of one task, which must be passed in order. Podman gives several lines the same
 * timestamp, so a counter tells them apart.
 */
export class LinePositioner {
  #time = FIRST_STAMP;
  #count = 0;

  next({ task_id: task, timestamp, stream, data }: StoredLine): LogLine {
    const time = parseLogStamp(timestamp) ?? this.#time;
    this.#count = time === this.#time ? this.#count + 1 : 0;
    this.#time = time;
    return {
      is: stream,
      at: `${time} ${task} ${String(this.#count).padStart(5, '0')}`,
      task,
      text: data.toString('utf8', 0, LINE_BYTES_MAX),
      ...(data.length > LINE_BYTES_MAX && { cutBytes: data.length - LINE_BYTES_MAX }),
    };
  }
}

/**
 * Types of timeline entries, or prefixes of types. A `task.last_lines` entry has the last log lines of a task that has
 * failed.
 */
const SHOWN_TIMELINE_TYPES = [
  'service',
  'update',
  'canary',
  'deploy',
  'job',
  'task.failed',
  'task.oom_killed',
  'task.last_lines',
];

export interface LogEventQuery extends Partial<Pick<TimelineRequest, 'since' | 'until' | 'limit' | 'follow'>> {
  source: LogSource;
  /**
   * Whether the browser gets the task's own log lines, and so does not need the last lines that the timeline has saved.
   */
  hasLines: (taskId: string) => boolean;
}

/**
 * Calls `onEntry` for each timeline entry that names the source (the task, service or stack whose log is shown).
 * `event` is undefined if the entry should not be shown. Entries of the type 'gap' are skipped: they stand for a time
 * whose history is missing.
 */
export function readEvents(
  { cluster, call, user, mirror }: WebUiCallContext,
  { source, hasLines, ...range }: LogEventQuery,
  onEntry: (at: LogEntryPosition, event?: LogEvent) => void,
): Promise<void> {
  const request = { since: '', until: '', limit: 0, follow: false, after: '', events: false, only_new: false };
  return cluster.timeline({ ...request, ...range, subjects: [source.name], types: SHOWN_TIMELINE_TYPES }, call, {
    write({ entries }) {
      for (const entry of entries) {
        const at = `${parseLogStamp(entry.time) ?? FIRST_STAMP} #${entry.key}`;
        const isRedundant = entry.type === 'task.last_lines' && hasLines(entry.subject?.id ?? '');
        if (entry.type !== 'gap')
          onEntry(
            at,
            belongsToSource(source, entry) && !isRedundant
              ? toLogEvent(at, redactEntry({ user, mirror }, entry))
              : undefined,
          );
      }
      return true;
    },
    onDrain: (listener) => listener(),
  });
}

/** The timeline matches subjects only by name, but a service, a stack and a node may have the same name. */
const belongsToSource = ({ kind, name }: LogSource, entry: TimelineEntry): boolean =>
  name === (kind === 'task' ? entry.subject?.id : entry[kind]);

const toLogEvent = (at: LogEntryPosition, entry: TimelineEntry): LogEvent => ({
  is: 'event',
  at,
  text: describeEntry(entry),
  tone: getEntryTone(entry),
  ...(entry.log_lines.length > 0 && { lastLines: entry.log_lines }),
});
