/** A machine: its engine, its kernel and its disk. */
import { FakeEngine } from '../../../agent/testing/fake-engine.js';
import { FakeHost } from '../../../agent/testing/network.js';
import type { Manager } from '../../../manager/manager.js';
import type { LeaderLoop } from '../../../manager/store/types.js';
import type { VolumeLoopOptions } from '../../../manager/volumes/loops.js';
import type { Assignments } from '../../../proto/gen/swarm/v1/Assignments.js';
import { LiveIdentity } from '../../../proto/rpc/identity.js';
import type { NodeRole } from '../../../proto/types.js';
import type { Party } from '../net/connection.js';
import type { Network } from '../net/network.js';
import type { Surroundings } from '../surroundings.js';
import { IMAGES } from '../users/specs.js';
import { agentDatabases, type RaftFolder } from './storage.js';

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
  volumeLoops(host: Machine, options: VolumeLoopOptions): LeaderLoop[];
  onManager(host: Machine, manager: Manager): void;
  onAssignments(host: Machine, assignments: Assignments): void;
}

export class Machine {
  readonly id: string;
  readonly ip: string;
  /** host:port of its manager. */
  readonly addr: string;
  readonly world: HostWorld;
  readonly engine: FakeEngine;
  kernel: FakeHost;
  /** Ids of the tasks whose secrets are in its tmpfs. */
  readonly filesOfTasks = new Set<string>();

  // On its disk:
  readonly identity: LiveIdentity;
  readonly databases = agentDatabases();
  recordedRole: NodeRole;
  managers: readonly string[] = [];
  raftFolder: RaftFolder | undefined;

  #isOn = true;

  constructor(number: number, role: NodeRole, world: HostWorld) {
    this.id = `n${number}`;
    this.ip = `192.0.2.${number}`;
    this.addr = `${this.ip}:${PORT}`;
    this.world = world;
    this.recordedRole = role;
    const pems = { certificatePem: '', keyPem: '', rootPem: '' };
    this.identity = new LiveIdentity({ nodeId: this.id, clusterId: CLUSTER_ID, role, ...pems });
    this.engine = new FakeEngine({ clock: world.around.clock, images: IMAGES });
    this.engine.facts.hostname = this.id;
    Object.assign(this.engine.latency, { create: 20, start: 50, stop: 10 });
    this.kernel = this.#boot();
  }
  get isOn(): boolean {
    return this.#isOn;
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
    this.engine.connect();
  }

  #boot(): FakeHost {
    const kernel = new FakeHost(this.engine);
    for (const device of kernel.devices.values()) device.addresses = [`${this.ip}/24`];
    return kernel;
  }
}
