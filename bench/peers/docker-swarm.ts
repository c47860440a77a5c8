/** The swarm mode of the lab's engines. */
import { LOCAL_IMAGE } from '../../e2e/lab/image.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { EngineClient } from '../../engine/client.js';
import { must } from '../../lib/assert.js';
import { lastStart } from './engines.js';
import { MANAGERS, type Hosts, type Peer, type PeerCluster } from './peer.js';
import { poll } from './poll.js';

/** A follower passes reads on to the leader, and would wait for one that is cut off. */
const READ_MS = 1_000;

interface Settings {
  managers?: number;
  /** Flags of `swarm init` and of `service create`. */
  init?: readonly string[];
  create?: readonly string[];
}

interface Node {
  Description: { Hostname: string };
  Status: { State: string };
  ManagerStatus?: { Leader?: boolean; Reachability: string };
}

export const DOCKER_SWARM: Peer = {
  name: 'Docker Swarm',
  heartbeatMs: 5_500,
  form: (lab, hosts) => DockerSwarm.form(lab, hosts),
};

/** Docker varies the period by half a second either way, and declares a node down after three periods. */
export const TUNED_DOCKER_SWARM: Peer = {
  name: 'Docker Swarm (heartbeat 1 s, no restart delay)',
  heartbeatMs: 1_500,
  form: (lab, hosts) =>
    DockerSwarm.form(lab, hosts, { init: ['--dispatcher-heartbeat', '1s'], create: ['--restart-delay', '0s'] }),
};

export const dockerVersion = async (lab: Lab, host: string): Promise<string> =>
  `Docker ${(await lab.must(host, ['docker', 'version', '--format', '{{.Server.Version}}'])).trim()}`;

export class DockerSwarm implements PeerCluster {
  readonly daemon = 'engine';
  readonly #lab: Lab;
  readonly #hosts: Hosts;
  readonly #create: readonly string[];
  readonly #clients: Map<string, EngineClient>;

  private constructor(lab: Lab, hosts: Hosts, { managers = MANAGERS, create = [] }: Settings) {
    this.#lab = lab;
    this.#hosts = hosts;
    this.#create = create;
    const clientOf = (host: string) => new EngineClient(`unix://${lab.engineSocket(host)}`);
    this.#clients = new Map(hosts.slice(0, managers).map((host) => [host, clientOf(host)]));
  }

  static async form(lab: Lab, hosts: Hosts, settings: Settings = {}): Promise<DockerSwarm> {
    const cluster = new DockerSwarm(lab, hosts, settings);
    const [first, ...others] = hosts;
    const swarm = (host: string, ...args: string[]) => lab.must(host, ['docker', 'swarm', ...args]);
    await swarm(first, 'init', '--advertise-addr', lab.address(first), ...(settings.init ?? []));
    for (const host of others) {
      const token = await swarm(first, 'join-token', '-q', cluster.#clients.has(host) ? 'manager' : 'worker');
      await swarm(host, 'join', '--token', token.trim(), `${lab.address(first)}:2377`);
    }
    await cluster.settled();
    return cluster;
  }

  version(): Promise<string> {
    return dockerVersion(this.#lab, this.#hosts[0]);
  }

  async runService(replicas: number): Promise<void> {
    const flags = ['--detach', '--no-resolve-image', '--name', 'app', '--replicas', `${replicas}`, ...this.#create];
    const task = ['--stop-grace-period', '1s', LOCAL_IMAGE, 'sleep', '1000000'];
    await this.#lab.must(this.#hosts[0], ['docker', 'service', 'create', ...flags, ...task]);
    await lastStart(this.#lab, this.#hosts, replicas);
  }

  settled(): Promise<string> {
    return poll('all nodes of Docker Swarm are ready', async () => {
      const [nodes = []] = await Promise.all([...this.#clients.keys()].map((via) => this.#nodes(via)));
      const ready = nodes.filter(({ Status }) => Status.State === 'ready');
      const voters = nodes.filter(({ ManagerStatus }) => ManagerStatus?.Reachability === 'reachable');
      if (ready.length < this.#hosts.length || voters.length < this.#clients.size) return false;
      return voters.find(({ ManagerStatus }) => ManagerStatus?.Leader)?.Description.Hostname;
    });
  }

  async isDown(via: string, host: string): Promise<boolean> {
    const nodes = await this.#nodes(via);
    return nodes.some(({ Description, Status }) => Description.Hostname === host && Status.State === 'down');
  }

  async write(via: string, service: string, number: number): Promise<void> {
    const client = this.#client(via);
    const body = {
      Name: service,
      Labels: { number: `${number}` },
      TaskTemplate: { ContainerSpec: { Image: LOCAL_IMAGE } },
      Mode: { Replicated: { Replicas: 0 } },
    };
    const stored = await client.find<{ Version: { Index: number } }>(`/services/${service}`);
    if (stored) await client.post(`/services/${service}/update`, { query: { version: stored.Version.Index }, body });
    else await client.post('/services/create', { body });
  }

  startDaemon(host: string): Promise<void> {
    return this.#lab.startEngine(host);
  }

  async #nodes(via: string): Promise<Node[]> {
    return must(await this.#client(via).find<Node[]>('/nodes', { signal: AbortSignal.timeout(READ_MS) }), 'the nodes');
  }
  #client(via: string): EngineClient {
    return must(this.#clients.get(via), `the manager ${via}`);
  }
}
