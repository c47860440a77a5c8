/**
 * One scheduling pass: assigns pending tasks to nodes, or records why they must wait. Tasks that need the same
 * placement are handled as a group, which is "due" if it must be tried in this pass. Tasks with local volumes go to the
 * node with their data first. A group's `sample` is any of its tasks. Host paths are the sources of bind mounts, which
 * the leader checks on the nodes. A task that `follows` another starts when that one has stopped, and can use its
 * resources.
 */
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { forEachInSteps, type PausableWork } from '../../../lib/slices.js';
import { listHostBinds } from '../../../model/host-paths/binds.js';
import { needsAddresses } from '../../../model/network/needs.js';
import { findIsolatedNodes } from '../../../model/network/paths.js';
import { NO_ERROR, type TaskError } from '../../../model/reasons.js';
import { hasMounts, listTaskVolumes } from '../../../model/service/local-volumes.js';
import { listFolderRecords } from '../../../model/volume/host-folder.js';
import { listTmpfsVolumes } from '../../../model/volume/tmpfs.js';
import type { Node, Task, TaskStatus } from '../../../proto/types.js';
import { TaskRequirements } from '../../rules/placement/task-requirements.js';
import { findDirectoryRequirement } from '../../rules/placement/directory-requirement.js';
import { hasImage, isImageUnchecked } from '../../rules/placement/filters/images.js';
import type { NodeInfo } from '../../rules/placement/node-info.js';
import { findOlderDataError, getDataFields } from '../../rules/datasets/admit.js';
import { selectVolumesOnNode } from '../../rules/tasks/reused-volumes.js';
import { findPodRequirement } from '../../rules/placement/pod-requirement.js';
import { createLabelReaders } from '../../rules/placement/spread-labels.js';
import { findStartObstacle } from '../../rules/placement/start-obstacle.js';
import { listTmpfsPreferences } from '../../rules/placement/tmpfs-group.js';
import { VolumePlacement, type VolumeWrite } from '../../rules/placement/volume-placement.js';
import { findTaskPullRecord } from '../../rules/tasks/pulled-image.js';
import { hasUncheckedPaths, findHostPathPlacement } from '../../rules/volumes/host-path-placement.js';
import { explainHostPathWait } from '../../rules/volumes/host-path-waits.js';
import { createStoreDraft, type StoreDraft } from '../../store/draft.js';
import type { ClusterState, PendingTaskGroup } from './cluster-state.js';
import { HoldReservations } from './hold-reservations.js';
import { PredecessorTracker } from './predecessors.js';
import { avoidNodes, openCandidates, buildSpreadTree, type NodeCandidates, type SpreadTree } from './spread.js';

/** The scheduler's decision about one task. */
export interface SchedulingDecision {
  /** `from` is the task as it was when the decision was made, and `to` is the task to write. */
  from: Task;
  to: Task;
  /**
   * The chosen node, as it was at that time. Undefined if the task keeps waiting, in which case its status gets the
   * reason.
   */
  node?: Node;
  /**
   * The writes of the task's volume records. They are in the same transaction, so a concurrent pause or move of a
   * volume rejects the assignment.
   */
  volumes?: readonly VolumeWrite[];
}

/**
 * Places the tasks that are due in `state`, and immediately counts their resources there. Places about `decisionsMax`
 * tasks; the others stay due. The result depends only on the arguments. The pass checks each node once for each
 * distinct set of requirements. After that, the cost for each task, and for each node on which its service has tasks,
 * is logarithmic in the number of nodes. Nothing else may change `state` until the generator has finished.
 */
