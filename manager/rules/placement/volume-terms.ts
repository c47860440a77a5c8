/**
 * Decides how the records of a task's local volumes restrict its placement, and how its placement changes those
 * records. A record names the node with the "true copy" (the authoritative one). Other copies are stale (replaced),
 * split (diverged) or copied (by `volume cp`). A "hold" temporarily keeps all tasks off a volume, and a "mark" is a
 * random id that identifies the true copy on its node. Pure.
 */
import { MARKS_LEVEL } from '../../../model/features/table.js';
import { NO_ERROR, type TaskError } from '../../../model/reasons.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { isWanted } from '../../../model/task/state.js';
import { isRelocating } from '../../../model/volume/activity.js';
import { tracksVolumes, volumesUsedBy } from '../../../model/volume/binding.js';
import { copyOn, isFork, split, stale, withCopy, withTrueCopy } from '../../../model/volume/copies.js';
import { volumeNamesOf } from '../../../model/volume/names.js';
import type { Node, Service, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { nodeLevel } from '../objects/levels.js';
import { isAlive, takesTasks } from '../tasks/task.js';
import { boundServices, tasksOn } from '../volumes/find.js';
import { pathTermsOf } from '../volumes/host-path-terms.js';
import {
  bothWrite,
  hasHome,
  withHoldOn,
  isKnown,
  mayTakeCopy,
  needsOf,
  type KnownNeed,
  type Need,
} from '../volumes/needs.js';
import {
  awaitsCertainty,
  awaitsFreeNode,
  awaitsRelease,
  awaitsReunion,
  awaitsRun,
  awaitsVolume,
  awaitsVolumeNode,
  whereIs,
  type MoveCheck,
} from '../volumes/waits.js';
import { findMoveRefusal } from './move-decision.js';

/**
 * A volume record before and after an assignment. If both are the same, the write only checks that the record has not
 * changed.
 */
export interface VolumeWrite {
  from: Volume;
  to: Volume;
}

/** The reason why a task must not be placed on any node for now. */
export interface Delay {
  /** The explanation that `task why` shows. */
  text: string;
  /**
   * The error for the task's status. It is empty for a short wait, since an error there marks the task as
   * unschedulable.
   */
  error: TaskError;
}

/** A volume to which the task is bound. With `isStrict`, the task must not run without the volume's data. */
interface Bond extends KnownNeed {
  /** The node with the data, or undefined if there is no data yet. */
  home: string | undefined;
}

export class VolumeTerms {
  readonly delay: Delay | undefined;
  readonly #view: StoreView;
  readonly #task: Task;
  readonly #service: Service | undefined;
  readonly #names: readonly string[];
  readonly #bonds: readonly Bond[];

  constructor(view: StoreView, task: Task) {
    this.#view = view;
    this.#task = task;
    this.#service = view.services.get(task.service_id);
    this.#names = volumeNamesOf(task);
    const needs = this.#service ? needsOf(task, this.#service, view) : [];
    this.#bonds = needs
      .filter(isKnown)
      .map((need) => ({ ...need, home: hasHome(need.volume, view) ? need.volume.node_id : undefined }))
      .map((bond) => (bond.isStrict || !this.#lacksPaths(bond) ? bond : { ...bond, isStrict: true }));
    this.delay = this.#delay(needs);
  }

  /** The record whose hold keeps the task from its data. */
  get awaitedHold(): Volume | undefined {
    const { node_id: own, data_node_id: last } = this.#task;
    const unbound = this.#names.filter((name) => !this.#bonds.some((bond) => bond.name === name));
    const onOwnCopy = unbound.flatMap((name) => withHoldOn(this.#view, name, own || last) ?? []);
    return this.volumes.find(({ hold }) => hold) ?? onOwnCopy[0];
  }
  /** Whether the volume records affect the choice of the task's node at all. */
  get isBinding(): boolean {
    const hasHold = (name: string): boolean => [...this.#view.volumes.byName(name)].some(({ hold }) => hold);
    return this.delay !== undefined || this.#bonds.length > 0 || this.#names.some(hasHold);
  }
  get volumes(): Volume[] {
    return this.#bonds.map(({ volume }) => volume);
  }

  /** Returns the nodes that take precedence over the scheduler's ranking, best first. They must still pass `allows`. */
  homes(): string[] {
    const { data_node_id: last } = this.#task;
    if (this.#bonds.length === 0) return [last];
    // The last task of the slot has worked on a split copy. Its successor continues there until a user decides.
    const isOnSplit = this.#bonds.some(({ volume }) => isFork(copyOn(volume, last)));
    const homes = this.#bonds.flatMap((bond) => (bond.home && !this.#startsBesideWriter(bond) ? bond.home : []));
    const copied = this.volumes.flatMap(({ copies }) => copies.filter(({ state }) => state === 'copied'));
    return [...(isOnSplit ? [last] : []), ...homes, ...copied.map(({ node_id }) => node_id)];
  }

  allows(nodeId: string): boolean {
    return !this.delay && this.refusals(nodeId).length === 0;
  }
  /** Returns why the task's volumes keep it from the node. */
  refusals(nodeId: string): string[] {
    const blocked = this.#names.flatMap((name) => withHoldOn(this.#view, name, nodeId) ?? []);
    return [
      ...blocked.map((volume) => awaitsRelease(volume).err),
      ...this.#bonds.flatMap((bond) => this.#refusal(bond, nodeId) ?? []),
    ];
  }
  /** Whether all services of the task's volumes could follow it to the node. */
  suitsAll(node: Node): boolean {
    return this.volumes.every((volume) => boundServices(this.#view, volume).every((one) => fitsPlacement(node, one)));
  }
  /** Whether only the nodes of `listPreferredNodes` are allowed. */
  get isTied(): boolean {
    return this.#bonds.some(({ isStrict, home }) => isStrict && home);
  }

  /**
   * Returns the error for a task that fits on no node, or undefined if its volumes are not the cause.
   * `listOtherRejections` returns the reasons against a node that have nothing to do with volumes.
   */
  error(demandsOn: (nodeId: string) => string[]): TaskError | undefined {
    if (this.delay) return this.delay.error;
    const view = this.#view;
    const [tied, ...others] = this.#bonds.filter(({ isStrict, home }) => isStrict && home).map(({ volume }) => volume);
    const apart = others.find(({ node_id }) => node_id !== tied?.node_id);
    const lost = [tied, apart].find((volume) => volume && view.nodes.get(volume.node_id)?.status.state !== 'ready');
    if (lost) return awaitsVolume(view, lost);
    const checkMove: MoveCheck = (volume, nodeId) => findMoveRefusal(view, volume, nodeId);
    if (tied && apart) return awaitsReunion(view, tied, apart, checkMove);
    if (tied && demandsOn(tied.node_id).length > 0)
      return awaitsVolumeNode(view, tied, demandsOn(tied.node_id), checkMove);
    const isCandidate = (nodeId: string): boolean =>
      (!tied || nodeId === tied.node_id) && demandsOn(nodeId).length === 0;
    for (const volume of this.volumes) {
      const copy = volume.copies.find(({ node_id, name }) => name === '' && isCandidate(node_id));
      if (copy) return awaitsFreeNode(view, volume, copy.node_id);
    }
    const node = [...view.nodes.values()].find(({ id }) => isCandidate(id));
    if (!node) return undefined;
    const blocked = this.#names.flatMap((name) => withHoldOn(view, name, node.id) ?? [])[0];
    return blocked ? awaitsRelease(blocked) : { err: this.refusals(node.id).join('; '), reason_code: 'awaits_volume' };
  }

  /**
   * Returns which volumes must already exist on the node, and the marks that the node must find in the volumes or write
   * there. `writes` are the writes of the assignment.
   */
  expectedOn(nodeId: string, writes: readonly VolumeWrite[]): Pick<Task, 'expected_volumes' | 'volume_marks'> {
    const { run, expected_volumes, volume_marks } = this.#task;
    if (run) return { expected_volumes, volume_marks };
    const here = this.#bonds.flatMap((bond) => {
      const volume = writes.find(({ from }) => from === bond.volume)?.to;
      return volume?.node_id === nodeId ? [{ ...bond, volume }] : [];
    });
    const expected = here.filter(({ isStrict, home, volume }) => isStrict && home && volume.has_data);
    return {
      expected_volumes: expected.map(({ name }) => name),
      volume_marks: Object.fromEntries(here.flatMap(({ name, volume: { mark } }) => (mark ? [[name, mark]] : []))),
    };
  }
  /** Returns the writes that must be committed together with the assignment to the node. `now` is an RFC 3339 time. */
  writes(nodeId: string, now: string): VolumeWrite[] {
    const own = this.#bonds.map((bond) => ({ from: bond.volume, to: this.#claimed(bond, nodeId, now) }));
    const used = volumesUsedBy({ ...this.#task, node_id: nodeId }, this.#view);
    const others = used.filter((volume) => !this.volumes.includes(volume));
    return [...own, ...others.map((volume) => ({ from: volume, to: volume }))];
  }

  /**
   * Whether the node with the data only lacks a bind mount's source. Under `x-on-loss: empty`, a task leaves its data
   * if that node cannot run it, but a path that exists on another node is not a sufficient reason.
   */
  #lacksPaths({ home = '' }: Bond): boolean {
    const node = this.#view.nodes.get(home);
    if (!node || !this.#service || !takesTasks(node, this.#service)) return false;
    return pathTermsOf(this.#task, this.#view)?.allows(node) === false;
  }
  #delay(needs: readonly Need[]): Delay | undefined {
    // Without the service, it is unknown which records bind the task. The orchestrator is about to remove the task
    // anyway.
    if (!this.#service && !this.#task.run && this.#names.length > 0 && tracksVolumes(this.#view.cluster()))
      return quiet('its service was removed');
    const doubted = needs.flatMap(
      ({ volume, isStrict }) => (volume && awaitsCertainty(this.#view, volume, isStrict)) ?? [],
    );
    if (doubted[0]) return { text: doubted[0].err, error: doubted[0] };
    const unknown = needs.find((need) => !isKnown(need));
    if (unknown) return quiet(`the leader asks the nodes who has volume ${unknown.name}`);
    const isFilled = ({ volume, home }: Bond): boolean =>
      isRelocating(volume) && (!home || volume.missing !== 'present');
    const blocked = this.awaitedHold ?? this.#bonds.find(isFilled)?.volume;
    if (blocked) return { text: `it is ${awaitsRelease(blocked).err}`, error: awaitsRelease(blocked) };
    const taken = this.#bonds.find(({ volume, name }) =>
      tasksOn(this.#view, volume).some(
        (other) => other.run?.exclusive && isAlive(other, this.#view) && bothWrite(other, this.#task, name),
      ),
    );
    if (taken) return { text: `it is ${awaitsRun(taken.volume).err}`, error: awaitsRun(taken.volume) };
    const busy = this.#bonds.find((bond) => tasksOn(this.#view, bond.volume).some((old) => this.#follows(old, bond)));
    return busy && quiet(`an earlier task still writes to volume ${busy.name}, and is being stopped`);
  }
  /**
   * Whether the task would start while its predecessor `old` still writes, as after "service rm" and "service create".
   * A task that is only being prepared need not wait for its own slot: the orchestrator starts it after the others.
   */
  #follows(old: Task, { name, isShared }: Bond): boolean {
    const task = this.#task;
    if (isShared || isWanted(old) || !isAlive(old, this.#view) || !bothWrite(old, task, name)) return false;
    if (old.service_id !== task.service_id) return !this.#view.services.get(old.service_id);
    return task.desired_state === 'running' || old.slot !== task.slot;
  }
  /**
   * Whether the task would start beside the task that it replaces. Only `x-on-loss: empty` allows that, on another
   * copy.
   */
  #startsBesideWriter({ volume, name, isStrict }: Bond): boolean {
    const task = this.#task;
    if (isStrict || task.follows !== '') return false;
    return tasksOn(this.#view, volume).some(
      (old) =>
        old.service_id === task.service_id && old.slot === task.slot && isWanted(old) && bothWrite(old, task, name),
    );
  }

  #refusal({ volume, name, home, isStrict }: Bond, nodeId: string): string | undefined {
    if (nodeId === home) return undefined;
    const state = copyOn(volume, nodeId)?.state;
    if (state === 'stale') return `its copy of volume ${name} is stale`;
    if (isStrict && home) return this.#mayTakeCopy(volume, nodeId) ? undefined : whereIs(this.#view, volume);
    const mayUseSplit = !isStrict && (home !== undefined || nodeId === this.#task.data_node_id);
    if (state === 'split' && !mayUseSplit) return `its copy of volume ${name} is split from the true one`;
    const isTaken = (other: Volume): boolean =>
      other.id !== volume.id && other.node_id === nodeId && other.has_data && other.services.length > 0;
    const other = isStrict ? [...this.#view.volumes.byName(name)].find(isTaken) : undefined;
    return other && `its volume ${name} has the data of ${other.services.join(', ')}`;
  }
  #mayTakeCopy(volume: Volume, nodeId: string): boolean {
    return this.#service !== undefined && mayTakeCopy(volume, nodeId, this.#service, this.#view);
  }

  /** Returns the record as it must be once the task is assigned to the node. */
  #claimed({ volume, home }: Bond, nodeId: string, now: string): Volume {
    if (nodeId === volume.node_id) return volume;
    if (this.#mayTakeCopy(volume, nodeId)) return withTrueCopy(volume, { nodeId, leaves: stale(now), now });
    const stays = (other: Task): boolean =>
      other.service_id !== this.#task.service_id &&
      other.job_iteration === null &&
      !other.run &&
      isWanted(other) &&
      isAlive(other, this.#view);
    // Another service that works on the true copy must find it there again after a restart, so the true copy does not
    // move.
    if (tasksOn(this.#view, volume).some(stays)) {
      if (isFork(copyOn(volume, nodeId))) return volume;
      return withCopy(volume, { ...copyOn(volume, nodeId), node_id: nodeId, since: now, ...split('forked') });
    }
    const node = this.#view.nodes.get(nodeId);
    // The mark only has to be random, so the task's id will do.
    const mark = node && nodeLevel(node) >= MARKS_LEVEL ? this.#task.id : '';
    return withTrueCopy({ ...volume, has_data: home !== undefined }, { nodeId, mark, leaves: split('forked'), now });
  }
}

const quiet = (text: string): Delay => ({ text, error: NO_ERROR });
