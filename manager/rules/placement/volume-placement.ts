/**
 * Decides on which nodes a task may run because of its local volumes, and how assigning it to a node changes the stored
 * records of those volumes. Pure.
 *
 * A volume may have copies on several nodes. Its record names the node with the true copy. Other copies are 'stale'
 * (replaced), 'split' (diverged) or 'copied' (by `volume cp`). While a record has a `hold`, all tasks must stay off the
 * volume. A service is "bound" to a volume if its tasks must run on the node with the true copy. A task with `run` set
 * is a one-off task from `swarm run`.
 */
import { listHostBinds } from '../../../model/host-paths/binds.js';
import type { TaskError } from '../../../model/reasons.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { isAnonymousStore } from '../../../model/volume/anonymous-content.js';
import { hasOnlyCopiedVolumes, listVolumeBindings } from '../../../model/volume/binding.js';
import { findCopyOnNode, isForkedCopy, markSplit, markStale, withTrueCopy } from '../../../model/volume/copies.js';
import { listFolderRecords, listRecordNames, listRecordsUsedByTask } from '../../../model/volume/host-folder.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { Node, Service, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { acceptsServiceTasks } from '../tasks/task.js';
import { listBoundServices, listTasksOnTrueCopy } from '../volumes/find.js';
import { findHostPathPlacement, HostPathPlacement } from '../volumes/host-path-placement.js';
import {
  bothWrite,
  hasDataNode,
  findHeldVolume,
  isVolumeLocated,
  mayTakeCopy,
  listVolumeNeeds,
  type LocatedVolumeNeed,
} from '../volumes/needs.js';
import { findUpgradePause } from '../volumes/upgrade-pause.js';
import {
  createOtherCopyError,
  createHoldWaitError,
  createVolumesApartError,
  createNodeDownError,
  createNodeUnsuitableError,
  describeVolumeLocation,
  type MoveRefusalCheck,
} from '../volumes/waits.js';
import { findMoveRefusal } from './move-decision.js';
import { findPlacementDelay, type PlacementDelay } from './volume-delays.js';
import { explainStayingPeers } from './volume-peers.js';

/**
 * A volume record before and after an assignment. If both are the same, the write only checks that the record has not
 * changed.
 */
export interface VolumeWrite {
  from: Volume;
  to: Volume;
}

/**
 * A volume whose true copy the task follows from node to node. With `isStrict`, the task must not run without the
 * volume's data.
 */
interface VolumeBinding extends LocatedVolumeNeed {
  /** The node with the data, or undefined if there is no data yet. */
  home: string | undefined;
}

/** On another node, the task does not mount such a volume at all (`selectVolumesOnNode`), so no second copy arises. */
const mayStayBehind = ({ volume, isStrict }: VolumeBinding): boolean =>
  volume.anonymous !== null && !isAnonymousStore(volume.anonymous) && !isStrict;

export class VolumePlacement {
  readonly delay: PlacementDelay | undefined;
  readonly #view: StoreView;
  readonly #task: Task;
  readonly #service: Service | undefined;
  /** The names of the task's host folders, and of its local volumes that depend neither on the node nor on the task. */
  readonly #names: readonly string[];
  readonly #bindings: readonly VolumeBinding[];

  constructor(view: StoreView, task: Task) {
    this.#view = view;
    this.#task = task;
    this.#service = view.services.get(task.service_id);
    this.#names = listRecordNames(task);
    const needs = this.#service ? listVolumeNeeds(task, this.#service, view) : [];
    this.#bindings = needs
      .filter(isVolumeLocated)
      .map((need): VolumeBinding => ({
        ...need,
        home: hasDataNode(need.volume, view) ? need.volume.node_id : undefined,
      }))
      .map((binding) =>
        binding.isStrict || !this.#lacksBindMountSource(binding) ? binding : { ...binding, isStrict: true },
      );
    this.delay = findPlacementDelay(task, needs, this.heldVolume, view);
  }

