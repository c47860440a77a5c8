import type { TestContext } from 'node:test';
import { isNotFound } from '../../agent/engine/docker-errors.js';
import { STACK_LABEL } from '../../model/labels.js';
import { must } from '../../lib/assert.js';
import type { NodeRole } from '../../proto/types.js';
import { EngineApi } from '../lab/engine-api.js';
import { Lab } from '../lab/lab.js';
import { show } from '../lab/patience.js';
import { CommandFailure, until, type Result } from '../lab/run.js';
import { ClusterState } from './cluster-state.js';

/** The facts about a container that reveal a restart. */
export interface ContainerFacts {
  id: string;
  startedAt: string;
  running: boolean;
}

let clusters = 0;

/** A cluster in its own lab, with a manager on h1 and optionally on the following hosts. Tests run commands on it. */
export class Cluster extends ClusterState {
  /**
   * Creates a lab and a cluster. `joined` of the hosts become nodes, and the first `managers` of these are managers.
   * The others only run their engine. The lab is removed after the test. `engines`: see LabOptions.
   */
  static async up(
    t: Pick<TestContext, 'after'>,
    hosts: number,
    joined = hosts,
    managers = 1,
    engines: Readonly<Record<string, object>> = {},
    settings: readonly string[] = [],
  ): Promise<Cluster> {
    const lab = await Lab.up({ name: `e2e-${process.pid}-${++clusters}`, hosts, owned: true, engines });
    const cluster = new Cluster(lab);
    const hide = show(() => cluster.describe());
    t.after(hide);
    t.after(() => cluster.#down());
    await cluster.form(joined, managers, settings);
    return cluster;
  }

  /** Follows the cluster of a lab that is up, and has a manager on h1. The lab stays after the test. */
  static async open(t: Pick<TestContext, 'after'>, name: string): Promise<Cluster> {
    const cluster = new Cluster(Lab.open(name));
    t.after(() => cluster.close());
    cluster.follow();
    await cluster.caughtUp();
    return cluster;
  }

  /** Makes the first `joined` hosts a cluster. Starts daemons that do not run. `settings`: flags of `swarm init`. */
  async form(joined: number, managers: number, settings: readonly string[] = []): Promise<void> {
    const { lab } = this;
    const [first, ...others] = lab.hosts.slice(0, joined).map((host) => host.name);
    if (first === undefined) return;
    const idle = [first, ...others].filter((host) => !lab.isRunning(host, 'swarmd'));
    await Promise.all(idle.map((host) => lab.startSwarmd(host)));
    await this.swarm('init', '--advertise-addr', this.address('h1'), ...settings);
    this.follow();
    const tokens = { manager: await this.token('manager'), worker: await this.token() };
    const join = (host: string, i: number) => this.join(host, tokens[i + 1 < managers ? 'manager' : 'worker']);
    await Promise.all(others.map(join));
    await this.until('every node is ready', () => {
      const ready = this.nodes.filter((node) => node.status.state === 'ready');
      return ready.length === joined;
    });
  }

  /** Runs `swarm ARGS` on the manager, which must succeed. Returns its standard output. */
  swarm(...args: string[]): Promise<string> {
    return this.on('h1', ...args);
  }
  /** Runs `swarm ARGS` on the manager. The command may fail. */
  trySwarm(...args: string[]): Promise<Result> {
    return this.tryOn('h1', ...args);
  }
  /** Runs `swarm ARGS` on a host, which must succeed. Not every command needs a manager. */
  async on(host: string, ...args: string[]): Promise<string> {
    const output = await this.lab.swarm(host, args);
    await this.caughtUp();
    return output;
  }
  async tryOn(host: string, ...args: string[]): Promise<Result> {
    const result = await this.lab.exec(host, ['swarm', ...args]);
    // a manager that refuses a command may also refuse the query for its state
    await (result.code === 0 ? this.caughtUp() : this.caughtUp(1));
    return result;
  }

  async token(role: NodeRole = 'worker'): Promise<string> {
    return (await this.swarm('join-token', '-q', role)).trim();
  }
  /** Returns the status of each manager from `swarm node ls` on `host`: Leader, Reachable or Unreachable. */
  async managers(host: string): Promise<Record<string, string>> {
    const rows = (await this.on(host, 'node', 'ls', '--format', '{{.Hostname}} {{.ManagerStatus}}')).trim().split('\n');
    const pairs = rows.map((row) => row.split(' '));
    return Object.fromEntries(pairs.filter(([, status]) => status)) as Record<string, string>;
  }
  /** As `managers`, but empty if the command gives up waiting for a leader, as it may on a busy machine. */
  #managersIfLed(host: string): Promise<Record<string, string>> {
    return this.managers(host).catch((error: unknown) => {
      if (error instanceof CommandFailure && error.result.stderr.includes('no leader after')) return {};
      throw error;
    });
  }
  /** Returns the leader that `host` reports. Waits during an election. */
  async leader(host: string): Promise<string> {
    let found: string | undefined;
    await until(`${host} knows a leader`, async () => {
      const managers = Object.entries(await this.#managersIfLed(host));
      found = managers.find(([, status]) => status === 'Leader')?.[0];
      return found !== undefined;
    });
    return must(found, 'a leader');
  }
  /**
   * Waits until all managers report that exactly these hosts are managers, that all of them are reachable and that one
   * leads. Any of them may lead, and may lose the lead. Returns the leader.
   */
  async agreed(hosts: readonly string[]): Promise<string> {
    let leader = '';
    await until(`${hosts.join()} agree that they are the managers`, async () => {
      const views = await Promise.all(hosts.map((host) => this.#managersIfLed(host)));
      leader = hosts.find((host) => views[0]?.[host] === 'Leader') ?? '';
      const wanted = hosts.map((host) => `${host} ${host === leader ? 'Leader' : 'Reachable'}`);
      return views.every((view) => {
        const said = Object.entries(view).map(([host, status]) => `${host} ${status}`);
        return leader !== '' && said.sort().join() === wanted.sort().join();
      });
    });
    return leader;
  }
  tryJoin(host: string, token: string): Promise<Result> {
    return this.lab.exec(host, ['swarm', 'join', '--token', token, `${this.address('h1')}:2377`]);
  }
  async join(host: string, token: string): Promise<void> {
    await this.lab.swarm(host, ['join', '--token', token, `${this.address('h1')}:2377`]);
  }
  /**
   * For scenarios that kill a daemon or an engine and start it again. That takes long on a busy machine. Without this,
   * the node would correctly lose its tasks in the meantime.
   */
  async waitLongForNodes(): Promise<void> {
    await this.swarm('update', '--dispatcher-heartbeat', '30s');
  }
  address(host: string): string {
    return must(
      this.lab.hosts.find((each) => each.name === host),
      host,
    ).address;
  }

  /** Removes all stacks and services, and waits until their containers are gone. Ends the calls of `onEvent`. */
  async clear(): Promise<void> {
    this.dropListeners();
    await this.caughtUp();
    const stacks = new Set(this.services.flatMap(({ spec }) => spec.labels[STACK_LABEL] ?? []));
    if (stacks.size > 0) await this.swarm('stack', 'rm', '--purge', ...stacks);
    if (this.services.length > 0) await this.swarm('service', 'rm', ...this.services.map(({ id }) => id));
    for (const { name } of this.lab.hosts)
      await until(`${name} has no containers`, async () => (await this.containers(name)).length === 0);
  }

  engine(host: string): EngineApi {
    return new EngineApi(this.lab.engineSocket(host));
  }

  /**
   * Returns the containers of a service, or of all services, on a host. Includes stopped ones, and sorts them by id.
   */
  async containers(host: string, service?: string): Promise<ContainerFacts[]> {
    const label = service === undefined ? 'com.docker.swarm.service.name' : `com.docker.swarm.service.name=${service}`;
    const engine = this.engine(host);
    const found = await engine.listContainers({ all: true, filters: { label: [label] } });
    const facts = found.map(async ({ Id }) => {
      try {
        const { State: state } = await engine.getContainer(Id).inspect();
        return [{ id: Id, startedAt: state.StartedAt, running: state.Running }];
      } catch (error) {
        if (isNotFound(error)) return []; // removed after it was listed
        throw error;
      }
    });
    return (await Promise.all(facts)).flat().sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  async #down(): Promise<void> {
    this.close();
    await this.lab.down();
  }
}
