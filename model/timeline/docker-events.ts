/** Builds the events that Docker's clients expect: one for each write of a service, node, network, secret or config. */
import type { Config, Network, Node, Secret, Service } from '../../proto/types.js';
import { dockerUpdateState } from '../service/canary.js';
import type { TimelineEntry } from './types.js';

export type DockerEvent = NonNullable<TimelineEntry['event']>;
type Attributes = Record<string, string>;

/** The parts of an object that its events show. */
export interface Face {
  type: string;
  id: string;
  name: string;
  /** The event of an update shows these attributes with their old and new value. */
  changing: Readonly<Attributes>;
}

export const faceOf = (type: string, { id, spec }: Secret | Config | Network | Service): Face => ({
  type,
  id,
  name: spec.name,
  changing: {},
});

export function faceOfService(service: Service): Face {
  const { mode, task_template: template } = service.spec;
  const state = dockerUpdateState(service);
  const changing = {
    image: template.container_spec.image,
    ...(mode.replicated && { replicas: String(mode.replicated.replicas) }),
    ...(state && { [UPDATE_STATE]: state }),
  };
  return { ...faceOf('service', service), changing };
}

export function faceOfNode({ id, spec, description, status, certificate, manager_status: manager }: Node): Face {
  const changing = {
    availability: spec.availability,
    role: certificate.role,
    state: status.state,
    ...(manager && { leader: String(manager.leader), reachability: manager.reachability }),
  };
  return { type: 'node', id, name: spec.name || (description?.hostname ?? ''), changing };
}

/** For an update, `old` is the object before it. */
export function dockerEvent(action: string, now: Face, old?: Face): DockerEvent {
  const { type, id, name } = now;
  return { type, action, id, attributes: { name, ...(old && changesOf(old, now)) } };
}

const UPDATE_STATE = 'updatestate';

/**
 * Returns attributes such as "replicas.old" and "replicas.new". Omits attributes that had no old value, except the
 * update state.
 */
function changesOf(old: Face, now: Face): Attributes {
  const changes = Object.entries(now.changing).flatMap(([key, value]) => {
    const was = old.changing[key];
    if (was === value || (was === undefined && key !== UPDATE_STATE)) return [];
    return [...(was === undefined ? [] : [[`${key}.old`, was] as const]), [`${key}.new`, value] as const];
  });
  return Object.fromEntries(changes);
}
