/** Builds the events that Docker's clients expect: one for each write of a service, node, network, secret or config. */
import type { Config, Network, Node, Secret, Service } from '../../proto/types.js';
import { getDockerUpdateState } from '../service/canary.js';
import type { TimelineEntry } from './types.js';

export type DockerEvent = NonNullable<TimelineEntry['event']>;
type Attributes = Record<string, string>;

/** The parts of an object that its events show. */
export interface EventObjectView {
  type: string;
  id: string;
  name: string;
  /** The event of an update shows these attributes with their old and new value. */
  trackedAttributes: Readonly<Attributes>;
}

export const toEventView = (type: string, { id, spec }: Secret | Config | Network | Service): EventObjectView => ({
  type,
  id,
  name: spec.name,
  trackedAttributes: {},
});

export function toServiceEventView(service: Service): EventObjectView {
  const { mode, task_template: template } = service.spec;
  const state = getDockerUpdateState(service);
  const trackedAttributes = {
    image: template.container_spec.image,
    ...(mode.replicated && { replicas: String(mode.replicated.replicas) }),
    ...(state && { [UPDATE_STATE]: state }),
  };
  return { ...toEventView('service', service), trackedAttributes };
}

export function toNodeEventView({
  id,
  spec,
  description,
  status,
  certificate,
  manager_status: manager,
}: Node): EventObjectView {
  const trackedAttributes = {
    availability: spec.availability,
    role: certificate.role,
    state: status.state,
    ...(manager && { leader: String(manager.leader), reachability: manager.reachability }),
  };
  return { type: 'node', id, name: spec.name || (description?.hostname ?? ''), trackedAttributes };
}

/** For an update, `old` is the object before it. */
export function buildDockerEvent(action: string, current: EventObjectView, old?: EventObjectView): DockerEvent {
  const { type, id, name } = current;
  return { type, action, id, attributes: { name, ...(old && diffAttributes(old, current)) } };
}

const UPDATE_STATE = 'updatestate';

/**
 * Returns attributes such as "replicas.old" and "replicas.new". Omits attributes that had no old value, except the
 * update state.
 */
function diffAttributes(old: EventObjectView, current: EventObjectView): Attributes {
  const changes = Object.entries(current.trackedAttributes).flatMap(([key, value]) => {
    const oldValue = old.trackedAttributes[key];
    if (oldValue === value || (oldValue === undefined && key !== UPDATE_STATE)) return [];
    return [...(oldValue === undefined ? [] : [[`${key}.old`, oldValue] as const]), [`${key}.new`, value] as const];
  });
  return Object.fromEntries(changes);
}
