/**
 * Resolves a log source (a task, service or stack) against the web UI server's cache of the cluster state
 * (`MirrorState`). The source may have been removed, since logs and events outlive it.
 */
import { shortenId } from '../../../lib/human.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { stripStackPrefix, STACK_LABEL } from '../../../model/labels.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { formatTaskName } from '../../../model/task/name.js';
import type { LogOrigin } from '../../../proto/gen/swarm/v1/LogOrigin.js';
import type { ServiceLogsRequest } from '../../../proto/gen/swarm/v1/ServiceLogsRequest.js';
import type { Service, Task } from '../../../proto/types.js';
import type { LogEntry, LogQuery, LogSource, LogSubject, LogTask } from '../../protocol/logs.js';
import type { MirrorState } from '../mirror.js';

export function listSourceServices({ kind, name }: LogSource, state: MirrorState): Service[] {
  const matchers = {
    service: ({ spec }: Service) => spec.name === name,
    stack: ({ spec }: Service) => spec.labels[STACK_LABEL] === name,
    task: ({ id }: Service) => id === state.tasks.get(name)?.service_id,
  };
  return [...state.services.values()].filter(matchers[kind]);
}

/** Returns only the tasks that have had a container. */
function listSourceTasks(source: LogSource, state: MirrorState): Task[] {
  return listSourceServices(source, state)
    .flatMap(({ id }) => [...state.tasks.byService(id)])
    .filter(
      ({ id, status }) => status.container_status?.container_id && (source.kind !== 'task' || id === source.name),
    );
}

/** How many past lines are requested from the engines: for all tasks together, and for each task. */
const [TOTAL_TAIL_MAX, TAIL_MAX] = [100_000, 20_000];
export const TAIL_MIN = 100;

export const computeTail = (source: LogSource, state: MirrorState): number =>
  Math.min(TAIL_MAX, Math.max(TAIL_MIN, Math.ceil(TOTAL_TAIL_MAX / listSourceTasks(source, state).length)));

/** Returns the fields that select the source in a `serviceLogs` request. */
export const toLogsTarget = ({ kind, name }: LogSource): Pick<ServiceLogsRequest, 'ref' | 'stack'> =>
  kind === 'stack' ? { ref: '', stack: { name, service_names: [] } } : { ref: name, stack: null };

/** What a search has reported about each task, by task id. It covers tasks that are no longer in the cluster state. */
type TaskOrigins = ReadonlyMap<string, LogOrigin>;
const NO_ORIGINS: TaskOrigins = new Map();

/** Describes the tasks that wrote the lines among `entries`. Entries that are events of the cluster have no task. */
export function listLogTasks(
  entries: readonly LogEntry[],
  query: LogQuery,
  state: MirrorState,
  origins = NO_ORIGINS,
): LogTask[] {
  const ids = new Set(entries.flatMap((entry) => (entry.is === 'event' ? [] : entry.task)));
  return [...ids].map((id) => describeLogTask(id, query, state, origins));
}

/**
 * Returns the name and node to show for a task's lines. If the query is for the reverse proxy's request log (`of` is
 * 'requests'), the node's name is shown instead of a task's.
 */
export function describeLogTask(
  id: string,
  { source, of }: LogQuery,
  state: MirrorState,
  origins = NO_ORIGINS,
): LogTask {
  const task = origins.get(id) ?? state.tasks.get(id);
  if (!task) return { id, name: shortenId(id), node: '' };
  const node = state.getNodeName(task.node_id);
  if (of === 'requests') return { id, name: node, node };
  const name = formatTaskName({ ...task, node_id: node });
  return { id, name: source.kind === 'stack' ? stripStackPrefix(source.name, name) : name, node };
}

/**
 * Returns what the log view shows about its source: the title, the service and stack, the equivalent command, and
 * whether HTTP requests are logged (`none` if there are no routes).
 */
export function describeLogSubject(query: LogQuery, state: MirrorState, origins = NO_ORIGINS): LogSubject {
  const { kind, name } = query.source;
  const [origin] = origins.values();
  const taskService = {
    kind: 'service',
    name: state.tasks.get(name)?.service_name ?? origin?.service_name ?? '',
  } as const;
  const serviceOrStack = kind === 'task' ? taskService : query.source;
  const specs = listSourceServices(serviceOrStack, state).map(({ spec }) => spec);
  const routes = kind === 'task' ? [] : listSourceServices(serviceOrStack, state).flatMap(getServedRoutes);
  const isRemoved = specs.length === 0 && serviceOrStack.name !== '';
  const mayHaveRequests = kind !== 'task' && (isRemoved || routes.some((route) => route.log_requests));
  return {
    title: kind === 'task' ? describeLogTask(name, query, state, origins).name : name,
    service: kind === 'stack' ? '' : serviceOrStack.name,
    stack: kind === 'stack' ? name : (specs[0]?.labels[STACK_LABEL] ?? origin?.stack ?? ''),
    isRemoved,
    requests: mayHaveRequests ? 'on' : routes.length > 0 ? 'off' : 'none',
    command: formatLogsCommand(query, {
      isRemoved,
      isRaw: kind !== 'stack' && !!specs[0]?.task_template.container_spec.tty,
    }),
  };
}

function formatLogsCommand(query: LogQuery, { isRemoved, isRaw }: { isRemoved: boolean; isRaw: boolean }): string {
  const { source, of, pattern, ignoresCase, since, until } = query;
  const toTimeFlag = (flag: string, stamp: string): string[] =>
    stamp === '' ? [] : [flag, stamp.replace(/\.?0*Z$/, 'Z')];
  const searchFlags = [
    ...(of === 'requests' ? ['--requests'] : []),
    ...(pattern === '' ? [] : [...(ignoresCase ? ['--ignore-case'] : []), '--grep', pattern]),
    ...toTimeFlag('--since', since),
    ...toTimeFlag('--until', until),
  ];
  const defaultFlags = isRemoved ? ['--until', 'now', '--tail', '100'] : ['--follow', '--tail', '100'];
  const flags = [...(isRaw ? ['--raw'] : []), ...(searchFlags.length > 0 ? searchFlags : defaultFlags)];
  return ['swarm', source.kind === 'stack' ? 'stack' : 'service', 'logs', ...flags, source.name]
    .map(shellQuote)
    .join(' ');
}
