/** Helpers that read a stack's services, their tasks and their registry logins from the store. */
import type { ObservedState } from '../../../model/convergence/observed.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { Service, ServiceSpec, Task, TaskState } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export const listStackServices = (view: StoreView, stack: string): Service[] => [...view.services.byStack(stack)];

/** Returns the service of this name, if it belongs to the stack. */
export function findStackService(view: StoreView, stack: string, name: string): Service | undefined {
  const service = view.services.byName(name);
  return service?.spec.labels[STACK_LABEL] === stack ? service : undefined;
}

/**
 * Builds the input for judging whether these services have converged: the state that a CLI command would have observed
 * if it had watched them from the time `since`. `removed` are tasks that have been deleted from the store, but should
 * still count.
 */
export function buildObservedState(
  view: StoreView,
  serviceIds: readonly string[],
  since = '',
  removed: readonly Task[] = [],
): ObservedState {
  const indexById = <T extends { id: string }>(objects: Iterable<T>) =>
    new Map([...objects].map((object) => [object.id, object]));
  const tasks = new Map(serviceIds.map((id) => [id, indexById(view.tasks.byService(id))]));
  for (const task of removed) tasks.get(task.service_id)?.set(task.id, task);
  const all = [...tasks.values()].flatMap((serviceTasks) => [...serviceTasks.values()]);
  const taskNodes = all.flatMap(({ node_id }) => view.nodes.get(node_id) ?? []);
  const olderTasks = all.filter(({ created_at }) => created_at < since);
  const services = serviceIds.flatMap((id) => view.services.get(id) ?? []);
  // Include the dependencies that are stopped, so that the judgement can see that a wait for them would never end.
  const dependencies = services.flatMap(({ spec }) =>
    spec.depends_on.flatMap(({ service }) => view.services.byName(service) ?? []),
  );
  return {
    services: indexById([...services, ...dependencies.filter(({ stopped }) => stopped)]),
    tasks,
    // Only the nodes of these tasks matter. But an empty map would mean that nothing is known about nodes.
    nodes: indexById(taskNodes.length > 0 ? taskNodes : view.nodes.values()),
    revisions: new Map(),
    synced: true,
    initialTaskStates: new Map(olderTasks.map((task) => [task.id, estimateStateAt(task, since)])),
  };
}

/** Only an estimate: of a task's earlier states, the store keeps just the time when it began to run. */
function estimateStateAt({ status, updated_at, running_since }: Task, time: string): TaskState {
  if (updated_at < time) return status.state;
  return running_since !== '' && running_since < time ? 'running' : 'new';
}

export const getRegistryLogin = ({ task_template }: Pick<ServiceSpec, 'task_template'>): string =>
  task_template.container_spec.pull_options?.registry_auth ?? '';

/** Sets the specification's registry login, or removes it if `login` is "". */
export function withLogin(spec: ServiceSpec, login: string): ServiceSpec {
  const container_spec = {
    ...spec.task_template.container_spec,
    pull_options: login ? { registry_auth: login } : null,
  };
  return { ...spec, task_template: { ...spec.task_template, container_spec } };
}
