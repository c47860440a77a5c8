/**
 * A draft is a view of the cluster store with uncommitted changes on top. Decisions that build on each other read and
 * write it, and each sees the effects of the earlier ones.
 */
import { groupWriteRecords } from '../../model/dataset/reports.js';
import { STACK_LABEL } from '../../model/labels.js';
import { listClaimedHosts } from '../../model/route/hosts.js';
import type { Node, Secret, Service, Task, Volume } from '../../proto/types.js';
import { listClaimedPortKeys } from './ports.js';
import { listIdsInEitherSpec } from './references.js';
import { listMountSources, TaskTable } from './tables.js';
import type { StoreChange, StoreView } from './types.js';
import type { ReadonlyTable } from './object-table.js';

class DraftTable<T extends { id: string }, Stored extends ReadonlyTable<T>> implements ReadonlyTable<T> {
  protected readonly stored: Stored;
  /** The draft's versions of stored objects, by id. The value undefined means that the draft has removed the object. */
  readonly #changed = new Map<string, T | undefined>();
  readonly #added = new Map<string, T>();

  constructor(stored: Stored) {
    this.stored = stored;
  }
  get size(): number {
    return this.values().length;
  }
  protected get hasChangedStored(): boolean {
    return this.#changed.size > 0;
  }
  get(id: string): T | undefined {
    return this.#changed.has(id) ? this.#changed.get(id) : (this.#added.get(id) ?? this.stored.get(id));
  }
  values(): T[] {
    if (!this.hasChangedStored) return [...this.stored.values(), ...this.#added.values()];
    return this.select(this.stored.values(), () => true);
  }
  put(object: T): void {
    (this.stored.get(object.id) ? this.#changed : this.#added).set(object.id, object);
  }
  remove(id: string): void {
    if (!this.#added.delete(id)) this.#changed.set(id, undefined);
  }
  /**
   * Applies the draft's changes to the result of an index lookup. Use this if the draft may have changed the indexed
   * field: changed objects are matched again.
   */
  protected reselect(storedMatches: Iterable<T>, matches: (object: T) => boolean): T[] {
    const found: T[] = [];
    for (const object of storedMatches) if (!this.#changed.has(object.id)) found.push(object);
    for (const object of this.#changed.values()) if (object && matches(object)) found.push(object);
    for (const object of this.#added.values()) if (matches(object)) found.push(object);
    return found;
  }
  /**
   * Applies the draft's changes to the result of an index lookup. Use this if the indexed field never changes: only
   * added objects are matched.
   */
  protected select(storedMatches: Iterable<T>, matches: (object: T) => boolean): T[] {
    return [
      ...[...storedMatches].flatMap(({ id }) => this.get(id) ?? []),
      ...[...this.#added.values()].filter(matches),
    ];
  }
}

class DraftNodeTable extends DraftTable<Node, StoreView['nodes']> {
  byWriter(service: string): Node[] {
    return this.reselect(this.stored.byWriter(service), (node) => groupWriteRecords(node).has(service));
  }
}

class DraftServiceTable extends DraftTable<Service, StoreView['services']> {
  byName(name: string): Service | undefined {
    const stored = this.stored.byName(name);
    return this.select(stored ? [stored] : [], ({ spec }) => spec.name === name)[0];
  }
  byCaselessName(name: string): Service[] {
    return this.select(this.stored.byCaselessName(name), ({ spec }) => spec.name.toLowerCase() === name.toLowerCase());
  }
  byStack(stack: string): Service[] {
    return this.reselect(this.stored.byStack(stack), ({ spec }) => spec.labels[STACK_LABEL] === stack);
  }
  byPort(key: string): Service[] {
    return this.reselect(this.stored.byPort(key), (service) => listClaimedPortKeys(service).includes(key));
  }
  byNetwork(networkId: string): Service[] {
    return this.values().filter((service) => listIdsInEitherSpec(service, ['network']).includes(networkId));
  }
  /** Returns the services that name this secret or config in their current or previous specification. */
  byPayload(id: string): Service[] {
    return this.values().filter((service) => listIdsInEitherSpec(service, ['secret', 'config']).includes(id));
  }
  byRouteHost(host: string): Service[] {
    return this.reselect(this.stored.byRouteHost(host), (service) => listClaimedHosts(service).includes(host));
  }
  /** Returns the services whose tasks share the network namespace of the named service. */
  byNetworkOwner(name: string): Service[] {
    return this.reselect(this.stored.byNetworkOwner(name), ({ spec }) => spec.task_template.network_owner === name);
  }
  byDependency(name: string): Service[] {
    return this.reselect(this.stored.byDependency(name), ({ spec }) =>
      spec.depends_on.some(({ service }) => service === name),
    );
  }
  byMountSource(source: string): Service[] {
    return this.reselect(this.stored.byMountSource(source), (service) => listMountSources(service).includes(source));
  }
}

/** Has indexes of its own, since a forecast puts thousands of tasks, and looks up the slot of each. */
class DraftTaskTable extends DraftTable<Task, StoreView['tasks']> {
  readonly #drafted = new TaskTable();

  override put(task: Task): void {
    super.put(task);
    this.#drafted.put(task);
  }
  override remove(id: string): void {
    super.remove(id);
    this.#drafted.delete(id);
  }
  byService(serviceId: string): Task[] {
    return this.#merge((tasks) => tasks.byService(serviceId));
  }
  byNode(nodeId: string): Task[] {
    return this.#merge((tasks) => tasks.byNode(nodeId));
  }
  bySlot(serviceId: string, slot: number): Task[] {
    return this.#merge((tasks) => tasks.bySlot(serviceId, slot));
  }
  byVolume(name: string): Task[] {
    return this.#merge((tasks) => tasks.byVolume(name));
  }
  /** Keeps the order of the stored tasks, and appends those that match only in the draft. */
  #merge(lookUp: (tasks: StoreView['tasks']) => Iterable<Task>): Task[] {
    if (!this.hasChangedStored) return [...lookUp(this.stored), ...lookUp(this.#drafted)];
    const matches = new Map<string, Task>();
    for (const task of lookUp(this.stored)) matches.set(task.id, task);
    for (const task of lookUp(this.#drafted)) matches.set(task.id, task);
    return [...matches.values()].filter((task) => this.get(task.id) === task);
  }
}

class DraftVolumeTable extends DraftTable<Volume, StoreView['volumes']> {
  byName(name: string): Volume[] {
    return this.select(this.stored.byName(name), (volume) => volume.name === name);
  }
  byOwner(service: string): Volume[] {
    return this.select(this.stored.byOwner(service), (volume) => volume.anonymous?.service === service);
  }
}

class DraftSecretTable extends DraftTable<Secret, StoreView['secrets']> {
  byName(name: string): Secret | undefined {
    const stored = this.stored.byName(name);
    return this.select(stored ? [stored] : [], ({ spec }) => spec.name === name)[0];
  }
}

/** Returns a view that also has the secrets that `changes` create. */
export function withCreatedSecrets(view: StoreView, changes: readonly StoreChange[]): StoreView {
  if (changes.length === 0) return view;
  const secrets = new DraftSecretTable(view.secrets);
  for (const { action, kind, object } of changes) if (kind === 'secret' && action === 'create') secrets.put(object);
  return { ...view, secrets, cluster: () => view.cluster() };
}

/**
 * A view in which services, tasks, volumes and nodes can be changed. Later commits to the store are visible in it too,
 * except in the objects that the draft has changed.
 */
export interface StoreDraft extends StoreView {
  readonly services: DraftServiceTable;
  readonly tasks: DraftTaskTable;
  readonly volumes: DraftVolumeTable;
  readonly nodes: DraftNodeTable;
}

export function createStoreDraft(view: StoreView): StoreDraft {
  const cluster = view.cluster();
  return {
    ...view,
    services: new DraftServiceTable(view.services),
    tasks: new DraftTaskTable(view.tasks),
    volumes: new DraftVolumeTable(view.volumes),
    nodes: new DraftNodeTable(view.nodes),
    cluster: () => cluster,
  };
}
