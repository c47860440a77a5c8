/**
 * Nomad with the docker driver. Each host has one agent, so a server is also a client. By default, Nomad has no TLS,
 * no overlay network and no load balancer, while a swarm has all three.
 */
import { dirname, join } from 'node:path';
import { LOCAL_IMAGE } from '../../e2e/lab/image.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { EngineClient } from '../../engine/client.js';
import { must } from '../../lib/assert.js';
import { lastStart } from './engines.js';
import { jobOf, NOMAD_IMAGE, sleepers } from './nomad-job.js';
import { isInstalled, MANAGERS, type Hosts, type Peer, type PeerCluster } from './peer.js';
import { poll } from './poll.js';

const CONFIG = '/run/lab/nomad.hcl';
const SOCKET = 'nomad.sock';
const RELAY = [process.execPath, join(import.meta.dirname, 'relay-main.js'), `/run/${SOCKET}`, '4646'];

/** Further lines for these blocks of the configuration. */
type Tuning = Record<'server' | 'rpc', readonly string[]>;

interface Node {
  Name: string;
  Status: string;
  Drivers: { docker?: { Healthy: boolean } };
}

interface Server {
  /** HOST.REGION */
  Node: string;
  Leader: boolean;
  Voter: boolean;
}

export const hasNomad = (): Promise<boolean> =>
  isInstalled('Nomad', ['nomad'], 'run "micromamba create -p DIR -c conda-forge nomad", and add DIR/bin to PATH');

export const NOMAD: Peer = { name: 'Nomad', heartbeatMs: 20_000, form: (lab, hosts) => Nomad.form(lab, hosts) };

/**
 * A node is down after one to two TTLs and the grace. That makes 2 to 3 s of silence, close to swarm-ts. Without short
 * keepalives, the heartbeats of live nodes wait for a leader that is cut off, and the new leader declares them down.
 */
const TUNING: Tuning = {
  server: ['min_heartbeat_ttl = "1s"', 'heartbeat_grace = "1s"', 'failover_heartbeat_ttl = "5s"'],
  rpc: ['keep_alive_interval = "1s"', 'connection_write_timeout = "1s"'],
};

export const TUNED_NOMAD: Peer = {
  name: 'Nomad (heartbeat TTL 1 s, grace 1 s, failover TTL 5 s)',
  heartbeatMs: 2_000,
  form: (lab, hosts) => Nomad.form(lab, hosts, TUNING),
};

/**
 * The agent talks only to its cluster: it looks for no update, cloud metadata, Consul or Vault. It also keeps unused
 * images, which it could not pull again.
 */
const configOf = (address: string, servers: readonly string[], tuning: Tuning): string => `
data_dir = "/var/lib/nomad"
disable_update_check = true
advertise {
  http = "${address}"
  rpc = "${address}"
  serf = "${address}"
}
server {
  enabled = ${servers.includes(address)}
  bootstrap_expect = ${servers.length}
  server_join {
    retry_join = ${JSON.stringify(servers.filter((other) => other !== address))}
    retry_interval = "1s"
  }
  ${tuning.server.join('\n')}
}
rpc {
  ${tuning.rpc.join('\n')}
}
client {
  enabled = true
  servers = ${JSON.stringify(servers)}
  network_interface = "eth0"
  options = {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault"
  }
}
consul {
  auto_advertise = false
  server_auto_join = false
  client_auto_join = false
}
plugin "docker" {
  config {
    gc {
      image = false
    }
  }
}
`;

export class Nomad implements PeerCluster {
  readonly daemon = 'nomad';
  readonly #lab: Lab;
  readonly #hosts: Hosts;
  /** The engine's client speaks plain JSON over HTTP, which also suits Nomad. */
  readonly #clients: Map<string, EngineClient>;

  private constructor(lab: Lab, hosts: Hosts) {
    this.#lab = lab;
    this.#hosts = hosts;
    const clientOf = (host: string) => new EngineClient(`unix://${dirname(lab.engineSocket(host))}/${SOCKET}`);
    this.#clients = new Map(hosts.slice(0, MANAGERS).map((host) => [host, clientOf(host)]));
  }

