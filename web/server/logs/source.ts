/**
 * Resolves a log source (a task, service or stack) against the cluster state. The source may have been removed, since
 * logs and events outlive it.
 */
import { shortId } from '../../../lib/human.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { shortName, STACK_LABEL } from '../../../model/labels.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import { taskName } from '../../../model/task/name.js';
import type { LogOrigin } from '../../../proto/gen/swarm/v1/LogOrigin.js';
import type { ServiceLogsRequest } from '../../../proto/gen/swarm/v1/ServiceLogsRequest.js';
import type { Service, Task } from '../../../proto/types.js';
import type { LogEntry, LogQuery, LogSource, LogSubject, LogTask } from '../../protocol/logs.js';
import type { State } from '../mirror.js';

export function servicesOf({ kind, name }: LogSource, state: State): Service[] {
  const is = {
    service: ({ spec }: Service) => spec.name === name,
    stack: ({ spec }: Service) => spec.labels[STACK_LABEL] === name,
    task: ({ id }: Service) => id === state.tasks.get(name)?.service_id,
  };
  return [...state.services.values()].filter(is[kind]);
}

/** Returns only the tasks that have had a container. */
function tasksOf(source: LogSource, state: State): Task[] {
  return servicesOf(source, state)
    .flatMap(({ id }) => [...state.tasks.byService(id)])
    .filter(
      ({ id, status }) => status.container_status?.container_id && (source.kind !== 'task' || id === source.name),
    );
}

/** How many past lines are requested from the engines: for all tasks together, and for each task. */
const [TAILS_MAX, TAIL_MAX] = [100_000, 20_000];
export const TAIL_MIN = 100;

export const tailOf = (source: LogSource, state: State): number =>
  Math.min(TAIL_MAX, Math.max(TAIL_MIN, Math.ceil(TAILS_MAX / tasksOf(source, state).length)));

/** Returns the fields that select the source in a `serviceLogs` request. */
export const refOf = ({ kind, name }: LogSource): Pick<ServiceLogsRequest, 'ref' | 'stack'> =>
  kind === 'stack' ? { ref: '', stack: { name, service_names: [] } } : { ref: name, stack: null };

/** What a search has reported about each task, by task id. It covers tasks that are no longer in the cluster state. */
type Origins = ReadonlyMap<string, LogOrigin>;
const NO_ORIGINS: Origins = new Map();

export function tasksIn(entries: readonly LogEntry[], query: LogQuery, state: State, origins = NO_ORIGINS): LogTask[] {
  const ids = new Set(entries.flatMap((entry) => (entry.is === 'event' ? [] : entry.task)));
  return [...ids].map((id) => logTask(id, query, state, origins));
}

export function logTask(id: string, { source, of }: LogQuery, state: State, origins = NO_ORIGINS): LogTask {
  const task = origins.get(id) ?? state.tasks.get(id);
  if (!task) return { id, name: shortId(id), node: '' };
  const node = state.nameOfNode(task.node_id);
  if (of === 'requests') return { id, name: node, node };
  const name = taskName({ ...task, node_id: node });
  return { id, name: source.kind === 'stack' ? shortName(source.name, name) : name, node };
}

export function subjectOf(query: LogQuery, state: State, origins = NO_ORIGINS): LogSubject {
  const { kind, name } = query.source;
  const [origin] = origins.values();
  const ofTask = { kind: 'service', name: state.tasks.get(name)?.service_name ?? origin?.service_name ?? '' } as const;
  const owner = kind === 'task' ? ofTask : query.source;
  const specs = servicesOf(owner, state).map(({ spec }) => spec);
  const routes = kind === 'task' ? [] : servicesOf(owner, state).flatMap(servedRoutes);
  const isRemoved = specs.length === 0 && owner.name !== '';
  const mayHaveRequests = kind !== 'task' && (isRemoved || routes.some((route) => route.log_requests));
  return {
    title: kind === 'task' ? logTask(name, query, state, origins).name : name,
    service: kind === 'stack' ? '' : owner.name,
    stack: kind === 'stack' ? name : (specs[0]?.labels[STACK_LABEL] ?? origin?.stack ?? ''),
    isRemoved,
    requests: mayHaveRequests ? 'on' : routes.length > 0 ? 'off' : 'none',
    command: commandOf(query, { isRemoved, isRaw: kind !== 'stack' && !!specs[0]?.task_template.container_spec.tty }),
  };
}

function commandOf(query: LogQuery, { isRemoved, isRaw }: { isRemoved: boolean; isRaw: boolean }): string {
  const { source, of, pattern, ignoresCase, since, until } = query;
  const time = (flag: string, stamp: string): string[] => (stamp === '' ? [] : [flag, stamp.replace(/\.?0*Z$/, 'Z')]);
  const search = [
    ...(of === 'requests' ? ['--requests'] : []),
    ...(pattern === '' ? [] : [...(ignoresCase ? ['--ignore-case'] : []), '--grep', pattern]),
    ...time('--since', since),
    ...time('--until', until),
  ];
  const usual = isRemoved ? ['--until', 'now', '--tail', '100'] : ['--follow', '--tail', '100'];
  const flags = [...(isRaw ? ['--raw'] : []), ...(search.length > 0 ? search : usual)];
  return ['swarm', source.kind === 'stack' ? 'stack' : 'service', 'logs', ...flags, source.name]
    .map(shellQuote)
    .join(' ');
}
