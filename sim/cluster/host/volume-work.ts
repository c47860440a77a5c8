/** Stands in for the work of nodes on volumes: surveys, moves, backups and restores. The leader's loops are real. */
import { rfc3339, sleep } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { LoopOptions } from '../../../manager/keyed-loop.js';
import type { LeaderLoop, Store } from '../../../manager/store/types.js';
import { updated, withOperation } from '../../../manager/volumes/operation.js';
import { VolumeOperations } from '../../../manager/volumes/operations.js';
import type { Outcome, Run } from '../../../manager/volumes/run.js';
import type { AskNode } from '../../../manager/volumes/ask-node.js';
import { VolumeSurveyor } from '../../../manager/volumes/surveyor.js';
import { stale, withFilledCopy } from '../../../model/volume/copies.js';
import type { Cluster } from '../cluster.js';
import type { Disks } from '../rules/volumes.js';
import type { Surroundings } from '../surroundings.js';
import type { Machine } from './machine.js';

const HOLD_MS = 15_000;

export class VolumeWork {
  readonly #disks: Disks;
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  /** The content of each volume's last backup. */
  readonly #backups = new Map<string, number>();
  readonly #stores = new Map<Machine, Store>();
  #operations = 0;

  constructor(disks: Disks, cluster: Cluster, around: Surroundings) {
    this.#disks = disks;
    this.#cluster = cluster;
    this.#around = around;
  }

  loops(host: Machine, options: LoopOptions): LeaderLoop[] {
    this.#stores.set(host, options.store);
    const procedures = {
      move: { run: (run: Run) => this.#move(run) },
      backup: { run: (run: Run) => this.#backUp(run) },
      restore: { run: (run: Run) => this.#restore(run) },
    };
    return [
      new VolumeSurveyor({ ...options, ask: this.#ask, onSkipped: () => undefined }),
      new VolumeOperations({ ...options, procedures }),
    ];
  }

  /** Stores an operation through the leader. The real API would ask nodes and backup targets first. */
  async request(volumeId: string, kind: 'move' | 'backup' | 'restore', nodeId: string): Promise<void> {
    const { leader } = this.#cluster;
    const wish = { id: `o${++this.#operations}`, kind, node_id: nodeId };
    await (leader && this.#stores.get(leader))?.update(({ volumes }) => {
      const volume = volumes.get(volumeId);
      const isPossible = volume?.has_data && volume.node_id !== nodeId;
      return isPossible ? [updated(withOperation(volume, wish, this.#around.clock.now()))] : [];
    });
  }

  readonly #ask: AskNode = async (nodeId, { names }, signal) => {
    await this.#call(nodeId, signal);
    const found = new Map(
      names.flatMap((name) => {
        const finding = this.#disks.finding(nodeId, name);
        return finding ? [[name, finding] as const] : [];
      }),
    );
    return { nodeId, found };
  };

  async #move(run: Run): Promise<Outcome> {
    await this.#call(run.volume.node_id, run.signal);
    return this.#fill(run, await this.#read(run));
  }
  async #backUp(run: Run): Promise<Outcome> {
    this.#backups.set(run.volume.name, await this.#read(run));
    await run.release();
    await this.#call(run.volume.node_id, run.signal);
    return { message: 'stored' };
  }
  async #restore(run: Run): Promise<Outcome> {
    await run.hold(HOLD_MS);
    return this.#fill(run, this.#backups.get(run.volume.name) ?? 0);
  }

  /** Stops the tasks, and returns the content of the true copy. */
  async #read(run: Run): Promise<number> {
    const { node_id: nodeId, name } = run.volume;
    await run.hold(HOLD_MS);
    if (run.view.nodes.get(nodeId)?.status.state !== 'ready') throw unreachable(nodeId);
    const content = this.#disks.content(nodeId, name);
    await this.#call(nodeId, run.signal);
    return content;
  }
  async #fill(run: Run, content: number): Promise<Outcome> {
    const { node_id: nodeId } = run.operation;
    await this.#call(nodeId, run.signal);
    this.#disks.stage(run.operation, content);
    const now = rfc3339(run.clock.now());
    return { message: 'filled', change: (volume) => withFilledCopy(volume, { nodeId, leaves: stale(now), now }) };
  }

  async #call(nodeId: string, signal: AbortSignal): Promise<void> {
    const { clock, dice } = this.#around;
    await sleep(clock, dice.pick([5, 50, 1_000]), signal);
    const { members, leader, network } = this.#cluster;
    const host = members.find(({ id }) => id === nodeId);
    if (!host?.daemon || !leader || network.isCut(host.ip, leader.ip)) throw unreachable(nodeId);
  }
}

const unreachable = (addr: string): Error => swarmError('UNREACHABLE', { addr, detail: 'the host does not answer' });