  static async form(lab: Lab, hosts: Hosts, tuning: Tuning = { server: [], rpc: [] }): Promise<Nomad> {
    const cluster = new Nomad(lab, hosts);
    const servers = hosts.slice(0, MANAGERS);
    const addresses = servers.map((host) => lab.address(host));
    const start = async (host: string): Promise<void> => {
      await lab.must(host, ['docker', 'tag', LOCAL_IMAGE, NOMAD_IMAGE]);
      await lab.must(host, ['tee', CONFIG], { input: configOf(lab.address(host), addresses, tuning) });
      await cluster.startDaemon(host);
    };
    await Promise.all(servers.flatMap((host) => [start(host), lab.startProgram(host, 'relay', RELAY)]));
    // A client that finds no leader waits long before it tries again.
    await poll('Nomad has a leader', () => cluster.#leader());
    await Promise.all(hosts.slice(MANAGERS).map(start));
    await cluster.settled();
    return cluster;
  }

  async version(): Promise<string> {
    return (await this.#lab.must(this.#hosts[0], ['nomad', 'version'])).replace(/\n.*/s, '');
  }

  async runService(replicas: number, port?: number): Promise<void> {
    // The deployment ends at once, so that a fault meets a cluster at rest.
    const update = { canaries: 0, minHealthySeconds: 0 };
    await this.deploy(jobOf('app', [{ ...sleepers(replicas), port, update }]));
    await lastStart(this.#lab, this.#hosts, replicas);
  }

  /** The command waits for the end of the deployment. */
  async deploy(job: object): Promise<void> {
    await this.#lab.must(this.#hosts[0], ['nomad', 'job', 'run', '-json', '-'], { input: JSON.stringify(job) });
  }
  async remove(job: string): Promise<void> {
    await this.#client().delete(`/v1/job/${job}`);
  }

  /** Returns when the job's last allocation was declared healthy, as a value of Date.now(). */
  async lastHealthy(job: string): Promise<number> {
    type Allocation = { DeploymentStatus?: { Healthy: boolean | null; Timestamp: string } | null };
    const all = await this.#client().get<Allocation[]>(`/v1/job/${job}/allocations`);
    return Math.max(
      ...all.flatMap(({ DeploymentStatus: status }) => (status?.Healthy ? Date.parse(status.Timestamp) : [])),
    );
  }

  settled(): Promise<string> {
    const isReady = ({ Status, Drivers }: Node) => Status === 'ready' && Drivers.docker?.Healthy;
    return poll('all nodes of Nomad are ready', async () => {
      const views = await Promise.all([...this.#clients.keys()].map((via) => this.#nodes(via)));
      return views.every((nodes) => nodes.filter(isReady).length === this.#hosts.length) && this.#leader();
    });
  }

  async isDown(via: string, host: string): Promise<boolean> {
    return (await this.#nodes(via)).some(({ Name, Status }) => Name === host && Status === 'down');
  }

  async write(via: string, service: string, number: number): Promise<void> {
    await this.#client(via).post('/v1/jobs', { body: jobOf(service, [sleepers(0)], { number: `${number}` }) });
  }

  startDaemon(host: string): Promise<void> {
    return this.#lab.startProgram(host, this.daemon, ['nomad', 'agent', '-config', CONFIG]);
  }

  /** Returns undefined unless all servers vote. Asks each server, since one that has just started knows no leader. */
  async #leader(): Promise<string | undefined> {
    const ask = (client: EngineClient) => client.get<{ Servers: Server[] }>('/v1/operator/raft/configuration');
    const [view] = await Promise.all([...this.#clients.values()].map(ask));
    const voters = view?.Servers.filter(({ Voter }) => Voter) ?? [];
    return voters.length === MANAGERS ? voters.find(({ Leader }) => Leader)?.Node.split('.')[0] : undefined;
  }
  /** Reads the server's own state, since a request to a leader that is cut off would hang. */
  #nodes(via: string): Promise<Node[]> {
    return this.#client(via).get('/v1/nodes', { stale: true });
  }
  #client(via = this.#hosts[0]): EngineClient {
    return must(this.#clients.get(via), `the server ${via}`);
  }
}
