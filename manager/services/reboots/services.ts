/** Determines how the reboot of a node affects the services that have tasks there. Pure. */
import { capital } from '../../../lib/human.js';
import { someOf } from '../../../lib/some-of.js';
import { isKept } from '../../../model/dns/names.js';
import { STANDBY_LABEL } from '../../../model/labels.js';
import { nodeName } from '../../../model/node/name.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import { localVolumes } from '../../../model/service/local-volumes.js';
import { isJob } from '../../../model/service/mode.js';
import { isReceiver } from '../../../model/volume/archive.js';
import { volumesUsedBy } from '../../../model/volume/binding.js';
import { slotWarnings } from '../../../model/volume/standby-words.js';
import { awaitsSync, isInSync, isStandby } from '../../../model/volume/standby.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { Node, Service, Task, Volume } from '../../../proto/types.js';
import { completeDowntimes, isServing, predictDowntime, servingTasks } from '../../rules/disruption/downtime.js';
import { fitsOn } from '../../rules/placement/place.js';
import { movesInTurn } from '../../rules/tasks/task.js';
import type { StoreView } from '../../store/types.js';
import { byName } from '../rebalance/rebalance.js';

/** Returns the services that have a serving task on the node, except jobs. */
export function servedBy(view: StoreView, node: Node): Service[] {
  const tasks = [...view.tasks.byNode(node.id)].filter((task) => isServing(task, view));
  const services = new Set(tasks.flatMap(({ service_id }) => view.services.get(service_id) ?? []));
  return byName([...services].filter(({ spec }) => !isJob(spec)));
}

/** Whether the task is moved before a reboot, provided that another node can take it. */
function isMovable(view: StoreView, task: Task): boolean {
  const service = view.services.get(task.service_id);
  return service !== undefined && movesInTurn(task, service) && !task.run && localVolumes(task.spec).length === 0;
}

/** Returns the services whose serving tasks are all on the node, each with these tasks. */
export function onlyOn(view: StoreView, node: Node): { service: Service; tasks: Task[] }[] {
  return servedBy(view, node)
    .map((service) => ({ service, tasks: servingTasks(view, service) }))
    .filter(({ tasks }) => tasks.every(({ node_id }) => node_id === node.id));
}

/** Whether the task may move, and another node has room for it. */
export function hasOtherPlace(view: StoreView, task: Task): boolean {
  if (!isMovable(view, task)) return false;
  for (const { id } of view.nodes.values()) if (id !== task.node_id && fitsOn(view, task, id)) return true;
  return false;
}

/** Returns the task's volume, if the database in it switches over to its standby before a reboot. */
const findPairedVolume = (view: StoreView, task: Task): Volume | undefined =>
  volumesUsedBy(task, view).find((volume) => isInSync(volume) || awaitsSync(volume));

export function predictRebootDowntimes(view: StoreView, node: Node, isForced: boolean): ServiceDowntime[] {
  const tasks = [...view.tasks.byNode(node.id)].filter(
    (task) => isServing(task, view) && !findPairedVolume(view, task),
  );
  const moving = tasks.filter((task) => hasOtherPlace(view, task));
  const staying = tasks.filter((task) => !moving.includes(task));
  const downtimes = servedBy(view, node).flatMap((service) => {
    const [subject] = localVolumes(service.spec.task_template);
    const exclusion = subject === undefined ? undefined : ({ code: 'data_on_node', subject } as const);
    return [
      ...predictDowntime(view, service, 'reboot', staying, { node: nodeName(node), exclusion, isForced }),
      ...predictDowntime(view, service, 'move', moving),
    ].slice(0, 1);
  });
  return completeDowntimes(view, downtimes);
}

/** Returns warnings about the databases whose primary or standby is on the node. */
export function describeStandbyEffects(view: StoreView, node: Node): string[] {
  return onlyOn(view, node).flatMap(({ service, tasks }) => {
    const { name, labels } = service.spec;
    if (isReceiver(labels)) return []; // the leader moves a WAL receiver to another node
    if (isStandby(labels))
      return `The database in volume ${labels[STANDBY_LABEL]} has no standby while ${nodeName(node)} reboots.`;
    const [paired] = tasks.flatMap((task) => findPairedVolume(view, task) ?? []);
    if (!paired) return [];
    return [
      `${name} switches over to its standby, which closes its connections. The next reboot waits for a new standby.`,
      ...slotWarnings(paired).map((text) => `${capital(text)}.`),
    ];
  });
}

/** Returns warnings if DNS may keep sending clients to the rebooting node. The text is the same for all nodes. */
export function strandedVisitors(view: StoreView, node: Node): string[] {
  if (node.description?.proxy?.state !== 'serving') return [];
  const hosts = new Set(
    [...view.services.values()].flatMap((service) => servedRoutes(service).map(({ host }) => host)),
  );
  const unkept = [...hosts].filter((host) => !isKept(host, view.dnsZones.values())).sort();
  const failing = [...view.dnsZones.values()]
    .filter(({ status }) => status.failure !== '' && status.addresses.length > 0)
    .map(
      ({ spec, status }) =>
        `A host must leave the DNS zone ${spec.name} before it reboots, but updates of that zone fail: ${status.failure}`,
    );
  if (unkept.length === 0) return failing;
  return [
    ...failing,
    `The swarm does not manage the DNS records of ${someOf(unkept)}. Visitors who are sent to a host that reboots get no answer.`,
  ];
}
