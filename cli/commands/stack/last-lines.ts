/**
 * Prints the last log lines of the tasks that made a deploy fail. This is often the only chance to see them: a rollback
 * removes the tasks, and a CI job has only this output.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { collectItems } from '../../../lib/listing.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isOneOffJob } from '../../../model/service/mode.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isRunningButNotReady } from '../../../model/task/readiness.js';
import { isAtLeast } from '../../../model/task/state.js';
import type { ServiceSpec, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { joinLines } from '../../render/escape.js';
import { buildListRequest, listTasks } from '../shared.js';

const TAIL_LINES = 20;
/** The deploy has finished, and an unresponsive node must not delay its result for long. */
const TIMEOUT_MS = 10_000;

export interface DeployFailureInfo {
  /** When the deploy began. */
  since: Millis;
  /** The name of a service whose tasks ran, but responded with errors. */
  faultyService?: string | undefined;
}

interface TaskLogTail {
  name: string;
  lines: string[];
}

/** Prints the last lines of one task for each failed service in `specs`. Skips a service whose logs cannot be read. */
export async function printFailedTaskLogs(
  app: App,
  specs: readonly ServiceSpec[],
  failure: DeployFailureInfo,
): Promise<void> {
  const read = async (spec: ServiceSpec): Promise<TaskLogTail | undefined> =>
    (await ignoreSwarmError(readFromTask(app, spec, failure))) ??
    (await ignoreSwarmError(readFromTimeline(app, spec, failure)));
  // Skips scheduled (cron) jobs. Reads the others concurrently, since a rollback may be removing their tasks.
  for (const tail of await Promise.all(specs.filter(({ schedule }) => schedule === '').map(read)))
    if (tail) app.io.err(joinLines([`Last lines of ${tail.name}:`, ...tail.lines.map((line) => `  ${line}`)]));
}

const ignoreSwarmError = (reading: Promise<TaskLogTail | undefined>): Promise<TaskLogTail | undefined> =>
  reading.catch((error: unknown) => {
    if (!(error instanceof SwarmError)) throw error;
    return undefined;
  });

/**
 * For a job, returns its newest task unless that completed. For a service, returns a task that has crashed, or else a
 * task that is not ready, or else the newest task of `faultyService`.
 */
function findFailedTask(
  tasks: readonly Task[],
  spec: ServiceSpec,
  { since, faultyService }: DeployFailureInfo,
): Task | undefined {
  const candidates = tasks
    .filter((task) => task.service_name === spec.name && isSameTaskTemplate(task.spec, spec.task_template))
    .filter(({ status }) => status.container_status !== null && isAtLeast(status.state, 'starting'))
    .sort((a, b) => parseTime(a.created_at) - parseTime(b.created_at));
  const last = candidates.at(-1);
  if (isOneOffJob(spec)) return last?.status.state === 'complete' ? undefined : last;
  const hasCrashed = (task: Task): boolean => task.status.state === 'failed' && parseTime(task.updated_at) >= since;
  const isUnready = (task: Task): boolean =>
    parseTime(task.created_at) >= since &&
    task.status.state !== 'complete' &&
    (task.running_since === '' || isRunningButNotReady(task));
  const faultyTask = spec.name === faultyService ? last : undefined;
  return candidates.findLast(hasCrashed) ?? candidates.findLast(isUnready) ?? faultyTask;
}

async function readFromTask(app: App, spec: ServiceSpec, failure: DeployFailureInfo): Promise<TaskLogTail | undefined> {
  const task = findFailedTask(await listTasks(app, buildListRequest({}, { name: [spec.name] })), spec, failure);
  if (!task) return undefined;
  const request = { ref: task.id, options: { tail: TAIL_LINES, stdout: true, stderr: true } };
  const responses = await readAll(app, (signal) => app.cluster.stream('ServiceLogs', request, signal));
  const lines = responses.flatMap((response) => response.lines.map(({ data }) => data.toString().trimEnd()));
  return lines.length > 0 ? { name: formatTaskName(task), lines } : undefined;
}

/**
 * Reads the lines from the timeline, which records the last lines of failed tasks. This is the fallback for tasks that
 * are already gone: the rollback of a new service removes its tasks at once.
 */
async function readFromTimeline(
  app: App,
  { name }: ServiceSpec,
  { since }: DeployFailureInfo,
): Promise<TaskLogTail | undefined> {
  const request = { since: formatRfc3339(since), subjects: [name], types: ['task.last_lines'] };
  const responses = await readAll(app, (signal) => app.cluster.stream('Timeline', request, signal));
  const entry = responses.flatMap(({ entries }) => entries).findLast(({ service }) => service === name);
  if (!entry?.subject) return undefined;
  return { name: entry.subject.name, lines: entry.log_lines.slice(-TAIL_LINES).map((line) => line.trimEnd()) };
}

/** Returns an empty list after a timeout, since a partial result would lack the last lines. */
function readAll<Response>({ io }: App, open: (signal: AbortSignal) => AsyncIterable<Response>): Promise<Response[]> {
  return runWithTimeout(io.clock, { ms: TIMEOUT_MS }, async (signal) => {
    const responses = await collectItems(open(signal));
    return signal.aborted ? [] : responses;
  });
}
