/** Determines how the reboot of a node affects the services that have tasks there. Pure. */
import { capitalize } from '../../../lib/human.js';
import { formatShortList } from '../../../lib/short-list.js';
import { isManagedDnsName } from '../../../model/dns/names.js';
import { STANDBY_LABEL } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { listAnonymousVolumeNames, listLocalVolumes } from '../../../model/service/local-volumes.js';
import { isJob } from '../../../model/service/mode.js';
import { isWalReceiver } from '../../../model/volume/archive.js';
import { hasAwaitedVolumes, listVolumesUsedByTask } from '../../../model/volume/binding.js';
import { getDataNodeId } from '../../../model/volume/sharing.js';
import { listLogicalSlotWarnings } from '../../../model/volume/standby-text.js';
import { isAwaitingStandbySync, isStandbyInSync, isStandby } from '../../../model/volume/standby.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { Node, Service, Task, Volume } from '../../../proto/types.js';
import {
  completeDowntimes,
  isServingClients,
  predictDowntime,
  listExpectedTasks,
  listServingTasks,
} from '../../rules/disruption/downtime.js';
import { fitsOnNode } from '../../rules/placement/node-fit.js';
import { isRunningReplica } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';
import { sortServicesByName } from '../rebalance/rebalance.js';

/** Returns the services that have a task on the node that gets client connections ("serving"), except jobs. */
export function listServicesOnNode(view: StoreView, node: Node): Service[] {
  const tasks = [...view.tasks.byNode(node.id)].filter((task) => isServingClients(task, view));
  const services = new Set(tasks.flatMap(({ service_id }) => view.services.get(service_id) ?? []));
  return sortServicesByName([...services].filter(({ spec }) => !isJob(spec)));
}

/**
 * Whether the task is moved before a reboot, provided that another node can take it. One-off tasks from `swarm run`
 * (`task.run`) and tasks with local data stay.
 */
function isMovable(view: StoreView, task: Task): boolean {
  const service = view.services.get(task.service_id);
  if (!service || !isRunningReplica(task, service) || task.run) return false;
  return !hasAwaitedVolumes(task, service, { isReboot: true });
}

/** Returns the services whose serving tasks are all on the node, each with these tasks. */
export function listServicesOnlyOnNode(view: StoreView, node: Node): { service: Service; tasks: Task[] }[] {
  return listServicesOnNode(view, node)
    .map((service) => ({ service, tasks: listServingTasks(view, service) }))
    .filter(({ tasks }) => tasks.every(({ node_id }) => node_id === node.id));
}

/** Whether the task may move, and another node has room for it. */
export function canMoveElsewhere(view: StoreView, task: Task): boolean {
  if (!isMovable(view, task)) return false;
  for (const { id } of view.nodes.values()) if (id !== task.node_id && fitsOnNode(view, task, id)) return true;
  return false;
}

/**
 * Returns the task's volume if it holds a PostgreSQL database whose standby server is in sync, or is expected to be.
 * Such a database switches over to its standby before a reboot.
 */
const findVolumeWithStandby = (view: StoreView, task: Task): Volume | undefined =>
  listVolumesUsedByTask(task, view).find((volume) => isStandbyInSync(volume) || isAwaitingStandbySync(volume));

/**
 * Returns the services that the reboot would make unavailable, including those that share a network namespace (a pod)
 * with them. If both staying and moving tasks cause a downtime, only the first is reported.
 */
export function predictRebootDowntimes(view: StoreView, node: Node, isForced: boolean): ServiceDowntime[] {
  const expected = [...view.services.values()].flatMap((service) => listExpectedTasks(view, service));
  const tasks = expected.filter((task) => getDataNodeId(task) === node.id);
  const switchingTasks = tasks.filter((task) => findVolumeWithStandby(view, task));
  const movingTasks = tasks.filter((task) => canMoveElsewhere(view, task));
  const stayingTasks = tasks.filter((task) => !movingTasks.includes(task) && !switchingTasks.includes(task));
  const services = new Set(tasks.flatMap(({ service_id }) => view.services.get(service_id) ?? []));
  const downtimes = [...services].flatMap((service) => {
    const anonymous = tasks.filter(({ service_id }) => service_id === service.id).flatMap(listAnonymousVolumeNames);
    const [localVolume] = [...listLocalVolumes(service.spec.task_template), ...anonymous];
    /** Why the service's tasks cannot move: the data of its volume is on this node. */
    const exclusion = localVolume === undefined ? undefined : ({ code: 'data_on_node', subject: localVolume } as const);
    return [
      ...predictDowntime(view, service, 'reboot', stayingTasks, { node: getNodeName(node), exclusion, isForced }),
      ...predictDowntime(view, service, 'volume_move', switchingTasks, { exclusion: { code: 'switchover' } }),
      ...predictDowntime(view, service, 'move', movingTasks),
    ].slice(0, 1);
  });
  return completeDowntimes(view, downtimes);
}

/**
 * Returns warnings about the databases whose primary or standby is on the node. A PostgreSQL standby, and the receiver
 * that streams WAL to the archive, each run as a service of their own.
 */
export function describeStandbyEffects(view: StoreView, node: Node): string[] {
  return listServicesOnlyOnNode(view, node).flatMap(({ service, tasks }) => {
    const { name, labels } = service.spec;
    if (isWalReceiver(labels)) return []; // the leader moves a WAL receiver to another node
    if (isStandby(labels))
      return `The database in volume ${labels[STANDBY_LABEL]} has no standby while ${getNodeName(node)} reboots.`;
    const [volumeWithStandby] = tasks.flatMap((task) => findVolumeWithStandby(view, task) ?? []);
    if (!volumeWithStandby) return [];
    return [
      `${name} switches over to its standby, which closes its connections. The next reboot waits for a new standby.`,
      ...listLogicalSlotWarnings(volumeWithStandby).map((text) => `${capitalize(text)}.`),
    ];
  });
}

/** Returns warnings if DNS may keep sending clients to the rebooting node. The text is the same for all nodes. */
export function listDnsWarnings(view: StoreView, node: Node): string[] {
  if (node.description?.proxy?.state !== 'serving') return [];
  const hosts = new Set(
    [...view.services.values()].flatMap((service) => getServedRoutes(service).map(({ host }) => host)),
  );
  const unmanagedHosts = [...hosts].filter((host) => !isManagedDnsName(host, view.dnsZones.values())).sort();
  const failing = [...view.dnsZones.values()]
    .filter(({ status }) => status.failure !== '' && status.addresses.length > 0)
    .map(
      ({ spec, status }) =>
        `A host must leave the DNS zone ${spec.name} before it reboots, but updates of that zone fail: ${status.failure}`,
    );
  if (unmanagedHosts.length === 0) return failing;
  return [
    ...failing,
    `The swarm does not manage the DNS records of ${formatShortList(unmanagedHosts)}. Visitors who are sent to a host that reboots get no answer.`,
  ];
}
