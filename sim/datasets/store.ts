/** The managers' state as a value. Each transaction passes the real admission control, which observes the datasets. */
import { SimClock } from '../../lib/clock.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { admitTransaction } from '../../manager/rules/placement/admission.js';
import { listDataServices, observeServices } from '../../manager/rules/datasets/view.js';
import { createStoreDraft } from '../../manager/store/draft.js';
import { MemoryStore } from '../../manager/store/memory-store.js';
import { DatasetTable } from '../../manager/store/tables.js';
import type { StoreChange, StoreView } from '../../manager/store/types.js';
import { makeCluster } from '../../proto/objects.js';
import type { Dataset, Node, Service, Task, Volume } from '../../proto/types.js';
import { Violation } from './ghost.js';
import { Interner } from './interner.js';

export interface StoreState {
  services: readonly Service[];
  tasks: readonly Task[];
  nodes: readonly Node[];
  volumes: readonly Volume[];
  datasets: readonly Dataset[];
  unsurveyed: readonly string[];
  /** When the managers were restored, or "". */
  recoveredAt: string;
}

const EMPTY_VIEW = new MemoryStore({ clock: new SimClock() }).view;
const CLUSTER = makeCluster({ feature_level: FEATURE_LEVEL });

export class Stores {
  /** Specifications are large, and are never copied. */
  readonly #specs = new Interner<object>();
  readonly #objects = new Interner<{ id: string }>((object) => {
    const { spec, previous_spec }: { id: string; spec?: object; previous_spec?: object | null } = object;
    const numbers = [spec, previous_spec].map((each) => each && this.#specs.getNumber(each));
    return JSON.stringify({ ...object, spec: numbers, previous_spec: null });
  });
  readonly #states = new Interner<StoreState>(
    ({ services, tasks, nodes, volumes, datasets, unsurveyed, recoveredAt }) =>
      [
        ...[services, tasks, nodes, volumes, datasets].flat().map((each) => this.getObjectNumber(each)),
        unsurveyed,
        recoveredAt,
      ].join(),
  );
  readonly #normalize: (datasets: readonly Dataset[]) => readonly Dataset[];
  #last: { state: StoreState; view: StoreView } | undefined;

  /** `normalize` makes states equal that no rule can tell apart. */
  constructor(normalize = (datasets: readonly Dataset[]): readonly Dataset[] => datasets) {
    this.#normalize = normalize;
  }

  get size(): number {
    return this.#states.size;
  }
  getNumber(state: StoreState): number {
    return this.#states.getNumber(state);
  }
  getObjectNumber(object: { id: string }): number {
    return this.#objects.getNumber(object);
  }

  /** Returns a function that runs `compute` once for each state and key. Many states of the world share a store. */
  createCache<T>(): (state: StoreState, key: string, compute: () => T) => T {
    const results = new Map<StoreState, Map<string, T>>();
    return (state, key, compute) =>
      results.getOrInsertComputed(state, () => new Map()).getOrInsertComputed(key, compute);
  }

  getView(state: StoreState): StoreView {
    if (this.#last?.state === state) return this.#last.view;
    const [draft, datasets] = [createStoreDraft(EMPTY_VIEW), new DatasetTable()];
    for (const service of state.services) draft.services.put(service);
    for (const task of state.tasks) draft.tasks.put(task);
    for (const node of state.nodes) draft.nodes.put(node);
    for (const volume of state.volumes) draft.volumes.put(volume);
    for (const dataset of state.datasets) datasets.put(dataset);
    const cluster = { ...CLUSTER, unsurveyed_nodes: [...state.unsurveyed], recovered_at: state.recoveredAt };
    this.#last = { state, view: { ...draft, datasets, cluster: () => cluster } };
    return this.#last.view;
  }

  withUnsurveyed(state: StoreState, unsurveyed: readonly string[]): StoreState {
    return this.#states.intern({ ...state, unsurveyed });
  }

  /** Returns the writes that the changes imply. Throws if the store refuses them. */
  admit(state: StoreState, changes: readonly StoreChange[]): StoreChange[] {
    return admitTransaction(this.getView(state), changes);
  }

  commit(state: StoreState, changes: readonly StoreChange[]): StoreState {
    if (changes.length === 0) return state;
    const next = { ...state };
    for (const { action, kind, object } of [...changes, ...this.admit(state, changes)]) {
      const replace = <T extends { id: string }>(objects: readonly T[], added: T): T[] =>
        [
          ...objects.filter(({ id }) => id !== added.id),
          ...(action === 'remove' ? [] : [this.#objects.intern(added) as T]),
        ].sort((a, b) => (a.id < b.id ? -1 : 1));
      if (kind === 'service') next.services = replace(next.services, object);
      else if (kind === 'task') next.tasks = replace(next.tasks, object);
      else if (kind === 'node') next.nodes = replace(next.nodes, object);
      else if (kind === 'volume') next.volumes = replace(next.volumes, object);
      else if (kind === 'dataset') next.datasets = replace(next.datasets, object);
    }
    next.datasets = this.#normalize(next.datasets);
    const { size } = this;
    const kept = this.#states.intern(next);
    if (this.size > size) this.#checkObserved(kept);
    return kept;
  }

  #checkObserved(state: StoreState): void {
    const view = this.getView(state);
    const [change] = observeServices(view, listDataServices(view));
    if (!change) return;
    const [before, after] = [view.datasets.get(change.object.id), change.object].map((each) =>
      JSON.stringify(each?.uses),
    );
    throw new Violation('idempotent', `a second observation changes ${change.object.id} from ${before} to ${after}`);
  }
}