  /**
   * Returns the volume record, if any, whose hold keeps the task from its data. A task's `data_node_id` is the node
   * with the data of its local volumes, or "".
   */
  get heldVolume(): Volume | undefined {
    const { node_id: assignedNodeId, data_node_id: lastDataNodeId } = this.#task;
    const unbound = this.#names.filter((name) => !this.#bindings.some((binding) => binding.name === name));
    const onOwnCopy = unbound.flatMap(
      (name) => findHeldVolume(this.#view, name, assignedNodeId || lastDataNodeId) ?? [],
    );
    const folders = listFolderRecords(this.#task, this.#view).filter(({ services }) =>
      services.includes(this.#task.service_name),
    );
    return (
      [...this.volumes, ...folders].find(({ hold }) => hold) ?? onOwnCopy[0] ?? findUpgradePause(this.#view, this.#task)
    );
  }
  /** Whether the volume records affect the choice of the task's node at all. */
  get constrainsPlacement(): boolean {
    const hasHold = (name: string): boolean => [...this.#view.volumes.byName(name)].some(({ hold }) => hold);
    return this.delay !== undefined || this.#bindings.length > 0 || this.#names.some(hasHold);
  }
  get volumes(): Volume[] {
    return this.#bindings.map(({ volume }) => volume);
  }

  /** Returns the nodes that take precedence over the scheduler's ranking, best first. They must still pass `allows`. */
  listPreferredNodes(): string[] {
    const { data_node_id: lastDataNodeId } = this.#task;
    if (this.#bindings.length === 0) return this.#isCopyInUse(lastDataNodeId) ? [] : [lastDataNodeId];
    // A forked copy is a split copy that arose because a task was allowed to start away from its data. If the slot's
    // last task has worked on one, its successor continues there, unless other services use the true copy.
    const ranOnForkedCopy = this.#bindings.some(
      ({ volume, hasPeers }) => !hasPeers && isForkedCopy(findCopyOnNode(volume, lastDataNodeId)),
    );
    const dataNodeIds = this.#bindings.flatMap((binding) =>
      binding.home && !this.#startsBesidePredecessor(binding) ? binding.home : [],
    );
    const copied = this.volumes.flatMap(({ copies }) => copies.filter(({ state }) => state === 'copied'));
    return [...(ranOnForkedCopy ? [lastDataNodeId] : []), ...dataNodeIds, ...copied.map(({ node_id }) => node_id)];
  }

  allows(nodeId: string): boolean {
    return !this.delay && this.listRejections(nodeId).length === 0;
  }
  /** Returns why the task's volumes keep it from the node. */
  listRejections(nodeId: string): string[] {
    const blocked = this.#names.flatMap((name) => findHeldVolume(this.#view, name, nodeId) ?? []);
    return [
      ...blocked.map((volume) => createHoldWaitError(volume).err),
      ...this.#bindings.flatMap((binding) => this.#findRejection(binding, nodeId) ?? []),
    ];
  }
  /** Whether all services of the task's volumes could follow it to the node. */
  suitsAllServices(node: Node): boolean {
    return this.volumes.every((volume) =>
      listBoundServices(this.#view, volume).every((one) => fitsPlacement(node, one)),
    );
  }
  /**
   * Returns a predicate for the nodes on which the other services of the task's new volumes have the rest of their data.
   * The first task claims such a volume, and on any other node those services would wait until a user moves it. Returns
   * undefined if their data excludes no node.
   */
  findSharerPreference(): ((node: Node) => boolean) | undefined {
    const view = this.#view;
    const sharers = this.#bindings.flatMap(({ volume, home }) => (home ? [] : listBoundServices(view, volume)));
    const predicates = [...new Set(sharers)]
      .filter((service) => service !== this.#service)
      .map((service) => createDataPredicate(service, view));
    const suitsAll = (node: Node): boolean => predicates.every((suits) => suits(node));
    return predicates.length === 0 || [...view.nodes.values()].every(suitsAll) ? undefined : suitsAll;
  }
  /** Whether only the nodes of `listPreferredNodes` are allowed. */
  get isPinned(): boolean {
    return this.#bindings.some(({ isStrict, home }) => isStrict && home);
  }

  /**
   * Returns the error for a task that fits on no node, or undefined if its volumes are not the cause.
   * `listOtherRejections` returns the reasons against a node that have nothing to do with volumes.
   */
  explainUnschedulable(listOtherRejections: (nodeId: string) => string[]): TaskError | undefined {
    if (this.delay) return this.delay.error;
    const view = this.#view;
    const [pinned, ...others] = this.#bindings
      .filter(({ isStrict, home }) => isStrict && home)
      .map(({ volume }) => volume);
    const elsewhere = others.find(({ node_id }) => node_id !== pinned?.node_id);
    const lost = [pinned, elsewhere].find(
      (volume) => volume && view.nodes.get(volume.node_id)?.status.state !== 'ready',
    );
    if (lost) return createNodeDownError(view, lost);
    const checkMove: MoveRefusalCheck = (volume, nodeId) => findMoveRefusal(view, volume, nodeId);
    if (pinned && elsewhere) return createVolumesApartError(view, pinned, elsewhere, checkMove);
    if (pinned && listOtherRejections(pinned.node_id).length > 0)
      return createNodeUnsuitableError(view, pinned, listOtherRejections(pinned.node_id), checkMove);
    const isCandidate = (nodeId: string): boolean =>
      (!pinned || nodeId === pinned.node_id) && listOtherRejections(nodeId).length === 0;
    const node = [...view.nodes.values()].find(({ id }) => isCandidate(id));
    const [peersReason] = this.#bindings.flatMap(
      (binding) => (node && this.#explainStayingPeers(binding, node.id)) ?? [],
    );
    if (peersReason !== undefined) return { err: peersReason, reason_code: 'awaits_volume' };
    for (const volume of this.volumes) {
      const copy = volume.copies.find(({ node_id, name }) => name === '' && isCandidate(node_id));
      if (copy) return createOtherCopyError(view, volume, copy.node_id);
    }
    if (!node) return undefined;
    const blocked = this.#names.flatMap((name) => findHeldVolume(view, name, node.id) ?? [])[0];
    return blocked
      ? createHoldWaitError(blocked)
      : { err: this.listRejections(node.id).join('; '), reason_code: 'awaits_volume' };
  }

  /**
   * Returns which volumes must already exist on the node, and their marks. The node must find the mark in the volume or
   * write it there. `writes` are the writes of the assignment.
   */
  getVolumeExpectations(
    nodeId: string,
    writes: readonly VolumeWrite[],
  ): Pick<Task, 'expected_volumes' | 'volume_marks'> {
    const { run, expected_volumes, volume_marks } = this.#task;
    if (run) return { expected_volumes, volume_marks };
    const onNode = this.#bindings.flatMap((binding) => {
      const volume = writes.find(({ from }) => from === binding.volume)?.to;
      return volume?.node_id === nodeId ? [{ ...binding, volume }] : [];
    });
    const expected = onNode.filter(({ isStrict, home, volume }) => isStrict && home && volume.has_data);
    return {
      expected_volumes: expected.map(({ name }) => name),
      volume_marks: Object.fromEntries(onNode.flatMap(({ name, volume: { mark } }) => (mark ? [[name, mark]] : []))),
    };
  }
  /** Returns the writes that must be committed together with the assignment to the node. `now` is an RFC 3339 time. */
  buildWrites(nodeId: string, now: string): VolumeWrite[] {
    const boundWrites = this.#bindings.map((binding) => ({
      from: binding.volume,
      to: this.#withAssignment(binding, nodeId, now),
    }));
    const used = listRecordsUsedByTask({ ...this.#task, node_id: nodeId }, this.#view);
    const others = used.filter((volume) => !this.volumes.includes(volume));
    return [...boundWrites, ...others.map((volume) => ({ from: volume, to: volume }))];
  }

  /** Whether another replica uses the node's copies already, so that this one had better spread. */
  #isCopyInUse(nodeId: string): boolean {
    const task = this.#task;
    if (nodeId === '' || !this.#service || !hasOnlyCopiedVolumes(task, this.#service)) return false;
    return [...this.#view.tasks.byService(task.service_id)].some(
      (other) => other.node_id === nodeId && other.slot !== task.slot && isDesiredToRun(other),
    );
  }
  /**
   * Whether the node with the data could run the task, except that it lacks the source of a bind mount. With the volume
   * option `x-on-loss: empty`, a task normally starts elsewhere without its data if that node cannot run it. A missing
   * bind mount source is not reason enough for that.
   */
  #lacksBindMountSource({ home = '' }: VolumeBinding): boolean {
    const node = this.#view.nodes.get(home);
    if (!node || !this.#service || !acceptsServiceTasks(node, this.#service)) return false;
    return findHostPathPlacement(this.#task, this.#view)?.allows(node) === false;
  }
  /**
   * Whether the task would start while the task that it replaces still runs. That is allowed only on another copy, and
   * only with the volume option `x-on-loss: empty` (the task may start without its data). A task with `follows` set
   * waits for its predecessor to end.
   */
  #startsBesidePredecessor({ volume, name, isStrict, hasPeers, isShared }: VolumeBinding): boolean {
    const task = this.#task;
    if (isStrict || hasPeers || isShared || task.follows !== '') return false;
    return listTasksOnTrueCopy(this.#view, volume).some(
      (old) =>
        old.service_id === task.service_id &&
        old.slot === task.slot &&
        isDesiredToRun(old) &&
        bothWrite(old, task, name),
    );
  }

  #explainStayingPeers({ volume, home, isStrict, hasPeers }: VolumeBinding, nodeId: string): string | undefined {
    const movesPeers = hasPeers && !isStrict && home !== undefined && nodeId !== home;
    return movesPeers ? explainStayingPeers(this.#view, this.#task, volume, nodeId) : undefined;
  }

  #findRejection(binding: VolumeBinding, nodeId: string): string | undefined {
    const { volume, name, home, isStrict } = binding;
    if (nodeId === home || mayStayBehind(binding)) return undefined;
    const { state, cause, successor } = findCopyOnNode(volume, nodeId) ?? {};
    if (state === 'stale' || successor) return `its copy of volume ${name} is stale`;
    if (isStrict && home)
      return this.#mayTakeCopy(volume, nodeId) ? undefined : describeVolumeLocation(this.#view, volume);
    const mayUseSplit = !isStrict && (home !== undefined || nodeId === this.#task.data_node_id);
    if (state === 'split' && !mayUseSplit) return `its copy of volume ${name} is split from the true one`;
    // A stored fork keeps its task, which may be unable to join the other services.
    const isOwnFork = state === 'split' && cause === 'forked' && nodeId === this.#task.data_node_id;
    if (!isStrict) return isOwnFork ? undefined : this.#explainStayingPeers(binding, nodeId);
    const isTaken = (other: Volume): boolean =>
      other.id !== volume.id && other.node_id === nodeId && other.has_data && other.services.length > 0;
    const other = [...this.#view.volumes.byName(name)].find(isTaken);
    return other && `its volume ${name} has the data of ${other.services.join(', ')}`;
  }
  /** Whether the node's copy may become the true copy, so that the task can run there. */
  #mayTakeCopy(volume: Volume, nodeId: string): boolean {
    return this.#service !== undefined && mayTakeCopy(volume, nodeId, this.#service, this.#view);
  }

  /** Returns the record as it must be once the task is assigned to the node. */
  #withAssignment(binding: VolumeBinding, nodeId: string, now: string): Volume {
    const { volume, home, hasPeers } = binding;
    if (nodeId === volume.node_id || mayStayBehind(binding)) return volume;
    if (this.#mayTakeCopy(volume, nodeId)) return withTrueCopy(volume, { nodeId, oldCopy: markStale(now), now });
    if (this.#explainStayingPeers(binding, nodeId) !== undefined) return volume; // the task stays on its fork
    const cause = hasPeers ? 'left' : 'forked';
    // The mark only has to be random, so the task's id will do.
    const mark = this.#task.id;
    return withTrueCopy({ ...volume, has_data: home !== undefined }, { nodeId, mark, oldCopy: markSplit(cause), now });
  }
}

/** Returns a predicate for whether the service's volumes and bind mounts would let its next task run on a node. */
function createDataPredicate(service: Service, view: StoreView): (node: Node) => boolean {
  const task = buildFirstSlotTask(service.spec, service.id);
  const paths = new HostPathPlacement(view, task, service, listHostBinds(task));
  const homes = listVolumeBindings(task, service, view).flatMap(({ volume }) =>
    volume && hasDataNode(volume, view) ? volume.node_id : [],
  );
  return (node) => paths.allows(node) && homes.every((id) => id === node.id);
}
