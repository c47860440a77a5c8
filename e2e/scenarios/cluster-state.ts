import type { ClientReadableStream } from '@grpc/grpc-js';
import { createObservedState, applyWatchEvent, type ObservedState } from '../../model/convergence/observed.js';
import { must } from '../../lib/assert.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import type { WatchEvent } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { makeVolume } from '../../proto/objects.js';
import { Control } from '../../proto/load.js';
import { connect, unary } from '../../proto/rpc/client.js';
import type { Node, Service, Task, Volume } from '../../proto/types.js';
import type { Lab } from '../lab/lab.js';
import { hear, patiently, Wait } from '../lab/patience.js';
import { pause, until } from '../lab/run.js';

const RECONNECT_MS = 100;
/** How often to ask managers for their state. Each host is asked several times. */
const TRIES = 30;

/** Returns the log index up to which a client that has received this event has seen everything. */
function indexOf({ action, synced, service, task, node }: WatchEvent): number {
  if (synced) return synced.index;
  const version = (service ?? task ?? node)?.version;
  // The event of a removed object has the version of its last change, and the initial objects come in any order. An
  // update may be followed by more events of the same log entry.
  return action === 'update' ? (version?.index ?? 0) - 1 : 0;
}

function versionsOf({ services, tasks, nodes }: ObservedState): string {
  // A new stream does not contain tasks of removed services, even if some of them wait for a node that is down.
  const ofServices = [...tasks].filter(([service]) => services.has(service));
  const objects = [...services.values(), ...nodes.values(), ...ofServices.flatMap(([, each]) => [...each.values()])];
  return objects
    .map(({ id, version }) => `${id} ${version.index}`)
    .sort()
    .join();
}

/**
 * Follows the state of a lab's cluster through the same event stream as `swarm`, from any manager. So tests wait for a
 * certain state, not for a certain time.
 */
export class ClusterState {
  readonly lab: Lab;
  /** The last known state. It remains while the stream reconnects, for code that does not wait. */
  #seen: ObservedState = createObservedState();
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

  protected constructor(lab: Lab) {
    this.lab = lab;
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
  #stored(): Promise<{ seen: ObservedState; index: number } | undefined> {
    const call = this.#client?.Watch({ service_ids: [], nodes: true });
    if (call === undefined) return Promise.resolve(undefined);
    const seen = createObservedState();
    const answer = new Promise<{ seen: ObservedState; index: number } | undefined>((resolve) => {
      call.on('data', (event: WatchEvent) => {
        applyWatchEvent(seen, event);
        if (event.synced) resolve({ seen, index: event.synced.index });
      });
      call.on('error', () => resolve(undefined));
    });
    return patiently('a manager tells what is stored', answer).finally(() => call.cancel());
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
          reject(error instanceof Error ? error : new Error(getErrorMessage(error)));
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
  protected dropListeners(): void {
    this.#onEvent.clear();
  }

  protected follow(): void {
    if (this.#closed) return;
    const socket = `/proc/${this.lab.hosts[this.#vantage]?.init?.pid ?? 0}/root/run/swarm/swarm.sock`;
    this.#client = connect(Control, { unix: socket });
    const seen = createObservedState();
    let index = 0;
    const call = this.#client.Watch({ service_ids: [], nodes: true });
    this.#watch = call;
    call.on('data', (event: WatchEvent) => {
      applyWatchEvent(seen, event);
      index = Math.max(index, indexOf(event));
      if (!seen.synced) return;
      [this.#seen, this.#index, this.#isLive] = [seen, index, true];
      hear(() => this.#facts());
      for (const look of this.#onEvent) look();
    });
    // The test has killed the manager, it has crashed, or it is not a manager. The description of the cluster contains
    // the error.
    call.once('error', (error) => {
      this.#streamError = getErrorMessage(error);
      this.#isLive = false;
      this.#client?.close();
      this.#client = undefined;
      this.#vantage = (this.#vantage + 1) % this.lab.hosts.length;
      setTimeout(() => this.follow(), RECONNECT_MS);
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

  protected describe(): string {
    const logs = this.lab.hosts.map(({ name }) => `${name}, end of swarmd.log:\n${this.lab.log(name, 'swarmd')}`);
    return [...this.#facts(), `last error of the watch: ${this.#streamError}`, ...logs].join('\n');
  }

  protected close(): void {
    this.#closed = true;
    this.#watch?.cancel();
    this.#client?.close();
  }
}
