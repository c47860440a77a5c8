/**
 * One scheduling pass: assigns pending tasks to nodes, or records why they must wait. Tasks that need the same
 * placement are handled as a group, which is "due" if it must be tried in this pass. Tasks with local volumes go to the
 * node with their data first.
 */
import { rfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { eachInSteps, type Steps } from '../../../lib/slices.js';
import { bindsOf } from '../../../model/host-paths/binds.js';
import { needsAddresses } from '../../../model/network/needs.js';
import { isolatedNodes } from '../../../model/network/paths.js';
import { NO_ERROR, type TaskError } from '../../../model/reasons.js';
import { localVolumes } from '../../../model/service/local-volumes.js';
import type { Node, Task, TaskStatus } from '../../../proto/types.js';
import { Demands } from '../../rules/placement/demands.js';
import { getDirectoryTerms } from '../../rules/placement/directory-terms.js';
import { hasImage, isImageUnchecked } from '../../rules/placement/filters/images.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import { podDemand } from '../../rules/placement/pod-demand.js';
import { VolumeTerms, type VolumeWrite } from '../../rules/placement/volume-terms.js';
import { pullRecordFor } from '../../rules/tasks/pulled-image.js';
import { hasUncheckedPaths, pathTermsOf } from '../../rules/volumes/host-path-terms.js';
import { pathError } from '../../rules/volumes/host-path-waits.js';
import { draftOf, type Draft } from '../../store/draft.js';
import type { ClusterState, Group } from './cluster-state.js';
import { KeptRoom } from './kept-room.js';
import { Predecessors } from './predecessors.js';
import { avoiding, candidates, labelReaders, treeOf, type Candidates, type Tree } from './spread.js';

/** The scheduler's decision about one task. */
export interface Decision {
  /** `from` is the task as it was when the decision was made, and `to` is the task to write. */
  from: Task;
  to: Task;
  /**
   * The chosen node, as it was at that time. Undefined if the task keeps waiting, in which case its status gets the
   * reason.
   */
  node?: Node;
  /**
   * The writes of the task's volume records. They are in the same transaction, so a concurrent hold or move of a volume
   * rejects the assignment.
   */
  volumes?: readonly VolumeWrite[];
}

/**
 * Places the tasks that are due in `state`, and immediately counts their resources there. Places about `decisionsMax`
 * tasks; the others stay due. The result depends only on the arguments. The pass checks each node once for each
 * distinct set of requirements. After that, the cost for each task, and for each node on which its service has tasks,
 * is logarithmic in the number of nodes. Nothing else may change `state` until the generator has finished.
 */
export function* schedule(state: ClusterState, now: Millis, most = Infinity): Steps<Decision[]> {
  yield* noteDue(state);
  const pass = new Pass(state, now, most);
  for (const group of state.due) yield* pass.returnToData(group);
  // Preassigned tasks come before tasks with a choice of nodes.
  for (const due of [state.dueBound, state.due]) {
    for (const group of due) {
      if (pass.isFull) break;
      due.delete(group);
      yield* pass.place(group);
      yield;
    }
  }
  yield* pass.placeSuccessors();
  yield* pass.explain();
  pass.close();
  return pass.decisions;
}

/** Marks groups as due: all of them if a node has changed, and otherwise those that fit where resources were freed. */
function* noteDue(state: ClusterState): Steps {
  if (state.nodesChanged || state.freed.size > 0) {
    yield* eachInSteps(state.groups(), (group) => {
      if (state.nodesChanged || mayFitFreed(state, group)) state.setDue(group);
    });
  }
  state.freed.clear();
  state.nodesChanged = false;
}

/** Whether a node with freed resources would take a task of the group. */
function mayFitFreed(state: ClusterState, group: Group): boolean {
  if (group.nodeId !== '' ? !state.freed.has(group.nodeId) : state.freed.size === 0) return false;
  const demands = Demands.of(group.sample, state.view);
  for (const id of group.nodeId === '' ? state.freed : [group.nodeId]) {
    const info = state.nodes.get(id);
    if (info && demands.fits(info)) return true;
  }
  return false;
}

const ASSIGNED = 'scheduler assigned task to node';
const CONFIRMED = 'scheduler confirmed task can run on preassigned node';

class Pass {
  readonly decisions: Decision[] = [];
  readonly #state: ClusterState;
  readonly #now: Millis;
  readonly #most: number;
  readonly #timestamp: string;
  /** One tree of ranked nodes for each combination of node requirements and spread preferences. */
  readonly #trees = new Map<string, Tree>();
  /** The keys of requirements that no node could meet. They are not tried again, since a pass never frees resources. */
  readonly #hopeless = new Set<string>();
  readonly #waiting: { group: Group; demands: Demands; key: string }[] = [];
  /** Groups whose tasks keep waiting, possibly because of their volumes. */
  readonly #restricted: { group: Group; demands: Demands }[] = [];
  readonly #predecessors: Predecessors;
  readonly #keptRoom: KeptRoom;
  /** A draft of the store that includes this pass's assigned tasks with mounts, and their claims on volumes. */
  readonly #draft: Draft;
  #isolated: ReadonlySet<string> | undefined;

  constructor(state: ClusterState, now: Millis, most: number) {
    this.#state = state;
    this.#predecessors = new Predecessors(state);
    this.#keptRoom = new KeptRoom(state);
    this.#draft = draftOf(state.view);
    this.#now = now;
    this.#most = most;
    this.#timestamp = rfc3339(now);
  }

  get isFull(): boolean {
    return this.decisions.length >= this.#most;
  }

  /** Assigns tasks to the node with their data if they fit there. This comes before any ranking. */
  *returnToData(group: Group): Steps {
    const { sample } = group;
    if (this.#isUnchecked(sample)) return;
    const preferred = pathTermsOf(sample, this.#draft)?.preferences() ?? [];
    if (localVolumes(sample.spec).length + preferred.length === 0) return;
    const demands = this.#demandsOf(sample);
    yield* eachInSteps(group.tasks(), (task) => {
      const terms = this.#termsOf(task);
      if (this.isFull || this.#goHome(task, demands, terms) || this.#awaitsMembers(group)) return;
      const isOpen = (info: NodeInfo): boolean =>
        terms.allows(info.id) && terms.suitsAll(info.node) && this.#fits(task, demands, info);
      preferred.some((ids) => this.#chooseOne(task, demands, (info) => ids.has(info.id) && isOpen(info)));
    });
  }

  *place(group: Group): Steps {
    if (isImageUnchecked(group.sample, this.#state.nodes)) return; // due again when the check updates the nodes
    if (this.#awaitsMembers(group) || this.#isUnchecked(group.sample)) return;
    // A task that shares one of these host paths may have been placed in this pass.
    if (group.nodeId === '' && bindsOf(group.sample).length > 0) yield* this.returnToData(group);
    if (group.isEmpty) return;
    const demands = this.#demandsOf(group.sample);
    if (group.volumes.length > 0 && this.#termsOf(group.sample).isBinding)
      return yield* this.#placeByTerms(group, demands);
    const key = `${demands.key}\n${group.nodeId}`;
    if (!this.#hopeless.has(key)) {
      const own = this.#state.nodes.get(group.nodeId);
      if (group.nodeId === '') yield* this.#choose(group, demands);
      else if (own) yield* this.#confirm(group, demands, own);
      if (group.isEmpty) return;
      if (this.isFull) return this.#state.setDue(group);
      this.#hopeless.add(key);
    }
    this.#waiting.push({ group, demands, key });
  }

  /** Assigns tasks that found no other node to the node of the task that they follow, if they fit there. */
  *placeSuccessors(): Steps {
    for (const task of [...this.#state.successors()]) {
      const node = this.#predecessors.nodeOf(task);
      const isFree = task.node_id === '' || task.node_id === node?.id;
      const demands = this.#demandsOf(task);
      if (
        node &&
        isFree &&
        !this.#isUnchecked(task) &&
        this.#fits(task, demands, node) &&
        this.#termsOf(task).allows(node.id)
      )
        this.#assign(task, node, ASSIGNED);
      yield;
    }
  }

  close(): void {
    this.#keptRoom.restore();
    this.#predecessors.restore();
  }

  /** Writes into the status of the remaining tasks why they wait. This must run after all other tasks are placed. */
  *explain(): Steps {
    const refusals = new Map<string, string>();
    for (const { group, demands, key } of this.#waiting) {
      if (group.isEmpty) continue;
      const err = refusals.get(key) ?? this.#refusal(group, demands);
      refusals.set(key, err);
      const error = this.#directoryError(group.sample) ??
        this.#pathError(group.sample) ?? { err, reason_code: 'no_node' };
      yield* eachInSteps(group.tell(error.err), (task) => this.#tell(task, error));
      yield;
    }
    for (const { group, demands } of this.#restricted) {
      group.forgetTold();
      for (const task of group.tasks()) {
        const terms = this.#termsOf(task);
        const ofPaths = terms.delay ? undefined : this.#pathError(task);
        const ofVolumes = terms.error((nodeId) => this.#refusalsOn(nodeId, task, demands));
        const ofData = ofPaths?.reason_code === 'awaits_path' ? ofPaths : (ofVolumes ?? ofPaths);
        const error = (terms.delay ? undefined : this.#directoryError(task)) ?? ofData;
        this.#tell(task, error ?? { err: this.#refusal(group, demands), reason_code: 'no_node' });
        yield;
      }
    }
  }

  #tell(task: Task, error: TaskError): void {
    if (task.status.err === error.err) return;
    const status = { ...task.status, timestamp: this.#timestamp, ...error };
    this.decisions.push({ from: task, to: { ...task, status } });
  }

  #demandsOf(task: Task): Demands {
    return Demands.of(task, this.#draft, podDemand(task, this.#draft));
  }

  /** Returns the task and, if it owns a pod (a shared network namespace), the tasks of the pod's members. */
  #withMembers(task: Task): Task[] {
    return [task, ...(podDemand(task, this.#draft)?.memberTasks ?? [])];
  }

  /**
   * Whether the task's host paths are still being checked on the nodes. The results update the nodes, which makes the
   * task due again.
   */
  #isUnchecked(task: Task): boolean {
    return this.#state.awaitsAnswers && this.#withMembers(task).some((one) => hasUncheckedPaths(one, this.#draft));
  }

  /**
   * Returns an error if the task waits because another server uses its data directory, or because it would get older
   * data.
   */
  #directoryError(task: Task): TaskError | undefined {
    const [error] = this.#withMembers(task).flatMap((one) => {
      const directories = getDirectoryTerms(one, this.#draft);
      if (!directories) return [];
      const [demands, volumes] = [new Demands(one, this.#state.networks), this.#termsOf(one)];
      const paths = pathTermsOf(one, this.#draft);
      const isCandidate = (info: NodeInfo): boolean =>
        [info.id, ''].includes(task.node_id) &&
        demands.suits(info) &&
        volumes.allows(info.id) &&
        paths?.allows(info.node) !== false;
      return directories.getError([...this.#state.nodes.values()].filter(isCandidate)) ?? [];
    });
    return error;
  }

  /** Returns an error if the task waits because of a bind mount. */
  #pathError(task: Task): TaskError | undefined {
    const mounting = this.#withMembers(task).filter((one) => bindsOf(one).length > 0);
    if (mounting.length === 0) return undefined;
    const [demands, terms] = [new Demands(task, this.#state.networks), this.#termsOf(task)];
    const othersOn = ({ id }: Node): string[] => [...this.#refusalsOn(id, task, demands), ...terms.refusals(id)];
    return mounting.flatMap((one) => pathError(one, this.#draft, othersOn) ?? [])[0];
  }

  /** Whether the group's tasks own pods whose members' requirements are not known yet. */
  #awaitsMembers(group: Group): boolean {
    const pod = podDemand(group.sample, this.#draft);
    if (!pod) return false;
    this.#state.owners.add(group);
    return pod.isUnsettled || pod.memberTasks.some((task) => isImageUnchecked(task, this.#state.nodes));
  }

  #termsOf(task: Task): VolumeTerms {
    return new VolumeTerms(this.#draft, task);
  }

  /** Returns whether the task was assigned to a node with its data. */
  #goHome(task: Task, demands: Demands, terms: VolumeTerms): boolean {
    const homes = terms.homes().flatMap((id) => this.#state.nodes.get(id) ?? []);
    const home = homes.find((info) => terms.allows(info.id) && this.#fits(task, demands, info));
    if (home) this.#assign(task, home, ASSIGNED);
    return home !== undefined;
  }

  /** Places the tasks one by one, since each may claim a volume for its node. */
  *#placeByTerms(group: Group, demands: Demands): Steps {
    const own = this.#state.nodes.get(group.nodeId);
    for (const task of group.tasks()) {
      yield;
      if (this.isFull) return this.#state.setDue(group);
      const terms = this.#termsOf(task);
      if (terms.delay) continue;
      if (group.nodeId !== '') {
        if (own && terms.allows(own.id) && demands.fits(own)) this.#assign(task, own, CONFIRMED);
      } else if (!this.#goHome(task, demands, terms) && !terms.isTied) {
        const isAllowed = (info: NodeInfo): boolean => demands.hasRoom(info) && terms.allows(info.id);
        if (!this.#chooseOne(task, demands, (info) => isAllowed(info) && terms.suitsAll(info.node)))
          this.#chooseOne(task, demands, isAllowed);
      }
    }
    if (!group.isEmpty) this.#restricted.push({ group, demands });
  }

  #chooseOne(task: Task, demands: Demands, accepts: (info: NodeInfo) => boolean): boolean {
    const choice = this.#candidates(task, demands);
    const chosen = choice.next(accepts, (info) => this.#assign(task, info, ASSIGNED));
    choice.close();
    return chosen !== undefined;
  }

  #refusalsOn(nodeId: string, task: Task, demands: Demands): string[] {
    const info = this.#state.nodes.get(nodeId);
    if (!info || (task.node_id !== '' && task.node_id !== nodeId)) return ['it is not there for this task'];
    return this.#predecessors.without(task, info, () => demands.refusals(info));
  }

  *#choose(group: Group, demands: Demands): Steps {
    const choice = this.#candidates(group.sample, demands);
    const hasRoom = (info: NodeInfo): boolean => demands.hasRoom(info);
    for (const task of group.tasks()) {
      const place = (info: NodeInfo): void => this.#assign(task, info, ASSIGNED);
      if (this.isFull || !choice.next(hasRoom, place)) break;
      yield;
    }
    choice.close();
  }

  *#confirm(group: Group, demands: Demands, node: NodeInfo): Steps {
    for (const task of group.tasks()) {
      if (this.isFull || !demands.fits(node)) return;
      this.#assign(task, node, CONFIRMED);
      yield;
    }
  }

  /** In an overlay network, a task is of little use on a node that cannot reach any other, so such nodes come last. */
  #candidates(task: Task, demands: Demands): Omit<Candidates, 'tasks'> {
    if (!needsAddresses(task)) return this.#ranked(task, demands);
    this.#isolated ??= isolatedNodes(this.#state.view.nodes);
    return avoiding(this.#isolated, () => this.#ranked(task, demands));
  }

  #ranked(task: Task, demands: Demands): Candidates {
    const { placement } = task.spec;
    const readers = labelReaders(placement);
    const preferences = placement?.preferences.map(({ spread }) => spread?.spread_descriptor) ?? [];
    const key = [demands.nodeKey, ...preferences].join('\n');
    let tree = this.#trees.get(key);
    if (!tree) {
      const suitable = [...this.#state.nodes.values()].filter((info) => demands.suits(info));
      tree = treeOf(suitable, readers);
      this.#trees.set(key, tree);
    }
    const standing = this.#predecessors.afterwards(task, this.#state.tally.standing(task, this.#now));
    return candidates(tree, readers, standing);
  }

  #fits(task: Task, demands: Demands, node: NodeInfo): boolean {
    return this.#predecessors.without(task, node, () => demands.fits(node));
  }

  #assign(task: Task, info: NodeInfo, message: string): void {
    const status: TaskStatus = { ...task.status, timestamp: this.#timestamp, state: 'assigned', message, ...NO_ERROR };
    const assigned_generic_resources = this.#predecessors.without(task, info, () => info.assign(task));
    const terms = localVolumes(task.spec).length > 0 ? this.#termsOf(task) : undefined;
    const writes = terms?.writes(info.id, this.#timestamp);
    const expected = writes && terms?.expectedOn(info.id, writes);
    const expects_image = hasImage(info.node, task) || pullRecordFor(this.#state.view, task) !== undefined;
    const data_epoch = getDirectoryTerms(task, this.#draft)?.computeEpoch(info.node) ?? 0;
    const to = {
      ...task,
      node_id: info.id,
      assigned_generic_resources,
      expects_image,
      data_epoch,
      ...expected,
      status,
    };
    this.#state.reserve(to);
    if (task.spec.container_spec.mounts.length > 0) this.#draft.tasks.put(to);
    this.decisions.push({ from: task, to, node: info.node, ...(writes && { volumes: this.#claim(writes) }) });
  }

  #claim(writes: readonly VolumeWrite[]): VolumeWrite[] {
    for (const { to } of writes) this.#draft.volumes.put(to);
    // Actual changes come first. If one transaction cannot hold all writes, the task's successor claims the rest.
    const claimsFirst = writes.toSorted((a, b) => Number(a.from === a.to) - Number(b.from === b.to));
    return claimsFirst.slice(0, limits.transaction_changes_max - 1);
  }

  /**
   * Returns the reason in Docker's wording. A preassigned task, as in a global service, gets the reasons of its node
   * only. If that node lacks something that may never change, the message also says how to exclude the node.
   */
  #refusal(group: Group, demands: Demands): string {
    const own = this.#state.nodes.get(group.nodeId);
    const isBound = group.nodeId !== '';
    const reasons = demands.explain(isBound ? (own ? [own] : []) : this.#state.nodes.values());
    if (reasons === '') return 'no suitable node';
    if (!isBound) return `no suitable node (${reasons})`;
    if (!own || demands.suits(own)) return reasons;
    const host = own.node.description?.hostname ?? '';
    return `${reasons} (${host}; the constraint node.hostname!=${host} leaves it out)`;
  }
}
