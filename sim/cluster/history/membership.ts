/** Stands in for the commands that the local daemon executes: `init`, `join`, `leave`, `backup` and `restore`. */
import { sleep, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { collectPieces, type BufferList } from '../../../lib/pieces.js';
import { openBackup } from '../../../manager/cluster/recovery/backup.js';
import { MemoryStore } from '../../../manager/store/memory-store.js';
import { decodeBackup } from '../../../proto/backup-file.js';
import { makeNode } from '../../../proto/objects.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import type { Surroundings } from '../surroundings.js';
import { askAndWait } from '../users/ask.js';

/** For a daemon to start, and to become a node. */
const START_TIME: Millis = 1_500;

const LEAVE_TIMEOUT: Millis = 60_000;

const refuse = (why: string): Error => swarmError('USAGE', { why });

export class Membership {
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  readonly #backups = new Map<string, { index: number; data: BufferList }>();
  readonly #due: (() => Promise<void>)[] = [];
  #ids = 0;

  constructor(cluster: Cluster, around: Surroundings) {
    this.#cluster = cluster;
    this.#around = around;
  }

  /** The caller gives the host's new engine its images. */
  async leave(host: Host, isForced: boolean): Promise<void> {
    if (host.hasLeft) throw refuse('this node is not part of a swarm');
    if (host.recordedRole === 'manager' && !isForced) throw refuse('a manager leaves only with --force');
    const { daemon } = host;
    try {
      // A daemon that a fault kills meanwhile never answers.
      await Promise.race([daemon?.leave(), sleep(this.#around.clock, LEAVE_TIMEOUT)]);
    } catch (error) {
      // The node stays, with a new agent.
      if (host.daemon === daemon) host.stop();
      if (daemon) host.start();
      throw error;
    }
    host.leave();
  }

  async init(host: Host): Promise<void> {
    this.#checkOutside(host);
    host.enter(this.#createId(host), 'manager', []);
    this.#cluster.found([host]);
    await sleep(this.#around.clock, START_TIME);
  }

  /** The CA would create the node. */
  async join(host: Host): Promise<void> {
    this.#checkOutside(host);
    const { leader, network } = this.#cluster;
    if (!leader || network.isCut(host.ip, leader.ip)) throw refuse('no manager answers');
    const [id, store] = [this.#createId(host), this.#getStore(leader)];
    const object = makeNode({ id, spec: { role: 'worker', availability: 'active' } });
    const create = () => store.update(() => [{ action: 'create', kind: 'node', object }]);
    if ((await askAndWait(this.#around, `${host.hostname} joins as ${id}`, create)) !== 'done')
      throw refuse('no manager answers');
    host.join(id, [leader.addr]);
    await sleep(this.#around.clock, START_TIME);
  }

  backUp(host: Host, file: string): Promise<void> {
    const store = this.#getStore(host);
    return this.#defer(async () => {
      this.#backups.set(file, { index: store.view.index, data: await collectPieces(store.snapshot()) });
    });
  }

  /** The host has no containers, so it becomes a new node. */
  async restore(host: Host, file: string): Promise<void> {
    this.#checkOutside(host);
    const backup = this.#backups.get(file);
    if (!backup) throw refuse(`there is no file ${file}`);
    await this.#defer(async () => {
      const kept = new MemoryStore({ clock: this.#around.clock });
      await kept.restore(backup.index, backup.data);
      host.enter(this.#createId(host), 'manager', []);
      await this.#cluster.restore(host, kept);
    });
    await sleep(this.#around.clock, START_TIME);
  }

  /** `swarm manager restore` on a worker, up to the restore of data. Returns the id of the lost manager. */
  async replaceManager(host: Host, copy: Buffer | undefined, key: string): Promise<string> {
    if (!copy) throw refuse('this host has no backup of the managers');
    const { header } = decodeBackup(copy, 'the copy');
    await this.#defer(async () => {
      const { store } = await openBackup(copy, { path: 'the copy', key, clock: this.#around.clock });
      await this.#cluster.replaceManager(host, store, header.node);
    });
    await sleep(this.#around.clock, START_TIME);
    return header.node;
  }

  /** Does the work that takes turns of the event loop. Virtual time must not pass, or the seed would not replay. */
  async runDeferred(): Promise<void> {
    for (const work of this.#due.splice(0)) await work();
  }

  #defer(work: () => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => this.#due.push(() => work().then(resolve, reject)));
  }
  #checkOutside({ hasLeft }: Host): void {
    if (!hasLeft) throw refuse('this node is already part of a swarm');
  }
  #createId({ hostname }: Host): string {
    return `${hostname.replace('h', 'n')}x${++this.#ids}`;
  }
  #getStore({ manager }: Host): MemoryStore {
    const store = manager?.raftStatus.quorum && manager.metricsSource.store;
    if (!(store instanceof MemoryStore)) throw refuse('no manager with a quorum runs here');
    return store;
  }
}