export function* runSchedulingPass(
  state: ClusterState,
  now: Millis,
  decisionsMax = Infinity,
): PausableWork<SchedulingDecision[]> {
  yield* markDueGroups(state);
  const pass = new SchedulingPass(state, now, decisionsMax);
  for (const group of state.due) yield* pass.placeOnDataNodes(group);
  // Preassigned tasks come before tasks with a choice of nodes.
  for (const due of [state.duePreassigned, state.due]) {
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
function* markDueGroups(state: ClusterState): PausableWork {
  if (state.nodesChanged || state.freedNodes.size > 0) {
    yield* forEachInSteps(state.listGroups(), (group) => {
      if (state.nodesChanged || mayFitFreed(state, group)) state.setDue(group);
    });
  }
  state.freedNodes.clear();
  state.nodesChanged = false;
}

/** Whether a node with freed resources would take a task of the group. */
function mayFitFreed(state: ClusterState, group: PendingTaskGroup): boolean {
  if (group.nodeId !== '' ? !state.freedNodes.has(group.nodeId) : state.freedNodes.size === 0) return false;
  const requirements = TaskRequirements.forTask(group.sample, state.view);
  for (const id of group.nodeId === '' ? state.freedNodes : [group.nodeId]) {
    const info = state.nodes.get(id);
    if (info && requirements.fits(info)) return true;
  }
  return false;
}

type NodePreference = (node: Node) => boolean;

/** Returns the preferences, best first, with `first` taking precedence over all of `others`. */
function narrowPreferences(others: readonly NodePreference[], first: NodePreference | undefined): NodePreference[] {
  if (!first) return [...others];
  return [...others.map((prefers) => (node: Node) => first(node) && prefers(node)), first, ...others];
}

const ASSIGNED_MESSAGE = 'scheduler assigned task to node';
const CONFIRMED_MESSAGE = 'scheduler confirmed task can run on preassigned node';

class SchedulingPass {
  readonly decisions: SchedulingDecision[] = [];
  readonly #state: ClusterState;
  readonly #now: Millis;
  readonly #decisionsMax: number;
  readonly #timestamp: string;
  /** One tree of ranked nodes for each combination of node requirements and spread preferences. */
  readonly #trees = new Map<string, SpreadTree>();
  /** The keys of requirements that no node could meet. They are not tried again, since a pass never frees resources. */
  readonly #unsatisfiable = new Set<string>();
  readonly #waiting: { group: PendingTaskGroup; demands: TaskRequirements; key: string }[] = [];
  /** Groups whose tasks keep waiting, possibly because of their volumes. */
  readonly #waitingOnVolumes: { group: PendingTaskGroup; demands: TaskRequirements }[] = [];
  /** By task id. */
  readonly #obstacles = new Map<string, TaskError>();
  readonly #predecessors: PredecessorTracker;
  /** Keeps room on their nodes for tasks whose volume is paused (on "hold") for a move, backup or restore. */
  readonly #holdReservations: HoldReservations;
  /**
   * A draft of the cluster store that includes this pass's assigned tasks with mounts, and their claims. A claim
   * records that a volume now belongs to the task's node.
   */
  readonly #draft: StoreDraft;
  /** The ids of the nodes that reach no other node. */
  #isolated: ReadonlySet<string> | undefined;

  constructor(state: ClusterState, now: Millis, decisionsMax: number) {
    this.#state = state;
    this.#predecessors = new PredecessorTracker(state);
    this.#holdReservations = new HoldReservations(state);
    this.#draft = createStoreDraft(state.view);
    this.#now = now;
    this.#decisionsMax = decisionsMax;
    this.#timestamp = formatRfc3339(now);
  }

  get isFull(): boolean {
    return this.decisions.length >= this.#decisionsMax;
  }

  /** Assigns tasks to the node with their data or their tmpfs group, if they fit there. This comes before any ranking. */
  *placeOnDataNodes(group: PendingTaskGroup): PausableWork {
    const { sample } = group;
    if (this.#isAwaitingHostPathChecks(sample)) return;
    const preferred = this.#listNodePreferences(sample);
    if (listTaskVolumes(sample).length + sample.reused_volumes.length + preferred.length === 0) return;
    const requirements = this.#getRequirements(sample);
    yield* forEachInSteps(group.listTasks(), (task) => {
      const placement = this.#getVolumePlacement(task);
      if (this.isFull || this.#assignToDataNode(task, requirements, placement) || this.#isAwaitingPodMembers(group))
        return;
      const isEligible = (info: NodeInfo): boolean =>
        placement.allows(info.id) && placement.suitsAllServices(info.node) && this.#fits(task, requirements, info);
      narrowPreferences(preferred, placement.findSharerPreference()).some((prefers) =>
        this.#chooseOne(task, requirements, (info) => prefers(info.node) && isEligible(info)),
      );
    });
  }

  /** Best first. Host paths have data, so a tmpfs group only chooses among the nodes that they prefer equally. */
  #listNodePreferences(task: Task): NodePreference[] {
    const byTmpfs = listTmpfsPreferences(task, this.#draft);
    const byPaths = (findHostPathPlacement(task, this.#draft)?.listPreferredNodeSets() ?? []).flatMap((ids) =>
      [...byTmpfs, () => true].map((prefers) => (node: Node) => ids.has(node.id) && prefers(node)),
    );
    return [...byPaths, ...byTmpfs];
  }

  *place(group: PendingTaskGroup): PausableWork {
    if (isImageUnchecked(group.sample, this.#state.nodes)) return; // due again when the check updates the nodes
    if (this.#isAwaitingPodMembers(group) || this.#isAwaitingHostPathChecks(group.sample)) return;
    // A task that shares one of these host paths may have been placed in this pass.
    if (group.nodeId === '' && listHostBinds(group.sample).length > 0) yield* this.placeOnDataNodes(group);
    if (group.isEmpty) return;
    const requirements = this.#getRequirements(group.sample);
    if (group.volumes.length > 0 && this.#getVolumePlacement(group.sample).constrainsPlacement)
      return yield* this.#placeByVolumes(group, requirements);
    const key = `${requirements.key}\n${group.nodeId}`;
    if (!this.#unsatisfiable.has(key)) {
      const ownNode = this.#state.nodes.get(group.nodeId);
      if (group.nodeId === '') yield* this.#placeOnBestNodes(group, requirements);
      else if (ownNode) yield* this.#confirmPreassigned(group, requirements, ownNode);
      if (group.isEmpty) return;
      if (this.isFull) return this.#state.setDue(group);
      this.#unsatisfiable.add(key);
    }
    this.#waiting.push({ group, demands: requirements, key });
  }

  /** Assigns tasks that found no other node to the node of the task that they follow, if they fit there. */
  *placeSuccessors(): PausableWork {
    for (const task of [...this.#state.listSuccessors()]) {
      const node = this.#predecessors.findPredecessorNode(task);
      const mayUseNode = task.node_id === '' || task.node_id === node?.id;
      const requirements = this.#getRequirements(task);
      if (
        node &&
        mayUseNode &&
        !this.#isAwaitingHostPathChecks(task) &&
        this.#fits(task, requirements, node) &&
        this.#getVolumePlacement(task).allows(node.id)
      )
        this.#assign(task, node, ASSIGNED_MESSAGE);
      yield;
    }
  }

  close(): void {
    this.#holdReservations.release();
    this.#predecessors.restore();
  }

  /** Writes into the status of the remaining tasks why they wait. This must run after all other tasks are placed. */
  *explain(): PausableWork {
    const rejections = new Map<string, string>();
    for (const { group, demands: requirements, key } of this.#waiting) {
      if (group.isEmpty) continue;
      const err = rejections.get(key) ?? this.#describeRejection(group, requirements);
      rejections.set(key, err);
      const error = this.#findDirectoryError(group.sample) ??
        this.#findPathError(group.sample) ?? { err, reason_code: 'no_node' };
      yield* forEachInSteps(group.takeTasksToExplain(error.err), (task) => this.#setWaitReason(task, error));
      yield;
    }
    for (const { group, demands: requirements } of this.#waitingOnVolumes) {
      group.resetExplanation();
      for (const task of group.listTasks()) {
        const placement = this.#getVolumePlacement(task);
        const pathsError = placement.delay ? undefined : this.#findPathError(task);
        const volumesError = placement.explainUnschedulable((nodeId) =>
          this.#listRejections(nodeId, task, requirements),
        );
        const dataError = pathsError?.reason_code === 'awaits_path' ? pathsError : (volumesError ?? pathsError);
        const error = (placement.delay ? undefined : this.#findDirectoryError(task)) ?? dataError;
        this.#setWaitReason(
          task,
          error ?? { err: this.#describeRejection(group, requirements), reason_code: 'no_node' },
        );
        yield;
      }
    }
  }

  #setWaitReason(task: Task, groupError: TaskError): void {
    const error = this.#obstacles.get(task.id) ?? groupError;
    if (task.status.err === error.err) return;
    const status = { ...task.status, timestamp: this.#timestamp, ...error };
    this.decisions.push({ from: task, to: { ...task, status } });
  }

  #getRequirements(task: Task): TaskRequirements {
    return TaskRequirements.forTask(task, this.#draft, findPodRequirement(task, this.#draft));
  }

  /** Returns the task and, if it owns a pod (a shared network namespace), the tasks of the pod's members. */
  #withPodMembers(task: Task): Task[] {
    return [task, ...(findPodRequirement(task, this.#draft)?.memberTasks ?? [])];
  }

  /**
   * Whether the task's host paths are still being checked on the nodes. The results update the nodes, which makes the
   * task due again.
   */
  #isAwaitingHostPathChecks(task: Task): boolean {
    return (
      this.#state.waitsForPathChecks &&
      this.#withPodMembers(task).some((podTask) => hasUncheckedPaths(podTask, this.#draft))
    );
  }

  /**
   * Returns an error if the task waits because another server uses its data directory, or because it would get older
   * data.
   */
  #findDirectoryError(task: Task): TaskError | undefined {
    const [error] = this.#withPodMembers(task).flatMap((podTask) => {
      const directories = findDirectoryRequirement(podTask, this.#draft);
      const olderData = findOlderDataError(podTask, this.#draft);
      if (olderData || !directories) return olderData ?? [];
      const [requirements, volumes] = [
        new TaskRequirements(podTask, this.#state.networks),
        this.#getVolumePlacement(podTask),
      ];
      const paths = findHostPathPlacement(podTask, this.#draft);
      const isCandidate = (info: NodeInfo): boolean =>
        [info.id, ''].includes(task.node_id) &&
        requirements.fitsEmptyNode(info) &&
        volumes.allows(info.id) &&
        paths?.allows(info.node) !== false;
      return directories.getError([...this.#state.nodes.values()].filter(isCandidate)) ?? [];
    });
    return error;
  }

  /** Returns an error if the task waits because of a bind mount. */
  #findPathError(task: Task): TaskError | undefined {
    const mounting = this.#withPodMembers(task).filter((podTask) => listHostBinds(podTask).length > 0);
    if (mounting.length === 0) return undefined;
    const [requirements, placement] = [
      new TaskRequirements(task, this.#state.networks),
      this.#getVolumePlacement(task),
    ];
    const listOtherRejections = ({ id }: Node): string[] => [
      ...this.#listRejections(id, task, requirements),
      ...placement.listRejections(id),
    ];
    return mounting.flatMap((podTask) => explainHostPathWait(podTask, this.#draft, listOtherRejections) ?? [])[0];
  }

  /** Whether the group's tasks own pods whose members' requirements are not known yet. */
  #isAwaitingPodMembers(group: PendingTaskGroup): boolean {
    const pod = findPodRequirement(group.sample, this.#draft);
    if (!pod) return false;
    this.#state.podOwnerGroups.add(group);
    return pod.isUnsettled || pod.memberTasks.some((task) => isImageUnchecked(task, this.#state.nodes));
  }

  #getVolumePlacement(task: Task): VolumePlacement {
    return new VolumePlacement(this.#draft, task);
  }

  /** Returns whether the task was assigned to a node with its data. */
  #assignToDataNode(task: Task, requirements: TaskRequirements, placement: VolumePlacement): boolean {
    const dataNodes = placement.listPreferredNodes().flatMap((id) => this.#state.nodes.get(id) ?? []);
    const dataNode = dataNodes.find((info) => placement.allows(info.id) && this.#fits(task, requirements, info));
    if (dataNode) this.#assign(task, dataNode, ASSIGNED_MESSAGE);
    return dataNode !== undefined;
  }

  /**
   * Places the tasks one by one, since each may claim a volume for its node. A placement with `delay` must wait, and
   * one that `isPinned` allows only the node with the data.
   */
  *#placeByVolumes(group: PendingTaskGroup, requirements: TaskRequirements): PausableWork {
    const ownNode = this.#state.nodes.get(group.nodeId);
    for (const task of group.listTasks()) {
      yield;
      if (this.isFull) return this.#state.setDue(group);
      const placement = this.#getVolumePlacement(task);
      if (placement.delay) continue;
      if (group.nodeId !== '') {
        if (ownNode && placement.allows(ownNode.id) && requirements.fits(ownNode))
          this.#assign(task, ownNode, CONFIRMED_MESSAGE);
      } else if (!this.#assignToDataNode(task, requirements, placement) && !placement.isPinned) {
        const isAllowed = (info: NodeInfo): boolean => requirements.hasRoom(info) && placement.allows(info.id);
        if (!this.#chooseOne(task, requirements, (info) => isAllowed(info) && placement.suitsAllServices(info.node)))
          this.#chooseOne(task, requirements, isAllowed);
      }
    }
    if (!group.isEmpty) this.#waitingOnVolumes.push({ group, demands: requirements });
  }

  #chooseOne(task: Task, requirements: TaskRequirements, accepts: (info: NodeInfo) => boolean): boolean {
    const ranking = this.#openCandidates(task, requirements);
    const chosen = ranking.next(accepts, (info) => this.#assign(task, info, ASSIGNED_MESSAGE));
    ranking.close();
    return chosen !== undefined;
  }

  #listRejections(nodeId: string, task: Task, requirements: TaskRequirements): string[] {
    const info = this.#state.nodes.get(nodeId);
    if (!info || (task.node_id !== '' && task.node_id !== nodeId)) return ['it is not there for this task'];
    return this.#predecessors.withoutPredecessor(task, info, () => requirements.listRejections(info));
  }

  *#placeOnBestNodes(group: PendingTaskGroup, requirements: TaskRequirements): PausableWork {
    const ranking = this.#openCandidates(group.sample, requirements);
    const hasRoom = (info: NodeInfo): boolean => requirements.hasRoom(info);
    for (const task of group.listTasks()) {
      const place = (info: NodeInfo): void => this.#assign(task, info, ASSIGNED_MESSAGE);
      if (this.isFull || !ranking.next(hasRoom, place)) break;
      yield;
    }
    ranking.close();
  }

  *#confirmPreassigned(group: PendingTaskGroup, requirements: TaskRequirements, node: NodeInfo): PausableWork {
    for (const task of group.listTasks()) {
      if (this.isFull || !requirements.fits(node)) return;
      this.#assign(task, node, CONFIRMED_MESSAGE);
      yield;
    }
  }

  /** In an overlay network, a task is of little use on a node that cannot reach any other, so such nodes come last. */
  #openCandidates(task: Task, requirements: TaskRequirements): Omit<NodeCandidates, 'tasks'> {
    if (!needsAddresses(task)) return this.#rankNodes(task, requirements);
    this.#isolated ??= findIsolatedNodes(this.#state.view.nodes);
    return avoidNodes(this.#isolated, () => this.#rankNodes(task, requirements));
  }

  #rankNodes(task: Task, requirements: TaskRequirements): NodeCandidates {
    const { placement } = task.spec;
    const labelReaders = createLabelReaders(placement);
    const preferences = placement?.preferences.map(({ spread }) => spread?.spread_descriptor) ?? [];
    const key = [requirements.nodeKey, ...preferences].join('\n');
    let tree = this.#trees.get(key);
    if (!tree) {
      const suitable = [...this.#state.nodes.values()].filter((info) => requirements.fitsEmptyNode(info));
      tree = buildSpreadTree(suitable, labelReaders);
      this.#trees.set(key, tree);
    }
    const stats = this.#predecessors.withoutOutgoing(task, this.#state.taskCounter.getSpreadStats(task, this.#now));
    return openCandidates(tree, labelReaders, stats);
  }

  #fits(task: Task, requirements: TaskRequirements, node: NodeInfo): boolean {
    return this.#predecessors.withoutPredecessor(task, node, () => requirements.fits(node));
  }

  /** The filters have run on a sample of the task's group. The store refuses what `findStartObstacle` refuses. */
  #assign(task: Task, info: NodeInfo, message: string): void {
    const obstacle = hasMounts(task) ? findStartObstacle(this.#draft, task, info) : undefined;
    if (obstacle) return void this.#obstacles.set(task.id, obstacle);
    const status: TaskStatus = { ...task.status, timestamp: this.#timestamp, state: 'assigned', message, ...NO_ERROR };
    const assigned_generic_resources = this.#predecessors.withoutPredecessor(task, info, () =>
      info.chooseGenericResources(task),
    );
    const placement =
      listTaskVolumes(task).length + listFolderRecords(task, this.#draft).length > 0
        ? this.#getVolumePlacement(task)
        : undefined;
    const writes = placement?.buildWrites(info.id, this.#timestamp);
    const expected = writes && placement?.getVolumeExpectations(info.id, writes);
    /** Lets the node wait for a copy of the image from the managers, if it lacks the image and cannot pull it. */
    const expects_image = hasImage(info.node, task) || findTaskPullRecord(this.#state.view, task) !== undefined;
    const to = {
      ...task,
      node_id: info.id,
      assigned_generic_resources,
      expects_image,
      ...getDataFields(task, this.#draft),
      shares_tmpfs: listTmpfsVolumes(task).length > 0,
      ...expected,
      ...selectVolumesOnNode(this.#draft, task, info.id),
      status,
    };
    this.#state.reserve(to);
    if (hasMounts(task)) this.#draft.tasks.put(to);
    this.decisions.push({ from: task, to, node: info.node, ...(writes && { volumes: this.#claimVolumes(writes) }) });
  }

  #claimVolumes(writes: readonly VolumeWrite[]): VolumeWrite[] {
    for (const { to } of writes) this.#draft.volumes.put(to);
    // Writes that change a record come before those that only lock it (`from === to`). If one transaction cannot hold
    // all writes, the task that later replaces this one claims the remaining volumes.
    const claimsFirst = writes.toSorted((a, b) => Number(a.from === a.to) - Number(b.from === b.to));
    return claimsFirst.slice(0, limits.transaction_changes_max - 1);
  }

  /**
   * Returns the reason in Docker's wording. A preassigned task, as in a global service, gets the reasons of its node
   * only. If that node lacks something that may never change, the message also says how to exclude the node.
   */
  #describeRejection(group: PendingTaskGroup, requirements: TaskRequirements): string {
    const ownNode = this.#state.nodes.get(group.nodeId);
    const isPreassigned = group.nodeId !== '';
    const reasons = requirements.explain(isPreassigned ? (ownNode ? [ownNode] : []) : this.#state.nodes.values());
    if (reasons === '') return 'no suitable node';
    if (!isPreassigned) return `no suitable node (${reasons})`;
    if (!ownNode || requirements.fitsEmptyNode(ownNode)) return reasons;
    const host = ownNode.node.description?.hostname ?? '';
    return `${reasons} (${host}; the constraint node.hostname!=${host} leaves it out)`;
  }
}
