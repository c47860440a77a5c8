/** Selects the tasks whose log lines a client wants. Pure. */
import { STACK_LABEL } from '../../../model/labels.js';
import type { StackSelector } from '../../../proto/gen/swarm/v1/StackSelector.js';
import type { Service, Task } from '../../../proto/types.js';
import type { Commit, StoreView } from '../../store/types.js';

export type LogSelector = OfServices | { taskId: string };
type OfServices = { serviceId: string } | { stack: StackSelector };

export function tasksOf(view: StoreView, selector: LogSelector): Task[] {
  if ('taskId' in selector) return [view.tasks.get(selector.taskId) ?? []].flat();
  const ids = 'serviceId' in selector ? [selector.serviceId] : servicesOf(view, selector).map(({ id }) => id);
  return ids.flatMap((id) => [...view.tasks.byService(id)]);
}

export function servicesOf(view: StoreView, selector: OfServices): Service[] {
  if ('serviceId' in selector) return [view.services.get(selector.serviceId) ?? []].flat();
  return [...view.services.values()].filter((service) => selects(selector, service));
}

/** Whether the commit may have changed the selected services or tasks. */
export function concerns({ events, reset }: Commit, selector: LogSelector, view: StoreView): boolean {
  if (reset) return true;
  return events.some(({ kind, object }) => {
    if ('taskId' in selector) return object.id === selector.taskId;
    const service = kind === 'task' ? view.services.get(object.service_id) : kind === 'service' ? object : undefined;
    return service !== undefined && selects(selector, service);
  });
}

function selects(selector: OfServices, { id, spec }: Service): boolean {
  if ('serviceId' in selector) return id === selector.serviceId;
  const { name, service_names: names } = selector.stack;
  return spec.labels[STACK_LABEL] === name && (names.length === 0 || names.includes(spec.name));
}
