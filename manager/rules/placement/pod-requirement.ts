/**
 * The scheduler's requirement that a node suits a whole pod. A pod consists of a task of one service (the owner), and
 * the tasks of the services that join its network namespace (the members). The scheduler places an owner's task by this
 * rule, and the orchestrator replaces an owner's task whose node violates it. Pure.
 */
import { isDesiredToRun, occupiesNode } from '../../../model/task/state.js';
import { makeResources } from '../../../proto/blank.js';
import { makeTask } from '../../../proto/objects.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { listPodMembers } from '../tasks/pods.js';
import { resolveSlotVersion } from '../tasks/slot-version.js';
import { exitedOnItsOwn, acceptsServiceTasks } from '../tasks/task.js';
import { findSlotDataNode } from '../volumes/data-node.js';
import { formatNodeName } from '../volumes/find.js';
import { TaskRequirements } from './task-requirements.js';
import { formatNodeCount, type PlacementRequirement } from './filters/filter.js';
import { requireResources } from './filters/resources.js';
import type { NodeInfo } from './node-info.js';
import { VolumePlacement } from './volume-placement.js';

interface PodMember {
  /** The next task of the member's slot. */
  task: Task;
  requirements: TaskRequirements;
  volumes: VolumePlacement;
  /** The nodes on which the member's slot already holds resources. */
  nodeIds: readonly string[];
}

/**
 * Returns what the pod's members require of the task's node. Returns undefined if the task owns no pod, or has no
 * choice of nodes (slot 0 is that of a global service).
 */
export function findPodRequirement(task: Task, view: StoreView): PodRequirement | undefined {
  const services = task.slot === 0 ? [] : listPodMembers(task.service_name, view);
  const owner = services.length > 0 ? view.services.get(task.service_id) : undefined;
  const members = services.flatMap((service) => buildPodMember(task.slot, service, view) ?? []);
  return owner && members.length > 0 ? new PodRequirement(task, members, view) : undefined;
}

/**
 * Returns the node with the task's data, as long as that node accepts tasks of its service. The pod must run there.
 * This also applies if the stack file lets the task start elsewhere with an empty volume (`x-on-loss: empty`): the task
 * gives up its data only if that node cannot run it, never to suit another service of the pod.
 */
export function findAvailableDataNode(task: Task, view: StoreView): string | undefined {
  const service = view.services.get(task.service_id);
  return new VolumePlacement(view, task).listPreferredNodes().find((id) => {
    const node = view.nodes.get(id);
    return node && service && acceptsServiceTasks(node, service);
  });
}

export class PodRequirement implements PlacementRequirement {
  readonly key: string;
  readonly dependsOnNodeOnly = false;
  readonly #owner: Task;
  readonly #members: readonly PodMember[];
  /** Each node with data of the pod, and the reason to give for rejecting all other nodes. */
  readonly #dataNodes: readonly { nodeId: string; why: string }[];

  constructor(owner: Task, members: readonly PodMember[], view: StoreView) {
    this.key = `${owner.service_id} ${owner.slot}`;
    this.#owner = owner;
    this.#members = members;
    this.#dataNodes = [owner, ...this.memberTasks].flatMap((task) => {
      const nodeId = findAvailableDataNode(task, view);
      if (nodeId === undefined) return [];
      return [{ nodeId, why: `service ${task.service_name} has its data on ${formatNodeName(view, nodeId)}` }];
    });
  }
  get memberTasks(): Task[] {
    return this.#members.map(({ task }) => task);
  }
  /**
   * Whether a member waits for something temporary that may change the result, such as the search for a volume's copies
   * or a volume that is locked for a move or a backup. A wait for the volume's data itself (`awaits_volume`) does not
   * count.
   */
  get isUnsettled(): boolean {
    return this.#members.some(({ volumes: { delay } }) => delay && delay.error.reason_code !== 'awaits_volume');
  }

  fits(info: NodeInfo): boolean {
    return this.listRejections(info).length === 0;
  }
  listRejections(info: NodeInfo): string[] {
    const dataNodeReasons = this.#dataNodes.flatMap(({ nodeId, why }) => (nodeId === info.id ? [] : why));
    const memberReasons = this.#members.flatMap((member) =>
      listMemberRejections(member, info).map(
        (why) => `service ${member.task.service_name}, which shares its network: ${why}`,
      ),
    );
    return memberReasons.length > 0
      ? [...dataNodeReasons, ...memberReasons]
      : [...dataNodeReasons, ...this.#checkCombinedResources(info)];
  }
  explain(count: number): string {
    const names = this.memberTasks.map(({ service_name }) => service_name).join(', ');
    const dataNodeReasons = this.#dataNodes.map(({ why }) => why).join(', and ');
    return `no place beside ${names}, with which it shares a network, on ${formatNodeCount(count)}${dataNodeReasons && `: ${dataNodeReasons}`}`;
  }

  /** Checks the sum of the pod's reservations: each task may fit alone, and yet not all of them together. */
  #checkCombinedResources(info: NodeInfo): string[] {
    const arriving = this.#members.flatMap(({ task, nodeIds }) => (nodeIds.includes(info.id) ? [] : task));
    const reserved = [this.#owner, ...arriving].flatMap(({ spec }) => spec.resources?.reservations ?? []);
    if (reserved.length < 2) return [];
    const reservations = makeResources({
      nano_cpus: reserved.reduce((sum, { nano_cpus }) => sum + nano_cpus, 0),
      memory_bytes: reserved.reduce((sum, { memory_bytes }) => sum + memory_bytes, 0),
      generic_resources: reserved.flatMap(({ generic_resources }) => generic_resources),
    });
    const combined = requireResources(makeTask({ spec: { resources: { reservations } } }));
    return (combined?.listRejections(info) ?? []).map((why) => `with the services that share its network, ${why}`);
  }
}

function listMemberRejections({ requirements, volumes: placement, nodeIds }: PodMember, info: NodeInfo): string[] {
  if (placement.delay) return [placement.delay.text];
  const fits = nodeIds.includes(info.id) ? requirements.fitsEmptyNode(info) : requirements.fits(info);
  return [...(fits ? [] : requirements.listRejections(info)), ...placement.listRejections(info.id)];
}

/** Returns undefined if the service needs no task in the slot. */
function buildPodMember(slot: number, service: Service, view: StoreView): PodMember | undefined {
  if (service.stopped || slot > (service.spec.mode.replicated?.replicas ?? 0)) return undefined;
  const tasks = [...view.tasks.bySlot(service.id, slot)];
  const last = tasks.at(-1);
  const hasExitedForGood =
    last && last.desired_state !== 'remove' && exitedOnItsOwn(last) && !tasks.some(isDesiredToRun);
  if (hasExitedForGood) return undefined;
  const version = resolveSlotVersion(tasks, service, view);
  const { name, labels, task_template: spec } = version.spec;
  /** The task that the slot would get next. It is never stored, and only serves to compute the requirements. */
  const next = makeTask({
    service_id: service.id,
    service_name: name,
    service_labels: labels,
    slot,
    desired_state: 'ready',
    follows: last?.id ?? '',
    data_node_id: findSlotDataNode(tasks, version, view),
  });
  const task = { ...next, spec };
  const nodeIds = tasks.filter(occupiesNode).map(({ node_id }) => node_id);
  return {
    task,
    requirements: TaskRequirements.forTask(task, view),
    volumes: new VolumePlacement(view, task),
    nodeIds,
  };
}
