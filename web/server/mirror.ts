/**
 * The mirror: a cached copy of the manager's nodes, networks, services and tasks, which all browser tabs share. A
 * single watch keeps it up to date.
 */
import { Backoff } from '../../lib/backoff.js';
import { sleep, type Cancel } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { suggestName } from '../../lib/suggestion.js';
import { getNodeName } from '../../model/node/name.js';
import type { WatchEvent, WatchEventInput } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { makeNetwork, asStoredNode, asStoredService, asStoredTask } from '../../proto/objects.js';
import type { Network, Node, Service, Task } from '../../proto/types.js';
import { createSharedCall, type WebUiBackend } from './backend.js';
import { StageLog } from './services/stage-log.js';

export class MirrorTaskTable {
  readonly #all = new Map<string, Task>();
  readonly #byService = new Map<string, Map<string, Task>>();
  readonly #byNode = new Map<string, Map<string, Task>>();

  get(id: string): Task | undefined {
    return this.#all.get(id);
  }
  values(): Iterable<Task> {
    return this.#all.values();
  }
  byService(id: string): Iterable<Task> {
    return this.#byService.get(id)?.values() ?? [];
  }
  byNode(id: string): Iterable<Task> {
    return this.#byNode.get(id)?.values() ?? [];
  }
  set(id: string, task: Task): void {
    this.delete(id);
    this.#all.set(id, task);
    for (const [index, key] of this.#listIndexKeys(task))
      index.set(key, (index.get(key) ?? new Map<string, Task>()).set(id, task));
  }
  delete(id: string): void {
    const task = this.#all.get(id);
    if (!task) return;
    this.#all.delete(id);
    for (const [index, key] of this.#listIndexKeys(task)) {
      const tasks = index.get(key);
      if (tasks?.delete(id) && tasks.size === 0) index.delete(key);
    }
  }
  #listIndexKeys(task: Task) {
    return [
      [this.#byService, task.service_id],
      [this.#byNode, task.node_id],
    ] as const;
  }
}

export class MirrorState {
  readonly nodes = new Map<string, Node>();
  readonly services = new Map<string, Service>();
  readonly networks = new Map<string, Network>();
  readonly tasks = new MirrorTaskTable();
  /** When each task entered each stage of its startup. */
  readonly stages = new StageLog();

  /** Throws NOT_FOUND. */
  requireService(name: string): Service {
    return requireByName('service', this.services, name, ({ spec }) => spec.name);
  }
  /** Also accepts an id, since two nodes may have the same name. Throws NOT_FOUND. */
  requireNode(name: string): Node {
    return this.nodes.get(name) ?? requireByName('node', this.nodes, name, getNodeName);
  }
  /** Returns the id itself if the node is unknown, and so "" for "". */
  getNodeName(id: string): string {
    const node = this.nodes.get(id);
    return node ? getNodeName(node) : id;
  }

  apply({ action, node, network, service, task }: WatchEvent): void {
    const applyTo = <T extends { id: string }>(table: WritableTable<T>, object: T): unknown =>
      action === 'remove' ? table.delete(object.id) : table.set(object.id, object);
    if (node) applyTo(this.nodes, asStoredNode(node));
    if (service) applyTo(this.services, asStoredService(service));
    if (network) applyTo(this.networks, makeNetwork(network));
    if (task) for (const table of [this.tasks, this.stages]) applyTo(table, asStoredTask(task));
  }
}

interface WritableTable<T> {
  set(id: string, object: T): unknown;
  delete(id: string): unknown;
}

function requireByName<T>(kind: string, table: ReadonlyMap<string, T>, ref: string, getName: (object: T) => string): T {
  for (const object of table.values()) if (getName(object) === ref) return object;
  throw swarmError('NOT_FOUND', { kind, ref }, { suggestion: suggestName(ref, [...table.values()].map(getName)) });
}

/** Called without an event when the whole state has been replaced. */
export type MirrorListener = (event?: WatchEvent) => void;

/**
 * `own_copy` reads this manager's own copy of the cluster state, so that the web UI has something to show while there
 * is no quorum.
 */
const WATCH_REQUEST = { service_ids: [], nodes: true, kinds: ['node', 'network', 'service', 'task'], own_copy: true };

export class ClusterMirror {
  /** Empty until it is loaded. While the watch is broken, the last state is kept. */
  state = new MirrorState();
  changeCount = 0;
  #isLoaded = false;
  #failure: Error | undefined;
  readonly #listeners = new Set<MirrorListener>();

  /** The error that broke the watch, until a new watch has synced. */
  get failure(): Error | undefined {
    return this.#failure;
  }
  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  /** Watches the manager, and reconnects with backoff. Rejects when `signal` is aborted. */
  async run({ cluster, clock, random }: WebUiBackend, signal: AbortSignal): Promise<never> {
    const backoff = new Backoff({ first: 100, most: 2_000, random });
    for (;;) {
      const newState = new MirrorState();
      const write = (input: WatchEventInput): boolean => {
        const event = input as WatchEvent; // managers send complete objects
        newState.apply(event);
        if (event.synced) {
          backoff.reset();
          [this.state, this.#isLoaded, this.#failure] = [newState, true, undefined];
          this.#notifyListeners();
        } else if (this.state === newState) this.#notifyListeners(event);
        return true;
      };
      this.#failure = await cluster
        .watch(WATCH_REQUEST, createSharedCall(signal), { write, onDrain: (listener) => listener() })
        .then(
          () => swarmError('WATCH_RENEWED', { why: 'the manager has ended it' }),
          (error: Error) => error,
        );
      await sleep(clock, backoff.next(), signal);
    }
  }

  onChange(listener: MirrorListener): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves as soon as `state` has been complete once. Rejects if `signal` is aborted before. */
  waitUntilLoaded(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#isLoaded) return resolve();
      const settle = (): void => {
        unsubscribe();
        signal.removeEventListener('abort', settle);
        if (signal.aborted) reject(signal.reason as Error);
        else resolve();
      };
      const unsubscribe = this.onChange(settle);
      signal.addEventListener('abort', settle);
      if (signal.aborted) settle();
    });
  }

  #notifyListeners(event?: WatchEvent): void {
    this.changeCount++;
    for (const listener of this.#listeners) listener(event);
  }
}
