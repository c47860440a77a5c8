/** Simulates the user at the hosts' consoles, who lets them leave and join again, and restores the managers. */
import { collectPieces, type BufferList } from '../../../lib/pieces.js';
import { MemoryStore } from '../../../manager/store/memory-store.js';
import { makeNode } from '../../../proto/objects.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import type { Surroundings } from '../surroundings.js';
import { ask, askAndWait } from './ask.js';

export class HostAdmin {
  readonly counts = { joins: 0, recoveries: 0 };
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  readonly #onRestore: () => void;
  readonly #joining = new Set<Host>();
  /** Those that stay off for good. */
  readonly #retired = new Set<Host>();
  /** Work for `whileTimeStands`. */
  readonly #due: (() => Promise<void>)[] = [];
  #backup: { index: number; data: BufferList } | undefined;
  #ids = 0;

  constructor(cluster: Cluster, around: Surroundings, onRestore: () => void) {
    this.#cluster = cluster;
    this.#around = around;
    this.#onRestore = onRestore;
  }

  /** Brings back a host that is outside, or lets a worker leave. */
  act(): void {
    const { dice } = this.#around;
    const { hosts, members } = this.#cluster;
    const outside = hosts.filter((host) => !members.includes(host));
    if (outside.length > 0) void this.join(dice.pick(outside));
    else this.leave(dice.pick(hosts));
  }
  /** A manager must be demoted or removed first. */
  leave(host: Host): void {
    const node = this.#cluster.view.nodes.get(host.id);
    if (host.hasLeft || !host.isOn || node?.spec.role === 'manager' || node?.manager_status) return;
    if (host.manager && this.#isCounted(host)) return;
    this.#around.trace(`user: ${host.id} leaves`);
    host.leave();
  }
  /** The real command waits until the others have taken a running manager out of their group. */
  #isCounted(host: Host): boolean {
    return this.#cluster.members.some(
      ({ id, manager }) => id !== host.id && manager?.metricsSource.raft.status().membership.members.includes(host.id),
    );
  }
  /** Lets a host that is outside join as a new node. Stands in for the CA, which creates that node. */
  async join(host: Host): Promise<void> {
    const { leader, members, network } = this.#cluster;
    const store = this.#leadersStore();
    if (members.includes(host) || this.#joining.has(host)) return;
    this.leave(host);
    if (!host.hasLeft || !host.isOn || !leader || !store || network.isCut(host.ip, leader.ip)) return;
    const id = `${host.hostname.replace('h', 'n')}x${++this.#ids}`;
    const object = makeNode({ id, spec: { role: 'worker', availability: 'active' } });
    this.#joining.add(host);
    const answer = await askAndWait(this.#around, `${host.hostname} joins as ${id}`, () =>
      store.update(() => [{ action: 'create', kind: 'node', object }]),
    );
    this.#joining.delete(host);
    if (answer !== 'done') return;
    this.counts.joins++;
    host.join(id, [leader.addr]);
  }

  backUpManagers(): void {
    this.#due.push(async () => {
      const store = this.#leadersStore();
      if (!store) return;
      this.#around.trace('user: back up the managers');
      this.#backup = { index: store.view.index, data: await collectPieces(store.snapshot()) };
    });
  }
  /** Restores the last backup, on a host that it knows. */
  restoreManagers(): void {
    this.#due.push(async () => {
      const { clock, dice, trace } = this.#around;
      if (!this.#backup) return;
      const kept = new MemoryStore({ clock });
      await kept.restore(this.#backup.index, this.#backup.data);
      const known = this.#cluster.hosts.filter(({ id, isOn, hasLeft }) => isOn && !hasLeft && kept.view.nodes.get(id));
      if (known.length === 0) return;
      const survivor = dice.pick(known);
      trace(`user: restore the managers on ${survivor.id}`);
      this.counts.recoveries++;
      await this.#cluster.restore(survivor, kept);
      this.#onRestore();
    });
  }
  /** Does the work that takes turns of the event loop. Virtual time must not pass, or the seed would not replay. */
  async whileTimeStands(): Promise<void> {
    for (const work of this.#due.splice(0)) await work();
  }

  /** Removes the nodes that have no host. Most hosts that are outside join again, and the others are turned off. */
  repair(): void {
    const { hosts, members, leader, view } = this.#cluster;
    const api = leader?.manager?.api;
    if (!api || this.#joining.size > 0) return;
    for (const { id: ref } of view.nodes.values())
      if (!members.some(({ id }) => id === ref))
        ask(this.#around, `remove ${ref}`, (call) => api.removeNode({ ref, force: true }, call));
    for (const host of hosts.filter((each) => !members.includes(each) && !this.#retired.has(each))) {
      if (this.#around.dice.chance(200)) {
        this.#retired.add(host);
        host.powerOff();
      } else void this.join(host);
    }
  }

  #leadersStore(): MemoryStore | undefined {
    const store = this.#cluster.leader?.manager?.metricsSource.store;
    return store instanceof MemoryStore ? store : undefined;
  }
}
