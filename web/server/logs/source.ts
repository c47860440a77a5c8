/** What a source of lines is in the cluster's state. Its events may outlast it. */
import { shortId } from '../../../lib/human.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { shortName, STACK_LABEL } from '../../../model/labels.js';
import { taskName } from '../../../model/task/name.js';
import type { Service, Task } from '../../../proto/types.js';
import type { LogEntry, LogSource, LogSubject, LogTask } from '../../protocol/logs.js';
import type { State } from '../mirror.js';

export function servicesOf({ kind, name }: LogSource, state: State): Service[] {
  const is = {
    service: ({ spec }: Service) => spec.name === name,
    stack: ({ spec }: Service) => spec.labels[STACK_LABEL] === name,
    task: ({ id }: Service) => id === state.tasks.get(name)?.service_id,
  };
  return [...state.services.values()].filter(is[kind]);
}

/** Only those that have had a container. */
export function tasksOf(source: LogSource, state: State): Task[] {
  return servicesOf(source, state)
    .flatMap(({ id }) => [...state.tasks.byService(id)])
    .filter(
      ({ id, status }) => status.container_status?.container_id && (source.kind !== 'task' || id === source.name),
    );
}

const nameOf = (task: Task, state: State): string => taskName({ ...task, node_id: state.nameOfNode(task.node_id) });

export function tasksIn(entries: readonly LogEntry[], source: LogSource, state: State): LogTask[] {
  const ids = new Set(entries.flatMap((entry) => (entry.is === 'event' ? [] : entry.task)));
  return [...ids].map((id) => logTask(id, source, state));
}

export function logTask(id: string, source: LogSource, state: State): LogTask {
  const task = state.tasks.get(id);
  if (!task) return { id, name: shortId(id), node: '' };
  const name = nameOf(task, state);
  return {
    id,
    name: source.kind === 'stack' ? shortName(source.name, name) : name,
    node: state.nameOfNode(task.node_id),
  };
}

export function subjectOf(source: LogSource, state: State): LogSubject {
  const { kind, name } = source;
  const rest = `--follow --tail 100 ${shellQuote(name)}`;
  if (kind === 'stack') return { title: name, service: '', stack: name, command: `swarm stack logs ${rest}` };
  const spec = servicesOf(source, state)[0]?.spec;
  return {
    title: kind === 'task' ? logTask(name, source, state).name : name,
    service: spec?.name ?? '',
    stack: spec?.labels[STACK_LABEL] ?? '',
    command: `swarm service logs ${spec?.task_template.container_spec.tty ? '--raw ' : ''}${rest}`,
  };
}
