/**
 * The host name of a task whose service sets none. An engine would use the container's id, which changes with each
 * task. Programs such as RabbitMQ keep their data under their host name, and would then start empty. Pure.
 */
import { createHash } from 'node:crypto';
import type { AnonymousMount } from '../../proto/gen/swarm/v1/AnonymousMount.js';
import type { Mount, ServiceSpec, Task, TaskSpec } from '../../proto/types.js';
import { hasState } from '../directories/state.js';
import { classifyStorage } from '../directories/storage.js';
import { isJob } from '../service/mode.js';
import { withAnonymousVolumes } from '../volume/anonymous.js';

type SlotIdentity = Pick<Task, 'service_name' | 'slot' | 'node_id'>;

/** An engine's default host name has so many digits of the container's id. */
const CONTAINER_ID_DIGITS = 12;
/** Leaves room for the slot and the hash in a DNS label. */
const PREFIX_LENGTH_MAX = 44;

export function outlastsTask(mount: Mount): boolean {
  return classifyStorage(mount).kind !== 'memory' && hasState('hostname', mount);
}

/** A container in another network namespace has that namespace's host name. */
export const hasOwnHostname = ({ network_owner, networks }: TaskSpec): boolean =>
  network_owner === '' && !networks.some(({ target }) => target === 'host');

function needsStableHostname(template: TaskSpec, anonymous: readonly AnonymousMount[]): boolean {
  const { hostname } = template.container_spec;
  const mounts = withAnonymousVolumes(template.container_spec.mounts, anonymous);
  // Clients of the engine find their own container by their host name.
  const usesEngine = mounts.some(({ source }) => source.endsWith('/docker.sock'));
  return hostname === '' && hasOwnHostname(template) && !usesEngine && mounts.some(outlastsTask);
}

/** `anonymous`: the volumes that the slot keeps, which only its image may declare. */
export const getsDefaultHostname = (spec: ServiceSpec, anonymous: readonly AnonymousMount[] = []): boolean =>
  needsStableHostname(spec.task_template, anonymous) && !isJob(spec);

export const getSlotKey = ({ slot, node_id }: Pick<Task, 'slot' | 'node_id'>): string => String(slot || node_id);

/**
 * Returns a name such as "shop-mq-1-3fa9c2". It is the same after the service was removed, and in another swarm. The
 * hash keeps it from hiding a service or an outside host, since an engine resolves the host names of its containers.
 */
export function deriveHostname({ service_name, slot, node_id }: SlotIdentity): string {
  const prefix = (service_name.toLowerCase().match(/[a-z0-9]+/g) ?? []).join('-').slice(0, PREFIX_LENGTH_MAX);
  const hash = createHash('sha256').update(`${service_name}/${getSlotKey({ slot, node_id })}`);
  return [prefix, ...(slot > 0 ? [slot] : []), hash.digest('hex').slice(0, 6)].join('-');
}

/**
 * Returns the host name under which a slot has last used its data, unless its service has set that. `tasks` are the
 * slot's, oldest first.
 */
export function findLastHostname(tasks: readonly Task[]): string | undefined {
  const getHostname = ({ default_hostname, running_since, status }: Task): string =>
    default_hostname ||
    (running_since === '' ? '' : (status.container_status?.container_id.slice(0, CONTAINER_ID_DIGITS) ?? ''));
  return tasks
    .filter(
      ({ spec: { container_spec: container }, anonymous_volumes }) =>
        container.hostname === '' && withAnonymousVolumes(container.mounts, anonymous_volumes).some(outlastsTask),
    )
    .map(getHostname)
    .findLast((hostname) => hostname !== '');
}

interface SlotHostname {
  slotKey: string;
  hostname: string;
  /** A new service of the same name would get another: this one is the id of a container from before the default. */
  isInherited: boolean;
}

/** `tasks` are those of one service. */
export function listSlotHostnames(tasks: readonly Task[]): SlotHostname[] {
  const sorted = tasks.toSorted((a, b) => a.created_at.localeCompare(b.created_at));
  return [...Map.groupBy(sorted, getSlotKey)].flatMap(([slotKey, slotTasks]) => {
    const hostname = findLastHostname(slotTasks);
    if (hostname === undefined) return [];
    return { slotKey, hostname, isInherited: !slotTasks.some((task) => deriveHostname(task) === hostname) };
  });
}

/** Returns the host name that the engine has chosen, if the task has a container and no other host name. */
export function findContainerHostname({ spec, default_hostname, status }: Task): string | undefined {
  if (spec.container_spec.hostname !== '' || default_hostname !== '') return undefined;
  return status.container_status?.container_id.slice(0, CONTAINER_ID_DIGITS) || undefined;
}
