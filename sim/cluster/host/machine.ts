/** A machine: its engine, its kernel and its disk. */
import { FakeHost } from '../../../agent/testing/network.js';
import { FakeProbes } from '../../../agent/testing/probes.js';
import type { Manager } from '../../../manager/manager.js';
import type { ManagerOptions } from '../../../manager/options.js';
import type { CallNode } from '../../../manager/access/tunnels/node-calls.js';
import type { Assignments } from '../../../proto/gen/swarm/v1/Assignments.js';
import { LiveIdentity } from '../../../proto/rpc/identity.js';
import type { NodeRole } from '../../../proto/types.js';
import type { Party } from '../net/connection.js';
import type { Network } from '../net/network.js';
import type { Surroundings } from '../surroundings.js';
import { Disk } from './disk.js';
import { DiskEngine } from './engine.js';
import type { Process } from './process.js';
import { agentDatabases, createJournalStorage, type RaftFolder } from './storage.js';

export const PORT = 2377;
export const CLUSTER_ID = 'cluster';
/** The kernel's lists of the addresses to which it sends new connections. */
const BACKENDS = ['backends', 'port_backends'];

/** What a host gets from the world, and what it tells it. */
export interface HostWorld {
  around: Surroundings;
  network: Network;
  listeners: Party['listeners'];
  /** Stands in for the CA: returns the role of the host's next certificate. Throws if no manager could sign one. */
  certify(host: Machine): NodeRole;
  nodeCalls(host: Machine, caller: Process): CallNode;
  /** Only a world with visitors has this. Its nodes also count requests, and keep anonymous volumes. */
  getInternet?(host: Machine, caller: Process): Pick<ManagerOptions, 'registry' | 'followRunner'>;
  /** Called when a container has started, with the names of its volumes. */
  onStart(host: Machine, volumes: readonly string[]): void;
  onManager(host: Machine, manager: Manager): void;
  onAssignments(host: Machine, assignments: Assignments): void;
}

export class Machine {
  /** Of the node that it is, or last was. */
  id: string;
  readonly hostname: string;
  readonly ip: string;
  /** host:port of its manager. */
  readonly addr: string;
  readonly world: HostWorld;
  engine: DiskEngine;
  kernel: FakeHost;
  /** "": its node reports none, and so cannot be rebooted by the managers. */
  bootId = '';
  /** Its firewall drops connections to the cluster port while it is a worker. */
  hasFirewall = false;
  readonly checks = new FakeProbes();
  /** Ids of the tasks whose secrets are in its tmpfs. */
  readonly filesOfTasks = new Set<string>();

  // On its disk:
  readonly disk = new Disk();
  /** It is beside the volumes, so it outlives the node. */
  readonly journal = createJournalStorage();
  identity: LiveIdentity;
  databases = agentDatabases();
  recordedRole: NodeRole;
  managers: readonly string[] = [];
  raftFolder: RaftFolder | undefined;

  #isOn = true;

  constructor(number: number, role: NodeRole, world: HostWorld) {
    this.id = `n${number}`;
    this.hostname = `h${number}`;
    this.ip = `192.0.2.${number}`;
    this.addr = `${this.ip}:${PORT}`;
    this.world = world;
    this.recordedRole = role;
    this.identity = identityOf(this.id, role);
    this.engine = this.#newEngine();
    this.kernel = this.#boot();
  }
  get isOn(): boolean {
    return this.#isOn;
  }
  get dropsProbes(): boolean {
    return this.hasFirewall && this.recordedRole === 'worker';
  }
  /** The addresses of containers to which this host sends new connections. */
  backends(): string[] {
    return BACKENDS.flatMap((name) => [...(this.kernel.table.sets.get(name)?.values() ?? [])]);
  }

  /** The caller cuts its cables first. */
  powerOff(): void {
    this.#isOn = false;
    this.engine.restarted();
    this.engine.disconnect();
    this.filesOfTasks.clear();
    this.kernel = this.#boot();
  }
  powerOn(): void {
    this.#isOn = true;
    this.bootId &&= `boot-${this.world.around.clock.now()}`;
    this.engine.connect();
  }

  /** Drops its raft log, and gives it a certificate as this node. No daemon may run. */
  become(id: string, role: NodeRole): void {
    this.id = id;
    this.identity = identityOf(id, role);
    this.recordedRole = role;
    this.raftFolder = undefined;
  }
  /** Removes the containers, networks and records of its node. The volumes stay. */
  protected clear(): void {
    for (const { id } of this.engine.containers) this.engine.destroy(id);
    this.engine.disconnect();
    this.engine = this.#newEngine();
    this.kernel = this.#boot();
    this.databases = agentDatabases();
    this.filesOfTasks.clear();
    this.raftFolder = undefined;
  }

  #newEngine(): DiskEngine {
    const onStart = (volumes: readonly string[]): void => this.world.onStart(this, volumes);
    const engine = new DiskEngine({ clock: this.world.around.clock, disk: this.disk, onStart });
    engine.facts.hostname = this.hostname;
    Object.assign(engine.latency, { create: 20, start: 50, stop: 10 });
    return engine;
  }
  #boot(): FakeHost {
    const kernel = new FakeHost(this.engine);
    for (const device of kernel.devices.values()) device.addresses = [`${this.ip}/24`];
    return kernel;
  }
}

const identityOf = (nodeId: string, role: NodeRole): LiveIdentity =>
  new LiveIdentity({ nodeId, clusterId: CLUSTER_ID, role, certificatePem: '', keyPem: '', rootPem: '' });
