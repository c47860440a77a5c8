import type { ClientReadableStream } from '@grpc/grpc-js';
import type { TestContext } from 'node:test';
import { isNotFound } from '../../agent/engine/docker-errors.js';
import { emptyObserved, observe, type Observed } from '../../model/convergence/observed.js';
import { STACK_LABEL } from '../../model/labels.js';
import { must } from '../../lib/assert.js';
import { messageOf } from '../../lib/errors.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import type { WatchEvent } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { makeVolume } from '../../proto/objects.js';
import { Control } from '../../proto/load.js';
import { connect, unary } from '../../proto/rpc/client.js';
import type { Node, NodeRole, Service, Task, Volume } from '../../proto/types.js';
import { EngineApi } from '../lab/engine-api.js';
import { Lab } from '../lab/lab.js';
import { hear, patiently, show, Wait } from '../lab/patience.js';
import { CommandFailure, pause, until, type Result } from '../lab/run.js';

const RECONNECT_MS = 100;
/** How often to ask managers for their state. Each host is asked several times. */
const TRIES = 30;

/** The facts about a container that reveal a restart. */
export interface ContainerFacts {
  id: string;
  startedAt: string;
  running: boolean;
}

let clusters = 0;

/** Returns the log index up to which a client that has received this event has seen everything. */
function indexOf({ action, synced, service, task, node }: WatchEvent): number {
  if (synced) return synced.index;
  const version = (service ?? task ?? node)?.version;
  // The event of a removed object has the version of its last change, and the initial objects come in any order. An
  // update may be followed by more events of the same log entry.
  return action === 'update' ? (version?.index ?? 0) - 1 : 0;
}

function versionsOf({ services, tasks, nodes }: Observed): string {
  // A new stream does not contain tasks of removed services, even if some of them wait for a node that is down.
  const ofServices = [...tasks].filter(([service]) => services.has(service));
  const objects = [...services.values(), ...nodes.values(), ...ofServices.flatMap(([, each]) => [...each.values()])];
  return objects
    .map(({ id, version }) => `${id} ${version.index}`)
    .sort()
    .join();
}

/**
 * A cluster in its own lab, with a manager on h1 and optionally on the following hosts. It follows the cluster's state
 * through the same event stream as `swarm`, from any manager. So tests wait for a certain state, not for a certain
 * time.
 */
export class Cluster {
  readonly lab: Lab;
  /** The last known state. It remains while the stream reconnects, for code that does not wait. */
  #seen: Observed = emptyObserved();
  /** Whether a stream currently reports all changes. */
  #isLive = false;
  #client: ControlClient | undefined;
  #watch: ClientReadableStream<WatchEvent> | undefined;
  #closed = false;
  /** Index of the host that currently provides events. */
  #vantage = 0;
  #streamError = '';
  /** Index of the last log entry that was certainly seen. */
  #index = 0;
  readonly #onEvent = new Set<() => void>();

