/** Writes as the events that Docker's clients expect: one for each write of the five kinds that Docker reports. */
import { dockerUpdateState } from '../../../model/service/canary.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { Node, Service } from '../../../proto/types.js';
import { nodeName } from '../../resolve.js';
import type { StoreEvent } from '../../store/types.js';
import { asUsersSee } from './resources.js';

type DockerEvent = NonNullable<TimelineEntry['event']>;
type Attributes = Record<string, string>;

export function dockerEventOf(write: StoreEvent): DockerEvent | undefined {
  const { kind, action, object } = write;
  if (kind === 'service') {
    const changes = action === 'update' && changesOf(ofService(write.old), ofService(object));
    return { type: kind, action, id: object.id, attributes: { name: object.spec.name, ...changes } };
  }
  if (kind === 'node') {
    const changes = action === 'update' && changesOf(ofNode(write.old), ofNode(object));
    return { type: kind, action, id: object.id, attributes: { name: nodeName(object), ...changes } };
  }
  const seen = kind === 'network' ? write : (kind === 'secret' || kind === 'config') && asUsersSee(write);
  if (!seen) return undefined;
  return { type: kind, action: seen.action, id: object.id, attributes: { name: seen.object.spec.name } };
}

const UPDATE_STATE = 'updatestate';

/** Returns attributes such as "replicas.old" and "replicas.new". Leaves out new ones, except the update state. */
function changesOf(old: Attributes, now: Attributes): Attributes {
  const changes = Object.entries(now).flatMap(([key, value]) => {
    const was = old[key];
    if (was === value || (was === undefined && key !== UPDATE_STATE)) return [];
    return [...(was === undefined ? [] : [[`${key}.old`, was] as const]), [`${key}.new`, value] as const];
  });
  return Object.fromEntries(changes);
}

function ofService(service: Service): Attributes {
  const { mode, task_template: template } = service.spec;
  const state = dockerUpdateState(service);
  return {
    image: template.container_spec.image,
    ...(mode.replicated && { replicas: String(mode.replicated.replicas) }),
    ...(state && { [UPDATE_STATE]: state }),
  };
}

const ofNode = ({ spec, status, certificate, manager_status: manager }: Node): Attributes => ({
  availability: spec.availability,
  role: certificate.role,
  state: status.state,
  ...(manager && { leader: String(manager.leader), reachability: manager.reachability }),
});
