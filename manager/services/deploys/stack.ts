/** Helpers that read a stack's services, their tasks and their registry logins from the store. */
import type { Observed } from '../../../model/convergence/observed.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { Service, ServiceSpec, Task, TaskState } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export const servicesOf = (view: StoreView, stack: string): Service[] => [...view.services.byStack(stack)];

/** Returns the service of this name, if it belongs to the stack. */
export function serviceOf(view: StoreView, stack: string, name: string): Service | undefined {
  const service = view.services.byName(name);
  return service?.spec.labels[STACK_LABEL] === stack ? service : undefined;
}

/**
 * Returns the state that a command would have observed if it had watched these services from the time `since`. This is
 * the input for judging their convergence.
 */
export function observedOf(
  view: StoreView,
  serviceIds: readonly string[],
  since = '',
  removed: readonly Task[] = [],
): Observed {
  const byId = <T extends { id: string }>(all: Iterable<T>) => new Map([...all].map((one) => [one.id, one]));
  const tasks = new Map(serviceIds.map((id) => [id, byId(view.tasks.byService(id))]));
  for (const task of removed) tasks.get(task.service_id)?.set(task.id, task);
  const all = [...tasks.values()].flatMap((own) => [...own.values()]);
  const hosts = all.flatMap(({ node_id }) => view.nodes.get(node_id) ?? []);
  const old = all.filter(({ created_at }) => created_at < since);
  const services = serviceIds.flatMap((id) => view.services.get(id) ?? []);
  // Stopped dependencies are included, since a wait for them would never end.
  const needed = services.flatMap(({ spec }) =>
    spec.depends_on.flatMap(({ service }) => view.services.byName(service) ?? []),
  );
  return {
    services: byId([...services, ...needed.filter(({ stopped }) => stopped)]),
    tasks,
    // Only the nodes of these tasks matter. But an empty map would mean that nothing is known about nodes.
    nodes: byId(hosts.length > 0 ? hosts : view.nodes.values()),
    revisions: new Map(),
    synced: true,
    first: new Map(old.map((task) => [task.id, stateAt(task, since)])),
  };
}

/** Only an estimate: of a task's earlier states, the store keeps just the time when it began to run. */
function stateAt({ status, updated_at, running_since }: Task, time: string): TaskState {
  if (updated_at < time) return status.state;
  return running_since !== '' && running_since < time ? 'running' : 'new';
}

export const loginOf = ({ task_template }: Pick<ServiceSpec, 'task_template'>): string =>
  task_template.container_spec.pull_options?.registry_auth ?? '';

/** Sets the specification's registry login, or removes it if `login` is "". */
export function withLogin(spec: ServiceSpec, login: string): ServiceSpec {
  const container_spec = {
    ...spec.task_template.container_spec,
    pull_options: login ? { registry_auth: login } : null,
  };
  return { ...spec, task_template: { ...spec.task_template, container_spec } };
}
