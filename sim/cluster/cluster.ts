/** The hosts of a simulated cluster, and what an observer who sees all of them knows. */
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { planNewCluster } from '../../manager/routes/allocator/ingress.js';
import type { Manager } from '../../manager/manager.js';
import { getEffectiveRole } from '../../manager/rules/objects/role.js';
import { bootstrapFromBackupInStorage } from '../../manager/cluster/recovery/offline.js';
import type { MemoryStore } from '../../manager/store/memory-store.js';
import type { Commit, StoreView } from '../../manager/store/types.js';
import { makeCluster, makeNode } from '../../proto/objects.js';
import type { NodeRole } from '../../proto/types.js';
import { Host } from './host/host.js';
import { CLUSTER_ID, type HostWorld, type Machine } from './host/machine.js';
import { RaftFolder } from './host/storage.js';
import { Network } from './net/network.js';
import type { Surroundings } from './surroundings.js';

export interface Observer extends Pick<HostWorld, 'nodeCalls' | 'getInternet' | 'onStart' | 'onAssignments'> {
  /** Called for each commit, when the first manager applies it. */
  onCommit(commit: Commit, view: StoreView): void;
}

export class Cluster {
  readonly network: Network;
  /** All that there ever were. */
  readonly hosts: readonly Host[];
  readonly #around: Surroundings;
  #latest: { view: StoreView; index: number } | undefined;
  #restores = 0;
  /** Rises when the managers begin another log. */
  #generation = 0;

