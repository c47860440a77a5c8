/**
 * The mirror: a cached copy of the manager's nodes, networks, services and tasks, which all browser tabs share. A
 * single watch keeps it up to date.
 */
import { Backoff } from '../../lib/backoff.js';
import { sleep, type Cancel } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { nameSuggestion } from '../../lib/suggestion.js';
import { nodeName } from '../../model/node/name.js';
import type { WatchEvent, WatchEventInput } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { makeNetwork, storedNode, storedService, storedTask } from '../../proto/objects.js';
import type { Network, Node, Service, Task } from '../../proto/types.js';
import type { Backend } from './backend.js';
import { StageLog } from './services/stage-log.js';

export class TaskTable {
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
    for (const [index, key] of this.#placesOf(task))
      index.set(key, (index.get(key) ?? new Map<string, Task>()).set(id, task));
  }
  delete(id: string): void {
    const task = this.#all.get(id);
    if (!task) return;
    this.#all.delete(id);
    for (const [index, key] of this.#placesOf(task)) {
      const tasks = index.get(key);
      if (tasks?.delete(id) && tasks.size === 0) index.delete(key);
    }
  }
  #placesOf(task: Task) {
    return [
      [this.#byService, task.service_id],
      [this.#byNode, task.node_id],
    ] as const;
  }
}

export class State {
  readonly nodes = new Map<string, Node>();
  readonly services = new Map<string, Service>();
  readonly networks = new Map<string, Network>();
  readonly tasks = new TaskTable();
  readonly stages = new StageLog();

  /** Throws NOT_FOUND. */
  serviceNamed(name: string): Service {
    return named('service', this.services, name, ({ spec }) => spec.name);
  }
  /** Also accepts an id, since two nodes may have the same name. Throws NOT_FOUND. */
  nodeNamed(name: string): Node {
    return this.nodes.get(name) ?? named('node', this.nodes, name, nodeName);
  }
  /** Returns the id itself if the node is unknown, and so "" for "". */
  nameOfNode(id: string): string {
    const node = this.nodes.get(id);
    return node ? nodeName(node) : id;
  }

  apply({ action, node, network, service, task }: WatchEvent): void {
    const change = <T extends { id: string }>(table: Table<T>, object: T): unknown =>
      action === 'remove' ? table.delete(object.id) : table.set(object.id, object);
    if (node) change(this.nodes, storedNode(node));
    if (service) change(this.services, storedService(service));
    if (network) change(this.networks, makeNetwork(network));
    if (task) for (const table of [this.tasks, this.stages]) change(table, storedTask(task));
  }
}

interface Table<T> {
  set(id: string, object: T): unknown;
  delete(id: string): unknown;
}

function named<T>(kind: string, table: ReadonlyMap<string, T>, ref: string, nameOf: (object: T) => string): T {
  for (const object of table.values()) if (nameOf(object) === ref) return object;
  throw swarmError('NOT_FOUND', { kind, ref }, { suggestion: nameSuggestion(ref, [...table.values()].map(nameOf)) });
}

/** Called without an event when the whole state has been replaced. */
export type Listener = (event?: WatchEvent) => void;

/** Reads the manager's own copy of the store, so that the web UI has something to show while there is no quorum. */
const REQUEST = { service_ids: [], nodes: true, kinds: ['node', 'network', 'service', 'task'], own_copy: true };

export class Mirror {
  /** Empty until it is loaded. While the watch is broken, the last state is kept. */
  state = new State();
  changes = 0;
  #isLoaded = false;
  #failure: Error | undefined;
  readonly #listeners = new Set<Listener>();

  /** The error that broke the watch, until a new watch has synced. */
  get failure(): Error | undefined {
    return this.#failure;
  }
  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  /** Watches the manager, and reconnects with backoff. Rejects when `signal` is aborted. */
  async run({ cluster, clock, random }: Backend, signal: AbortSignal): Promise<never> {
    const backoff = new Backoff({ first: 100, most: 2_000, random });
    for (;;) {
      const next = new State();
      const write = (input: WatchEventInput): boolean => {
        const event = input as WatchEvent; // managers send complete objects
        next.apply(event);
        if (event.synced) {
          backoff.reset();
          [this.state, this.#isLoaded, this.#failure] = [next, true, undefined];
          this.#tell();
        } else if (this.state === next) this.#tell(event);
        return true;
      };
      this.#failure = await cluster
        .watch(REQUEST, { caller: { kind: 'local' }, signal }, { write, onDrain: (listener) => listener() })
        .then(
          () => swarmError('WATCH_RENEWED', { why: 'the manager has ended it' }),
          (error: Error) => error,
        );
      await sleep(clock, backoff.next(), signal);
    }
  }

  onChange(listener: Listener): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves as soon as `state` has been complete once. Rejects if `signal` is aborted before. */
  loaded(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#isLoaded) return resolve();
      const end = (): void => {
        unsubscribe();
        signal.removeEventListener('abort', end);
        if (signal.aborted) reject(signal.reason as Error);
        else resolve();
      };
      const unsubscribe = this.onChange(end);
      signal.addEventListener('abort', end);
      if (signal.aborted) end();
    });
  }

  #tell(event?: WatchEvent): void {
    this.changes++;
    for (const listener of this.#listeners) listener(event);
  }
}
