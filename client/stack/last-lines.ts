/**
 * Fetches the last log lines of the tasks that made a deploy fail. This is often the only chance to see them: a rollback
 * removes the tasks, and a CI job has only this output.
 */
import { parseTime, formatRfc3339, type Clock, type Millis } from '../../lib/clock.js';
import { ignoreSwarmError } from '../../lib/errors.js';
import { collectItems } from '../../lib/listing.js';
import { runWithTimeout } from '../../lib/timeout.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import type { ClusterCall, StreamSink } from '../../model/cluster-api.js';
import { isSameTaskTemplate } from '../../model/revision/version.js';
import { isOneOffJob } from '../../model/service/mode.js';
import { formatTaskName } from '../../model/task/name.js';
import { isRunningButNotReady } from '../../model/task/readiness.js';
import { isAtLeast } from '../../model/task/state.js';
import type { LogLineInput } from '../../proto/gen/swarm/v1/LogLine.js';
import type { SearchLogsResponseInput } from '../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { ServiceLogsResponseInput } from '../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { TimelineResponse } from '../../proto/gen/swarm/v1/TimelineResponse.js';
import type { ServiceSpec, StackRevision, Task } from '../../proto/types.js';

const TAIL_LINES = 20;
/** The deploy has finished, and an unresponsive node must not delay its result for long. */
const TIMEOUT_MS = 10_000;

export interface DeployFailureInfo {
  /** When the deploy began. */
  since: Millis;
  /** The name of a service whose tasks ran, but responded with errors. */
  faultyService?: string | undefined;
}

type LogAccess = ClusterAccess<'listTasks' | 'serviceLogs' | 'timeline'> & { clock: Clock };

export interface TaskLogTail {
  name: string;
  lines: string[];
}

/** Returns the last lines of one task for each failed service in `specs`. Skips a service whose logs cannot be read. */
export async function fetchFailedTaskLogs(
  access: LogAccess,
  specs: readonly ServiceSpec[],
  failure: DeployFailureInfo,
): Promise<TaskLogTail[]> {
  const read = async (spec: ServiceSpec): Promise<TaskLogTail | undefined> =>
    (await readFromTask(access, spec, failure).catch(ignoreSwarmError)) ??
    (await readFromTimeline(access, spec, failure).catch(ignoreSwarmError));
  // Skips scheduled (cron) jobs. Reads the others concurrently, since a rollback may be removing their tasks.
  const tails = await Promise.all(specs.filter(({ schedule }) => schedule === '').map(read));
  return tails.filter((tail) => tail !== undefined);
}

/** Returns the last lines of the task with which the revision's rehearsal has failed, if its node has kept them. */
export async function fetchRehearsalLogs(
  access: ClusterAccess<'listStackBackups' | 'searchLogs'> & { clock: Clock },
  { upgrade_gate: gate }: StackRevision,
): Promise<TaskLogTail[]> {
  if (gate?.phase !== 'rehearsing') return [];
  const read = async (): Promise<TaskLogTail | undefined> => {
    const { stacks } = await access.cluster.listStackBackups({}, access.call);
    const operation = stacks.flatMap(({ history }) => history).find(({ id }) => id === gate.rehearsal_id);
    if (!operation?.rehearsal?.failed_service) return undefined;
    const { failed_service: name, failed_task: taskId } = operation.rehearsal;
    const since = operation.requested_at;
    const request = {
      scope: { stack: '', service_names: [name], task_ids: taskId ? [taskId] : [], slot: 0 },
      filter: { pattern: '', ignore_case: false, since, until: '', stdout: true, stderr: true, requests: false },
      ...{ newest_first: true, limit: TAIL_LINES, spans: 0, task_limit: 0 },
    };
    const responses = await readAll<SearchLogsResponseInput>(access, (call, sink) =>
      access.cluster.searchLogs(request, call, sink),
    );
    const lines = responses.flatMap((response) => (response.lines ?? []).map(decodeLogLine));
    return lines.length > 0 ? { name, lines: lines.toReversed() } : undefined;
  };
  const tail = await read().catch(ignoreSwarmError);
  return tail ? [tail] : [];
}

export const decodeLogLine = ({ data = '' }: LogLineInput): string => Buffer.from(data).toString().trimEnd();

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

async function readFromTask(
  access: LogAccess,
  spec: ServiceSpec,
  failure: DeployFailureInfo,
): Promise<TaskLogTail | undefined> {
  const { tasks } = await access.cluster.listTasks({ filters: { name: { values: [spec.name] } } }, access.call);
  const task = findFailedTask(await collectItems(tasks), spec, failure);
  if (!task) return undefined;
  const request = {
    ref: task.id,
    stack: null,
    options: { follow: false, since: '', tail: TAIL_LINES, stdout: true, stderr: true },
  };
  const responses = await readAll<ServiceLogsResponseInput>(access, (call, sink) =>
    access.cluster.serviceLogs(request, call, sink),
  );
  const lines = responses.flatMap((response) => (response.lines ?? []).map(decodeLogLine));
  return lines.length > 0 ? { name: formatTaskName(task), lines } : undefined;
}

/**
 * Reads the lines from the timeline, which records the last lines of failed tasks. This is the fallback for tasks that
 * are already gone: the rollback of a new service removes its tasks at once.
 */
async function readFromTimeline(
  access: LogAccess,
  { name }: ServiceSpec,
  { since }: DeployFailureInfo,
): Promise<TaskLogTail | undefined> {
  const request = { since: formatRfc3339(since), subjects: [name], types: ['task.last_lines'] };
  const responses = await readAll<TimelineResponse>(access, (call, sink) =>
    access.cluster.timeline(request, call, sink),
  );
  const entry = responses.flatMap(({ entries }) => entries).findLast(({ service }) => service === name);
  if (!entry?.subject) return undefined;
  return { name: entry.subject.name, lines: entry.log_lines.slice(-TAIL_LINES).map((line) => line.trimEnd()) };
}

/** Returns an empty list after a timeout, since a partial result would lack the last lines. */
function readAll<Response>(
  { clock, call }: Pick<LogAccess, 'clock' | 'call'>,
  open: (call: ClusterCall, sink: StreamSink<Response>) => Promise<unknown>,
): Promise<Response[]> {
  return runWithTimeout(clock, { ms: TIMEOUT_MS, signal: call.signal }, async (signal) => {
    const responses: Response[] = [];
    await open(
      { ...call, signal },
      { write: (response) => responses.push(response) > 0, onDrain: (resume) => resume() },
    );
    return signal.aborted ? [] : responses;
  });
}
