/**
 * Finds the volumes that hold the data of one member of a clustered data store that a user runs, such as etcd. A
 * member's data is only valid together with the data of its peers, so it should not be restored alone. Users declare
 * such a data store by giving its services one `quorum.group`, or by the backup option `same_dump` (all members are
 * restored from the dump of one). Otherwise it is guessed from replicas that each have a volume of their own. Pure.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import type { Service, ServiceSpec, Volume } from '../../proto/types.js';
import { looksClustered } from '../disruption/members.js';
import { STACK_LABEL } from '../labels.js';
import { listNodeIndependentVolumeNames, writesToVolume, type MountingTask } from './names.js';
import { buildSlotTasks } from './policy.js';

export interface ServiceLookup {
  byName(name: string): Service | undefined;
  values(): Iterable<Service>;
}

export interface DataStoreMembership {
  /** The service whose task writes to the volume. */
  service: Service;
  /** All services of the data store. */
  services: Service[];
  /** A task for each member, derived from its service's spec and slot. */
  members: MountingTask[];
  /** Only the names of the volumes suggest a clustered data store. The replicas may be independent shards. */
  isGuessed: boolean;
}

/** Returns the data store's name, which is the same for all services of a stack that form it. */
export const getDataStoreName = ({ quorum, name }: ServiceSpec): string => quorum?.group || name;

/** Returns undefined if no member writes to the volume, or if several members share it. */
export function findMembership(volume: Volume, lookup: ServiceLookup): DataStoreMembership | undefined {
  const service = volume.services
    .flatMap((name) => lookup.byName(name) ?? [])
    .find(({ spec }) => looksClustered(spec) && buildSlotTasks(spec).some((task) => writesToVolume(task, volume.name)));
  if (!service) return undefined;
  const { quorum, labels } = service.spec;
  const isInGroup = ({ spec }: Service): boolean =>
    spec.quorum?.group === quorum?.group && spec.labels[STACK_LABEL] === labels[STACK_LABEL];
  const services = quorum?.group ? [...lookup.values()].filter(isInGroup) : [service];
  const members = services.flatMap(({ spec }) => buildSlotTasks(spec));
  const writers = members.filter((task) => writesToVolume(task, volume.name));
  const isGuessed = !quorum?.group && !volume.policy.backup?.same_dump;
  return members.length > 1 && writers.length === 1 ? { service, services, members, isGuessed } : undefined;
}

/** Returns the records of the volumes that one of a data store's `members` mounts. */
export const listMemberVolumes = (
  member: MountingTask,
  volumes: { byName(name: string): Iterable<Volume> },
): Volume[] =>
  listNodeIndependentVolumeNames(member)
    .flatMap((name) => [...volumes.byName(name)])
    .filter(({ services }) => services.includes(member.service_name));

/**
 * Returns a clause with the commands that restore the whole data store. `isSetWhole` is false if a lost host has held
 * the default backups of a member.
 */
export function describeWholeRestore(
  { stacks: [stack] }: Volume,
  { service, services }: DataStoreMembership,
  isSetWhole = true,
): string {
  const all = `all members of ${getDataStoreName(service.spec)}`;
  if (stack !== undefined && isSetWhole)
    return `restore ${all} together with "swarm stack restore ${shellQuote(stack)}"`;
  const names = services.map(({ spec }) => spec.name).sort();
  return `stop ${all} with "swarm service stop ${names.join(' ')}", and restore each from a backup of the same moment with "swarm volume restore VOLUME"`;
}
