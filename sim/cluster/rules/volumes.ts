/**
 * What the volumes of the hosts contain, and the rules about them that must hold at every step. Writes have rising
 * numbers, and each builds on the one before, so the content of a copy is the number of its last write.
 */
import { TASK_LABEL } from '../../../engine/labels.js';
import type { Commit, StoreView } from '../../../manager/store/types.js';
import { isAtLeast, isTerminal, isWanted } from '../../../model/task/state.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import { copyOn } from '../../../model/volume/copies.js';
import { volumeNamesOf } from '../../../model/volume/names.js';
import type { Task, Volume } from '../../../proto/types.js';
import { rule } from '../../context.js';
import type { Cluster } from '../cluster.js';
import { LOOSE } from '../users/specs.js';

const EMPTY = 0;
/** A task leaves a stale copy with the orchestrator's next decision. Other loops may commit this often before. */
const COMMITS_MAX = 20;

export class Disks {
  /** Confirmed writes, and how often a true copy with data was replaced. */
  readonly counts = { writes: 0, changes: 0 };
  readonly #cluster: Cluster;
  /** By "node name". */
  readonly #copies = new Map<string, number>();
  /** By the volume's name: the last confirmed write, and the nodes of all such writes. */
  readonly #confirmed = new Map<string, { last: number; nodes: Set<string> }>();
  /** What an operation puts on its node when it succeeds, by the id and attempt of the operation. */
  readonly #staged = new Map<string, number>();
  /** By the task's id: for how many commits it has been wanted on a stale copy. */
  readonly #overdue = new Map<string, number>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  content(nodeId: string, name: string): number {
    return this.#copies.get(`${nodeId} ${name}`) ?? EMPTY;
  }
  finding(nodeId: string, name: string): VolumeFinding | undefined {
    const content = this.#copies.get(`${nodeId} ${name}`);
    return content === undefined ? undefined : { shared: false, empty: content === EMPTY, modified: content };
  }
  stage({ id, attempts }: { id: string; attempts: number }, content: number): void {
    this.#staged.set(`${id} ${attempts}`, content);
  }

  noteCommit({ events }: Commit, view: StoreView): void {
    let isOfVolume = false;
    for (const event of events) {
      if (event.kind === 'volume') {
        if (event.action === 'update') this.#noteChange(event.old, event.object);
        this.#checkRecords(view, event.object.name);
      } else if (event.kind === 'task' && event.action === 'update' && hasMounts(event.object)) {
        if (isPlaced(event.object) && !isPlaced(event.old)) checkAssignment(view, event.object);
      } else continue;
      isOfVolume = true;
    }
    if (isOfVolume) this.write();
    for (const volume of view.volumes.values()) if (volume.copies.length > 0) this.#checkStale(view, volume);
  }

  /**
   * Lets each container write once. Only a task that the managers want and know as running gets requests, so only its
   * writes are confirmed. Those on a copy that a restore or a user has replaced are given up on purpose.
   */
  write(): void {
    const { view, members } = this.#cluster;
    for (const { id: nodeId, engine } of members) {
      const tasks = engine.containers.flatMap(({ state, labels }) => {
        const task = state === 'running' ? view.tasks.get(labels[TASK_LABEL] ?? '') : undefined;
        return task && hasMounts(task) ? task : [];
      });
      for (const task of tasks) {
        for (const name of volumeNamesOf(task)) {
          checkAlone(task, name, tasks);
          this.#copies.set(`${nodeId} ${name}`, this.content(nodeId, name));
          const [volume] = view.volumes.byName(name);
          const isReplaced = volume && copyOn(volume, nodeId)?.state === 'stale';
          if (isWanted(task) && task.status.state === 'running' && !isReplaced) this.#confirm(task, name);
        }
      }
    }
  }

  #confirm(task: Task, name: string): void {
    const { last = EMPTY, nodes = new Set<string>() } = this.#confirmed.get(name) ?? {};
    const found = this.content(task.node_id, name);
    rule(
      name === LOOSE || found === last,
      'all data',
      () => `${told(task)} finds write ${found} in ${name}, not ${last}`,
    );
    const write = ++this.counts.writes;
    this.#copies.set(`${task.node_id} ${name}`, write);
    this.#confirmed.set(name, { last: write, nodes: nodes.add(task.node_id) });
  }

  #noteChange(old: Volume, volume: Volume): void {
    const { name, node_id: nodeId, generation, history } = volume;
    if (generation === old.generation) return;
    if (old.has_data) this.counts.changes++;
    const nodes = this.#confirmed.get(name)?.nodes ?? new Set<string>();
    const ended = history.find(({ id, state }) => id === old.operation?.id && state === 'succeeded');
    if (ended) {
      const content = this.#staged.get(`${ended.id} ${ended.attempts}`) ?? EMPTY;
      this.#copies.set(`${nodeId} ${name}`, content);
      if (ended.kind === 'restore') this.#confirmed.set(name, { last: content, nodes });
    } else if (nodeId === '' && copyOn(volume, old.node_id)) this.#confirmed.set(name, { last: EMPTY, nodes });
  }

  #checkStale(view: StoreView, volume: Volume): void {
    for (const task of view.tasks.byVolume(volume.name)) {
      if (!isWanted(task) || isTerminal(task.status.state) || copyOn(volume, task.node_id)?.state !== 'stale') continue;
      const commits = (this.#overdue.get(task.id) ?? 0) + 1;
      this.#overdue.set(task.id, commits);
      rule(commits <= COMMITS_MAX, 'no stale copy', () => `${told(task)} stays on a stale copy of ${volume.name}`);
    }
  }

  #checkRecords(view: StoreView, name: string): void {
    const [volume, ...more] = view.volumes.byName(name);
    const isOne = more.length === 0 && !(volume && copyOn(volume, volume.node_id));
    rule(isOne, 'one true copy', () => `${name}: ${JSON.stringify([volume, ...more])}`);
    for (const nodeId of this.#confirmed.get(name)?.nodes ?? []) {
      const isKnown = volume && (volume.node_id === nodeId || copyOn(volume, nodeId));
      rule(Boolean(isKnown), 'no forgotten data', () => `no record knows the copy of ${name} on ${nodeId}`);
    }
  }
}

function checkAssignment(view: StoreView, task: Task): void {
  for (const name of volumeNamesOf(task)) {
    const [volume] = view.volumes.byName(name);
    rule(volume?.survey === 'done' && !volume.hold, 'volumes are ready', () => `${told(task)} was placed too early`);
    const isAllowed =
      volume.node_id === task.node_id || (name === LOOSE && copyOn(volume, task.node_id)?.state === 'split');
    rule(isAllowed, 'no stale copy', () => `${told(task)} was placed, but ${name} is on ${volume.node_id}`);
  }
}

/** `tasks`: those with a running container on the task's host. */
function checkAlone(task: Task, name: string, tasks: readonly Task[]): void {
  const isRival = (other: Task): boolean =>
    other !== task && other.service_name === task.service_name && volumeNamesOf(other).includes(name);
  rule(name === LOOSE || !tasks.some(isRival), 'one writer', () => `${told(task)} shares ${name} with another task`);
}

const hasMounts = (task: Task): boolean => task.spec.container_spec.mounts.length > 0;
const isPlaced = ({ status, node_id }: Task): boolean => node_id !== '' && isAtLeast(status.state, 'assigned');
const told = ({ id, service_name, node_id }: Task): string => `task ${id.slice(0, 5)} of ${service_name} on ${node_id}`;
