/** Selects the tasks whose log lines a client wants. Pure. */
import { STACK_LABEL } from '../../../model/labels.js';
import type { StackSelector } from '../../../proto/gen/swarm/v1/StackSelector.js';
import type { Service, Task } from '../../../proto/types.js';
import type { Commit, StoreView } from '../../store/types.js';

export type LogSelector = ServicesSelector | { taskId: string };
type ServicesSelector = { serviceId: string } | { stack: StackSelector };

export function listSelectedTasks(view: StoreView, selector: LogSelector): Task[] {
  if ('taskId' in selector) return [view.tasks.get(selector.taskId) ?? []].flat();
  const ids = 'serviceId' in selector ? [selector.serviceId] : listSelectedServices(view, selector).map(({ id }) => id);
  return ids.flatMap((id) => [...view.tasks.byService(id)]);
}

export function listSelectedServices(view: StoreView, selector: ServicesSelector): Service[] {
  if ('serviceId' in selector) return [view.services.get(selector.serviceId) ?? []].flat();
  return [...view.services.values()].filter((service) => isServiceSelected(selector, service));
}

/** Whether the commit may have changed the selected services or tasks. */
export function affectsSelection({ events, reset }: Commit, selector: LogSelector, view: StoreView): boolean {
  if (reset) return true;
  return events.some(({ kind, object }) => {
    if ('taskId' in selector) return object.id === selector.taskId;
    const service = kind === 'task' ? view.services.get(object.service_id) : kind === 'service' ? object : undefined;
    return service !== undefined && isServiceSelected(selector, service);
  });
}

function isServiceSelected(selector: ServicesSelector, { id, spec }: Service): boolean {
  if ('serviceId' in selector) return id === selector.serviceId;
  const { name, service_names: names } = selector.stack;
  return spec.labels[STACK_LABEL] === name && (names.length === 0 || names.includes(spec.name));
}
