/**
 * The requirement that a node suits a whole pod: an owner's task, and the tasks of the member services that join its
 * network namespace. The scheduler places an owner's task by this rule, and the orchestrator replaces an owner's task
 * whose node violates it. Pure.
 */
import { isWanted, occupies } from '../../../model/task/state.js';
import { makeResources } from '../../../proto/blank.js';
import { makeTask } from '../../../proto/objects.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { membersOf } from '../tasks/pods.js';
import { versionFor } from '../tasks/slot-version.js';
import { endedByItself, takesTasks } from '../tasks/task.js';
import { dataNodeOf } from '../volumes/data-node.js';
import { shownNode } from '../volumes/find.js';
import { Demands } from './demands.js';
import { nodes, type Demand } from './filters/filter.js';
import { resources } from './filters/resources.js';
import type { NodeInfo } from './node-info.js';
import { VolumeTerms } from './volume-terms.js';

interface Member {
  /** The next task of the member's slot. */
  task: Task;
  demands: Demands;
  terms: VolumeTerms;
  /** The nodes on which the member's slot already holds resources. */
  nodeIds: readonly string[];
}

/**
 * Returns what the pod's members require of the task's node. Returns undefined if the task owns no pod, or has no
 * choice of nodes.
 */
export function podDemand(task: Task, view: StoreView): PodDemand | undefined {
  const services = task.slot === 0 ? [] : membersOf(task.service_name, view);
  const owner = services.length > 0 ? view.services.get(task.service_id) : undefined;
  const members = services.flatMap((service) => memberIn(task.slot, service, view) ?? []);
  return owner && members.length > 0 ? new PodDemand(task, members, view) : undefined;
}

/**
 * Returns the node with the task's data, as long as that node accepts tasks of its service. Under `x-on-loss: empty`, a
 * task leaves its data only if that node cannot run it, and never for the sake of another service.
 */
export function dataHomeOf(task: Task, view: StoreView): string | undefined {
  const service = view.services.get(task.service_id);
  return new VolumeTerms(view, task).homes().find((id) => {
    const node = view.nodes.get(id);
    return node && service && takesTasks(node, service);
  });
}

export class PodDemand implements Demand {
  readonly key: string;
  readonly isOfNode = false;
  readonly #owner: Task;
  readonly #members: readonly Member[];
  /** Each node with data of the pod, and the reason to give for rejecting all other nodes. */
  readonly #homes: readonly { nodeId: string; why: string }[];

  constructor(owner: Task, members: readonly Member[], view: StoreView) {
    this.key = `${owner.service_id} ${owner.slot}`;
    this.#owner = owner;
    this.#members = members;
    this.#homes = [owner, ...this.memberTasks].flatMap((task) => {
      const nodeId = dataHomeOf(task, view);
      if (nodeId === undefined) return [];
      return [{ nodeId, why: `service ${task.service_name} has its data on ${shownNode(view, nodeId)}` }];
    });
  }
  get memberTasks(): Task[] {
    return this.#members.map(({ task }) => task);
  }
  /**
   * Whether a member waits for something temporary that may change the result, such as the search for a volume's copies
   * or a volume hold.
   */
  get isUnsettled(): boolean {
    return this.#members.some(({ terms: { delay } }) => delay && delay.error.reason_code !== 'awaits_volume');
  }

  fits(info: NodeInfo): boolean {
    return this.refusals(info).length === 0;
  }
  refusals(info: NodeInfo): string[] {
    const homes = this.#homes.flatMap(({ nodeId, why }) => (nodeId === info.id ? [] : why));
    const ofMembers = this.#members.flatMap((member) =>
      refusalsOf(member, info).map((why) => `service ${member.task.service_name}, which shares its network: ${why}`),
    );
    return ofMembers.length > 0 ? [...homes, ...ofMembers] : [...homes, ...this.#lackOfRoom(info)];
  }
  explain(count: number): string {
    const names = this.memberTasks.map(({ service_name }) => service_name).join(', ');
    const homes = this.#homes.map(({ why }) => why).join(', and ');
    return `no place beside ${names}, with which it shares a network, on ${nodes(count)}${homes && `: ${homes}`}`;
  }

  /** Checks the sum of the pod's reservations: each task may fit alone, and yet not all of them together. */
  #lackOfRoom(info: NodeInfo): string[] {
    const arriving = this.#members.flatMap(({ task, nodeIds }) => (nodeIds.includes(info.id) ? [] : task));
    const asked = [this.#owner, ...arriving].flatMap(({ spec }) => spec.resources?.reservations ?? []);
    if (asked.length < 2) return [];
    const reservations = makeResources({
      nano_cpus: asked.reduce((sum, { nano_cpus }) => sum + nano_cpus, 0),
      memory_bytes: asked.reduce((sum, { memory_bytes }) => sum + memory_bytes, 0),
      generic_resources: asked.flatMap(({ generic_resources }) => generic_resources),
    });
    const whole = resources(makeTask({ spec: { resources: { reservations } } }));
    return (whole?.refusals(info) ?? []).map((why) => `with the services that share its network, ${why}`);
  }
}

function refusalsOf({ demands, terms, nodeIds }: Member, info: NodeInfo): string[] {
  if (terms.delay) return [terms.delay.text];
  const fits = nodeIds.includes(info.id) ? demands.suits(info) : demands.fits(info);
  return [...(fits ? [] : demands.refusals(info)), ...terms.refusals(info.id)];
}

/** Returns undefined if the service needs no task in the slot. */
function memberIn(slot: number, service: Service, view: StoreView): Member | undefined {
  if (service.stopped || slot > (service.spec.mode.replicated?.replicas ?? 0)) return undefined;
  const tasks = [...view.tasks.bySlot(service.id, slot)];
  const last = tasks.at(-1);
  const isFinished = last && last.desired_state !== 'remove' && endedByItself(last) && !tasks.some(isWanted);
  if (isFinished) return undefined;
  const version = versionFor(tasks, service, view);
  const { name, labels, task_template: spec } = version.spec;
  const next = makeTask({
    service_id: service.id,
    service_name: name,
    service_labels: labels,
    slot,
    desired_state: 'ready',
    follows: last?.id ?? '',
    data_node_id: dataNodeOf(tasks, version, view),
  });
  const task = { ...next, spec };
  const nodeIds = tasks.filter(occupies).map(({ node_id }) => node_id);
  return { task, demands: Demands.of(task, view), terms: new VolumeTerms(view, task), nodeIds };
}
