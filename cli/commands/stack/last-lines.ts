/**
 * Prints the last log lines of the tasks that made a deploy fail. This is often the only chance to see them: a rollback
 * removes the tasks, and a CI job has only this output.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { collect } from '../../../lib/listing.js';
import { inTime } from '../../../lib/within.js';
import { isSameTask } from '../../../model/revision/version.js';
import { isOneOffJob } from '../../../model/service/mode.js';
import { taskName } from '../../../model/task/name.js';
import { runsUnready } from '../../../model/task/readiness.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { ServiceSpec, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { asLines } from '../../render/visible.js';
import { listRequest, listTasks } from '../shared.js';

const LINES = 20;
/** The deploy has finished, and an unresponsive node must not delay its result for long. */
const TIMEOUT_MS = 10_000;

export interface Failure {
  /** When the deploy began. */
  since: Millis;
  /** The name of a service whose tasks ran, but responded with errors. */
  blamed?: string | undefined;
}

interface Lines {
  name: string;
  lines: string[];
}

/** Prints the last lines of one task for each failed service in `specs`. Skips a service whose logs cannot be read. */
export async function showLastLines(app: App, specs: readonly ServiceSpec[], failure: Failure): Promise<void> {
  const read = async (spec: ServiceSpec): Promise<Lines | undefined> =>
    (await unlessRefused(fromTask(app, spec, failure))) ?? (await unlessRefused(fromTimeline(app, spec, failure)));
  // Read concurrently, since a rollback may be removing the tasks.
  for (const found of await Promise.all(specs.filter(({ schedule }) => schedule === '').map(read)))
    if (found) app.io.err(asLines([`Last lines of ${found.name}:`, ...found.lines.map((line) => `  ${line}`)]));
}

const unlessRefused = (reading: Promise<Lines | undefined>): Promise<Lines | undefined> =>
  reading.catch((error: unknown) => {
    if (!(error instanceof SwarmError)) throw error;
    return undefined;
  });

/**
 * For a job, returns its last run unless that completed. For a service, returns a task that has crashed, or else a task
 * that is not ready.
 */
function culpritOf(tasks: readonly Task[], spec: ServiceSpec, { since, blamed }: Failure): Task | undefined {
  const own = tasks
    .filter((task) => task.service_name === spec.name && isSameTask(task.spec, spec.task_template))
    .filter(({ status }) => status.container_status !== null && isAtLeast(status.state, 'starting'))
    .sort((a, b) => parseTime(a.created_at) - parseTime(b.created_at));
  const last = own.at(-1);
  if (isOneOffJob(spec)) return last?.status.state === 'complete' ? undefined : last;
  const hasCrashed = (task: Task): boolean => task.status.state === 'failed' && parseTime(task.updated_at) >= since;
  const isUnready = (task: Task): boolean =>
    parseTime(task.created_at) >= since &&
    task.status.state !== 'complete' &&
    (task.running_since === '' || runsUnready(task));
  const ofBlamed = spec.name === blamed ? last : undefined;
  return own.findLast(hasCrashed) ?? own.findLast(isUnready) ?? ofBlamed;
}

async function fromTask(app: App, spec: ServiceSpec, failure: Failure): Promise<Lines | undefined> {
  const task = culpritOf(await listTasks(app, listRequest({}, { name: [spec.name] })), spec, failure);
  if (!task) return undefined;
  const request = { ref: task.id, options: { tail: LINES, stdout: true, stderr: true } };
  const responses = await readAll(app, (signal) => app.cluster.stream('ServiceLogs', request, signal));
  const lines = responses.flatMap((response) => response.lines.map(({ data }) => data.toString().trimEnd()));
  return lines.length > 0 ? { name: taskName(task), lines } : undefined;
}

/** Fallback for tasks that are already gone: the rollback of a new service removes its tasks at once. */
async function fromTimeline(app: App, { name }: ServiceSpec, { since }: Failure): Promise<Lines | undefined> {
  const request = { since: rfc3339(since), subjects: [name], types: ['task.last_lines'] };
  const responses = await readAll(app, (signal) => app.cluster.stream('Timeline', request, signal));
  const entry = responses.flatMap(({ entries }) => entries).findLast(({ service }) => service === name);
  if (!entry?.subject) return undefined;
  return { name: entry.subject.name, lines: entry.log_lines.slice(-LINES).map((line) => line.trimEnd()) };
}

/** Returns an empty list after a timeout, since a partial result would lack the last lines. */
function readAll<Response>({ io }: App, open: (signal: AbortSignal) => AsyncIterable<Response>): Promise<Response[]> {
  return inTime(io.clock, { ms: TIMEOUT_MS }, async (signal) => {
    const responses = await collect(open(signal));
    return signal.aborted ? [] : responses;
  });
}