  /** Without a `size`, the seed chooses one. */
  constructor(around: Surroundings, observer: Observer, size?: { managers: number; hosts: number }) {
    const { dice, trace } = around;
    this.#around = around;
    this.network = new Network(around);
    const world: HostWorld = {
      ...observer,
      around,
      network: this.network,
      listeners: new Map(),
      certify: (host) => this.#certify(host),
      onManager: ({ id }, { metricsSource: { store, raft } }) => {
        this.#latest ??= { view: store.view, index: store.view.index };
        raft.onLeadership((leads) => leads && trace(`${id} leads`));
        const generation = this.#generation;
        store.watch((commit) => {
          if (generation !== this.#generation || commit.index < (this.#latest?.index ?? 0)) return;
          const isNew = commit.index !== this.#latest?.index;
          this.#latest = { view: store.view, index: commit.index };
          if (isNew) observer.onCommit(commit, store.view);
        });
      },
    };
    const managers = size?.managers ?? dice.pick([1, 3, 3]);
    const length = size?.hosts ?? dice.between(managers, managers === 1 ? 4 : 5);
    this.hosts = Array.from({ length }, (_, i) => new Host(i + 1, i < managers ? 'manager' : 'worker', world));
    this.network.dropsProbes = (target) => this.hosts.some(({ ip, dropsProbes }) => ip === target && dropsProbes);
  }

  /** The latest committed state. */
  get view(): StoreView {
    return must(this.#latest, 'a founded cluster').view;
  }
  /** The hosts that have not left, and have not been removed. */
  get members(): Host[] {
    return this.hosts.filter(({ id, hasLeft }) => !hasLeft && this.view.nodes.get(id));
  }
  /** The managers that run. A user gets no answer from a stalled one. */
  get managers(): Manager[] {
    return this.hosts.flatMap(({ manager, isStalled }) => (manager && !isStalled ? manager : []));
  }
  get leader(): Host | undefined {
    return this.hosts.find(({ manager, isStalled }) => !isStalled && manager?.raftStatus.leader);
  }
  /** How often the managers were restored from a backup. */
  get restores(): number {
    return this.#restores;
  }

  /** Whether the host has a session with a manager that has a majority, and the leader can reach its engine. */
  isConnected({ id, ip, daemon, engine }: Host): boolean {
    const serving = this.hosts.find(({ addr }) => addr === daemon?.inbox.session?.addr);
    const reaches = (other: Host | undefined): boolean =>
      other?.manager?.raftStatus.quorum === true && !other.isStalled && !this.network.isCut(ip, other.ip);
    const answers = engine.isUp && !engine.isHanging && !daemon?.isStalled;
    return answers && this.view.nodes.get(id) !== undefined && reaches(serving) && reaches(this.leader);
  }

  /**
   * Starts the hosts. The first founds a cluster, with the others as nodes that have just got a certificate. The
   * managers of an earlier cluster must be gone.
   */
  found(hosts = this.hosts): void {
    const { dice } = this.#around;
    const founder = must(hosts[0], 'a founder');
    this.#generation++;
    this.#latest = undefined;
    const spec = {
      task_history_retention_limit: dice.pick([0, 1, 5]),
      on_loss: 'wait',
      network_encryption: 'off', // the simulated kernels have no WireGuard
      raft: { snapshot_interval: 50 },
    } as const;
    const cluster = makeCluster({ id: CLUSTER_ID, feature_level: FEATURE_LEVEL, spec });
    const nodes = hosts.map(({ id, addr, recordedRole: role }) => {
      const manager_status = id === founder.id ? ({ leader: true, reachability: 'reachable', addr } as const) : null;
      const object = makeNode({ id, spec: { role, availability: 'active' }, manager_status });
      return { action: 'create', kind: 'node', object } as const;
    });
    const seed = [...planNewCluster(cluster, dice, { ipv6: false }), ...nodes];
    for (const host of hosts) {
      host.managers = [founder.addr];
      host.start(host === founder ? seed : undefined);
    }
  }

  /**
   * Ends all managers for good, and lets `survivor` continue alone from the backup `kept`. The others return as workers,
   * and all hosts are given its address. No time may pass meanwhile.
   */
  async restore(survivor: Host, kept: MemoryStore): Promise<void> {
    const hasManaged = ({ raftFolder, recordedRole, identity }: Host): boolean =>
      raftFolder !== undefined || recordedRole === 'manager' || identity.current.role === 'manager';
    const stopped = this.hosts.filter((host) => host === survivor || hasManaged(host));
    for (const host of stopped) {
      host.kill();
      host.become(host.id, host === survivor ? 'manager' : 'worker');
    }
    await this.#bootstrap(survivor, kept);
    for (const host of this.hosts) host.managers = [survivor.addr];
    for (const host of stopped) host.start();
  }

  /** Like `restore`, for a worker that continues from its copy. The lost manager learns nothing of it. */
  async replaceManager(survivor: Host, copy: MemoryStore, lostManagerId: string): Promise<void> {
    survivor.kill();
    survivor.become(survivor.id, 'manager');
    await this.#bootstrap(survivor, copy, lostManagerId);
    for (const host of this.hosts) if (host.id !== lostManagerId) host.managers = [survivor.addr];
    survivor.start();
  }

  async #bootstrap(survivor: Host, kept: MemoryStore, lostManagerId = ''): Promise<void> {
    const { clock, dice: random } = this.#around;
    const { id: nodeId, addr } = survivor;
    this.#restores++;
    this.#generation++;
    const folder = new RaftFolder();
    await bootstrapFromBackupInStorage(
      { storage: folder.log, clock, random },
      { nodeId, addr, certificatePem: '', lostManagerId },
      kept,
    );
    survivor.raftFolder = folder;
    this.#latest = { view: kept.view, index: kept.view.index };
  }

  #certify({ id, ip }: Machine): NodeRole {
    const signs = (host: Host): boolean =>
      host.manager?.raftStatus.quorum === true && !host.isStalled && !this.network.isCut(ip, host.ip);
    if (!this.hosts.some(signs)) throw swarmError('UNREACHABLE', { addr: 'any manager', detail: 'none can sign' });
    const node = this.view.nodes.get(id);
    if (!node) throw swarmError('NODE_REMOVED', { id });
    return getEffectiveRole(node);
  }
}
