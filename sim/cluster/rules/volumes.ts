/** Tasks obey the records of volumes. Whether those are right about the data is for ledger.ts to say. */
import { parseTime, type Clock, type Millis } from '../../../lib/clock.js';
import type { Commit, StoreView } from '../../../manager/store/types.js';
import { isAtLeast, isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import { findCopyOnNode } from '../../../model/volume/copies.js';
import { listNodeIndependentVolumeNames } from '../../../model/volume/names.js';
import type { Task, Volume } from '../../../proto/types.js';
import { rule } from '../../context.js';
import type { Cluster } from '../cluster.js';
import { volumesOf } from '../host/engine.js';
import { SERVICE_LABEL } from '../host/meter.js';
import { DATA, hasOwnCopies, LOOSE, SEEDED_FOLDER, UPLOADS } from '../users/specs.js';

/** A task leaves a stale copy with the orchestrator's next decision. Other loops may commit this often before. */
const COMMITS_MAX = 20;

export class VolumeRules {
  readonly #cluster: Cluster;
  /** By the task's id: for how many commits it has been wanted on a stale copy. */
  readonly #overdue = new Map<string, number>();
  readonly #clock: Clock;
  /** By the service's id: when the commit was applied after which its tasks no longer have their own copies. */
  readonly #spreadUntil = new Map<string, Millis>();

  constructor(cluster: Cluster, clock: Clock) {
    this.#cluster = cluster;
    this.#clock = clock;
  }

  noteCommit({ events }: Commit, view: StoreView): void {
    for (const event of events) {
      if (event.kind === 'volume' && event.action !== 'remove') {
        const { object: volume } = event;
        rule(!findCopyOnNode(volume, volume.node_id), 'one true copy', () => JSON.stringify(volume));
      } else if (event.kind === 'service' && event.action === 'update') {
        if (hasOwnCopies(event.old)) this.#spreadUntil.set(event.object.id, this.#clock.now());
      } else if (event.kind === 'task' && event.action === 'update' && isPlaced(event.object) && !isPlaced(event.old)) {
        // A slow leader may place a task while the change of its service is on its way through raft.
        const { service_id, status } = event.object;
        const wasSpread = parseTime(status.timestamp) <= (this.#spreadUntil.get(service_id) ?? -Infinity);
        checkAssignment(view, event.object, wasSpread);
      }
    }
    for (const volume of view.volumes.values()) if (volume.copies.length > 0) this.#checkStale(view, volume);
  }

  /** No two tasks of a service use one copy at once, unless its user has asked for that. */
  look(): void {
    for (const { id, engine } of this.#cluster.members) {
      const uses = engine.containers
        .filter(({ state }) => state === 'running')
        .flatMap((container) =>
          volumesOf(container).flatMap((name) =>
            [LOOSE, DATA, UPLOADS].includes(name) ? [] : `${name} by ${container.labels[SERVICE_LABEL] ?? ''}`,
          ),
        );
      rule(new Set(uses).size === uses.length, 'one writer', () => `${id} runs ${uses.join(', ')}`);
    }
  }

  #checkStale(view: StoreView, volume: Volume): void {
    for (const task of view.tasks.byVolume(volume.name)) {
      if (
        !isDesiredToRun(task) ||
        isTerminal(task.status.state) ||
        findCopyOnNode(volume, task.node_id)?.state !== 'stale'
      )
        continue;
      if (!isBound(task, volume, view)) continue;
      const commits = (this.#overdue.get(task.id) ?? 0) + 1;
      this.#overdue.set(task.id, commits);
      rule(commits <= COMMITS_MAX, 'no stale copy', () => `${told(task)} stays on a stale copy of ${volume.name}`);
    }
  }
}

function checkAssignment(view: StoreView, task: Task, wasSpread: boolean): void {
  for (const name of listNodeIndependentVolumeNames(task)) {
    if (isSpread(task, name, view) || (name === DATA && wasSpread)) continue;
    if (name === SEEDED_FOLDER && [...view.volumes.byName(name)].length === 0) continue; // no write is known yet
    const volume = [...view.volumes.byName(name)].find((each) => isBound(task, each, view));
    rule(volume?.survey === 'done' && !volume.hold, 'volumes are ready', () => `${told(task)} was placed too early`);
    const isAllowed =
      volume.node_id === task.node_id || (name === LOOSE && findCopyOnNode(volume, task.node_id)?.state === 'split');
    rule(isAllowed, 'no stale copy', () => `${told(task)} was placed, but ${name} is on ${volume.node_id}`);
  }
}

function isSpread({ service_id }: Task, name: string, view: StoreView): boolean {
  const service = view.services.get(service_id);
  return name === DATA && service !== undefined && hasOwnCopies(service);
}
const isBound = (task: Task, { name, services }: Volume, view: StoreView): boolean =>
  services.includes(task.service_name) && !isSpread(task, name, view);
const isPlaced = ({ status, node_id }: Task): boolean => node_id !== '' && isAtLeast(status.state, 'assigned');
const told = ({ id, service_name, node_id }: Task): string => `task ${id.slice(0, 5)} of ${service_name} on ${node_id}`;