  private constructor(lab: Lab) {
    this.lab = lab;
  }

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
    const hide = show(() => cluster.#describe());
    t.after(hide);
    t.after(() => cluster.#down());
    await cluster.form(joined, managers, settings);
    return cluster;
  }

  /** Follows the cluster of a lab that is up, and has a manager on h1. The lab stays after the test. */
  static async open(t: Pick<TestContext, 'after'>, name: string): Promise<Cluster> {
    const cluster = new Cluster(Lab.open(name));
    t.after(() => cluster.#close());
    cluster.#follow();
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
    this.#follow();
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
    await this.caughtUp(result.code === 0 ? TRIES : 1);
    return result;
  }

  /**
   * Resolves when this object has seen everything that is stored at the moment. A command follows the cluster through
   * its own stream. It may end before the events that it waited for have arrived here. If no manager answers, there is
   * nothing to wait for.
   */
  async caughtUp(tries = TRIES): Promise<void> {
    let left = tries;
    await until('what is stored has been seen', async () => {
      // The state is requested again each time, because an object may be removed after the answer. Then it is never
      // seen in that version.
      const stored = await this.#stored();
      if (stored !== undefined) {
        return this.#isLive && (this.#index >= stored.index || versionsOf(this.#seen) === versionsOf(stored.seen));
      }
      if (--left <= 0) return true;
      await pause(RECONNECT_MS); // the stream has ended, and reconnects to another host
      return false;
    });
  }

  /** Returns the current state of a manager, and its log index. */
  #stored(): Promise<{ seen: Observed; index: number } | undefined> {
    const call = this.#client?.Watch({ service_ids: [], nodes: true });
    if (call === undefined) return Promise.resolve(undefined);
    const seen = emptyObserved();
    const answer = new Promise<{ seen: Observed; index: number } | undefined>((resolve) => {
      call.on('data', (event: WatchEvent) => {
        observe(seen, event);
        if (event.synced) resolve({ seen, index: event.synced.index });
      });
      call.on('error', () => resolve(undefined));
    });
    return patiently('a manager tells what is stored', answer).finally(() => call.cancel());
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

  get nodes(): Node[] {
    return [...this.#seen.nodes.values()];
  }
  node(host: string): Node {
    return must(
      this.nodes.find((node) => node.description?.hostname === host),
      `the node ${host}`,
    );
  }
  get services(): Service[] {
    return [...this.#seen.services.values()];
  }
  service(name: string): Service {
    return must(
      this.services.find((service) => service.spec.name === name),
      `the service ${name}`,
    );
  }
  /** Asks a manager for the records of volumes. Events do not contain them. */
  async volumes(): Promise<Volume[]> {
    const client = must(this.#client, 'a connection to a manager');
    const { volumes } = await patiently('a manager lists the volumes', unary(client, 'ListVolumes', {}));
    return volumes.map(makeVolume);
  }
  /** Returns all tasks of a service, including old ones, oldest first. */
  tasks(name: string): Task[] {
    const tasks = [...(this.#seen.tasks.get(this.service(name).id)?.values() ?? [])];
    return tasks.sort((a, b) => (a.created_at < b.created_at ? -1 : 1));
  }
  /** Returns the tasks of a service that run and should run. */
  running(name: string): Task[] {
    return this.tasks(name).filter((task) => task.status.state === 'running' && task.desired_state === 'running');
  }

  /**
   * Waits until `condition` holds, and checks it after each event of the cluster. If nothing new happens any more,
   * fails and describes the state of the cluster.
   */
  until(what: string, condition: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const finish = (): void => {
        wait.end();
        this.#onEvent.delete(look);
      };
      const look = (): void => {
        try {
          if (!this.#isLive || !condition()) return;
          finish();
          resolve();
        } catch (error) {
          finish();
          reject(error instanceof Error ? error : new Error(messageOf(error)));
        }
      };
      const wait = new Wait(what, (error) => {
        finish();
        reject(error);
      });
      this.#onEvent.add(look);
      look();
    });
  }

  /** Calls `look` after each event, until the test ends. */
  onEvent(look: () => void): void {
    this.#onEvent.add(look);
  }

  /** Removes all stacks and services, and waits until their containers are gone. Ends the calls of `onEvent`. */
  async clear(): Promise<void> {
    this.#onEvent.clear();
    await this.caughtUp();
    const stacks = new Set(this.services.flatMap(({ spec }) => spec.labels[STACK_LABEL] ?? []));
    if (stacks.size > 0) await this.swarm('stack', 'rm', ...stacks);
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

  #follow(): void {
    if (this.#closed) return;
    const socket = `/proc/${this.lab.hosts[this.#vantage]?.init?.pid ?? 0}/root/run/swarm/swarm.sock`;
    this.#client = connect(Control, { unix: socket });
    const seen = emptyObserved();
    let index = 0;
    const call = this.#client.Watch({ service_ids: [], nodes: true });
    this.#watch = call;
    call.on('data', (event: WatchEvent) => {
      observe(seen, event);
      index = Math.max(index, indexOf(event));
      if (!seen.synced) return;
      [this.#seen, this.#index, this.#isLive] = [seen, index, true];
      hear(() => this.#facts());
      for (const look of this.#onEvent) look();
    });
    // The test has killed the manager, it has crashed, or it is not a manager. The description of the cluster contains
    // the error.
    call.once('error', (error) => {
      this.#streamError = messageOf(error);
      this.#isLive = false;
      this.#client?.close();
      this.#client = undefined;
      this.#vantage = (this.#vantage + 1) % this.lab.hosts.length;
      setTimeout(() => this.#follow(), RECONNECT_MS);
    });
  }

  /** Returns the state of each node, service and task, one per line. */
  #facts(): string[] {
    const hosts = new Map(this.nodes.map(({ id, description }) => [id, description?.hostname ?? id]));
    const nodes = this.nodes.map(({ id, status, certificate, manager_status }) => {
      const manager = manager_status && `, ${manager_status.leader ? 'leader' : manager_status.reachability}`;
      return `node ${hosts.get(id) ?? id}: ${status.state}, ${certificate.role}${manager ?? ''}`;
    });
    const services = this.services.map(({ spec, update_status }) => {
      return `service ${spec.name}: ${update_status ? `update ${update_status.state}` : 'never updated'}`;
    });
    const tasks = this.services.flatMap(({ spec }) =>
      this.tasks(spec.name).map(({ slot, status, desired_state: wanted, node_id: node }) => {
        const where = `${spec.name}.${slot} on ${hosts.get(node) ?? 'no node'}`;
        return `${where}: ${status.state}, wanted ${wanted} ${status.err || status.message}`;
      }),
    );
    return [...nodes, ...services, ...tasks];
  }

  #describe(): string {
    const logs = this.lab.hosts.map(({ name }) => `${name}, end of swarmd.log:\n${this.lab.log(name, 'swarmd')}`);
    return [...this.#facts(), `last error of the watch: ${this.#streamError}`, ...logs].join('\n');
  }

  #close(): void {
    this.#closed = true;
    this.#watch?.cancel();
    this.#client?.close();
  }

  async #down(): Promise<void> {
    this.#close();
    await this.lab.down();
  }
}
