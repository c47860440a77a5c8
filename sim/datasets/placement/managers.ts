/** The managers' transactions. The real store admits each of them, and the real scheduler says why a task waits. */
import { must } from '../../../lib/assert.js';
import { formatRfc3339, SimClock } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import { runToCompletion } from '../../../lib/slices.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { applyCopyChoice } from '../../../manager/data/volumes/choice.js';
import { getDataFields } from '../../../manager/rules/datasets/admit.js';
import { ANY_DATA_CONSENT, withDataBinding } from '../../../manager/rules/datasets/changes.js';
import { VolumePlacement } from '../../../manager/rules/placement/volume-placement.js';
import { findVolumeStopReason } from '../../../manager/rules/volumes/slot-volumes.js';
import { ClusterState } from '../../../manager/services/scheduler/cluster-state.js';
import { runSchedulingPass, type SchedulingDecision } from '../../../manager/services/scheduler/schedule.js';
import type { StoreChange } from '../../../manager/store/types.js';
import { buildWriteRecord, listWritableMounts } from '../../../model/directories/write-records.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { markStale, withFilledCopy } from '../../../model/volume/copies.js';
import { makeNode, makeService, makeTask, makeVolume } from '../../../proto/objects.js';
import type { Dataset, Node, Service, ServiceSpec, Task, Volume } from '../../../proto/types.js';
import { Stores, type StoreState } from '../store.js';
import { buildSpec, FOLDER, NODES, SERVICES, VOLUME, type PlacementScope } from './scopes.js';

const [SERVICE, TASK] = [makeService({}), makeTask({})];
/** All clocks stand still, so no rule can rest on them. */
const TIME = formatRfc3339(1);

export const findObject = <T extends { id: string }>(objects: readonly T[], id: string): T =>
  must(
    objects.find((each) => each.id === id),
    id,
  );

export const isReady = ({ nodes }: StoreState, id: string): boolean =>
  nodes.some((node) => node.id === id && node.status.state === 'ready');

/** Generations would rise without end, and no rule of this search reads them. */
const updateVolume = (volume: Volume): StoreChange => ({
  action: 'update',
  kind: 'volume',
  object: { ...volume, generation: 1, mark: '' },
});

/** Services that take turns would raise their orders without end, and only their ranks count. */
function withRankedWriters(datasets: readonly Dataset[]): readonly Dataset[] {
  const orders = [...new Set([0, 1, ...datasets.flatMap(({ writers }) => writers.map(({ order }) => order))])].sort(
    (x, y) => x - y,
  );
  if (orders.every((order, rank) => order === rank)) return datasets;
  return datasets.map((dataset) => ({
    ...dataset,
    writers: dataset.writers.map((writer) => ({ ...writer, order: orders.indexOf(writer.order) })),
  }));
}

export class PlacementManagers {
  readonly stores = new Stores(withRankedWriters);
  readonly #scope: PlacementScope;
  readonly #specs = new Map<string, ServiceSpec>();
  readonly #cache = this.stores.createCache<StoreState>();
  readonly #cacheDecisions = this.stores.createCache<SchedulingDecision[]>();

  constructor(scope: PlacementScope) {
    this.#scope = scope;
  }

  createStore(): StoreState {
    const { storage } = this.#scope;
    const host_paths =
      storage === 'volume' ? [] : [{ path: FOLDER, content: 'empty' as const, shared: storage === 'shared' }];
    const nodes = NODES.map((id) => {
      const description = { hostname: id, feature_level: FEATURE_LEVEL };
      return makeNode({ id, description, status: { state: 'ready' }, host_paths });
    });
    const record = makeVolume({ id: VOLUME, name: VOLUME, services: [...SERVICES], in_use: true, generation: 1 });
    const volumes = storage === 'volume' ? [record] : [];
    const blank = { services: [], tasks: [], nodes, volumes, datasets: [], unsurveyed: [], recoveredAt: '' };
    return SERVICES.reduce((store, name) => this.deploy(store, name, '', 0), this.stores.withUnsurveyed(blank, []));
  }

  /** The user consents to whatever is asked. Outdated tasks are told to stop at once. */
  deploy(store: StoreState, name: string, node: string, rank: number): StoreState {
    return this.#cache(store, `deploy ${name} ${node} ${rank}`, () => {
      const spec = this.#specs.getOrInsertComputed(`${name} ${node}`, () => buildSpec(this.#scope, name, node));
      const view = this.stores.getView(store);
      const [stored, now] = [view.services.byName(name), 10 * (rank + 1)];
      const next = { ...(stored ?? { ...SERVICE, id: `${name}${rank}`, created_at: formatRfc3339(now) }), spec };
      const object = withDataBinding({ view, now }, stored, next, ANY_DATA_CONSENT);
      const changed = this.stores.commit(store, [{ action: stored ? 'update' : 'create', kind: 'service', object }]);
      return this.#stopAll(changed, (task) => task.service_name === name && task.spec !== spec.task_template);
    });
  }

  removeService(store: StoreState, object: Service): StoreState {
    return this.#cache(store, `remove ${object.id}`, () =>
      this.#stopAll(
        this.stores.commit(store, [{ action: 'remove', kind: 'service', object }]),
        ({ service_id }) => service_id === object.id,
      ),
    );
  }

  /** Returns the same store if the service needs no task. A slot has at most one earlier task, which stops. */
  createTask(store: StoreState, { id: service_id, spec }: Service): StoreState {
    return this.#cache(store, `create ${service_id}`, () => {
      const earlier = store.tasks.filter(({ service_name }) => service_name === spec.name);
      const id = `${spec.name}.${earlier.length + 1}`;
      if (earlier.some((task) => isDesiredToRun(task) || task.id !== `${spec.name}.1`)) return store;
      const object: Task = {
        ...TASK,
        ...{ id, service_id, service_name: spec.name, service_labels: spec.labels, slot: 1 },
        ...{ spec: spec.task_template, desired_state: 'running', status: { ...TASK.status, state: 'pending' } },
      };
      return this.stores.commit(store, [{ action: 'create', kind: 'task', object }]);
    });
  }

  stopTask(store: StoreState, id: string): StoreState {
    return this.#cache(store, `stop ${id}`, () => this.#stopAll(store, (task) => task.id === id));
  }

  #stopAll(store: StoreState, matches: (task: Task) => boolean): StoreState {
    return this.stores.commit(
      store,
      store.tasks.filter(matches).map((task) => ({
        action: task.node_id === '' ? 'remove' : 'update',
        kind: 'task',
        object: { ...task, desired_state: 'shutdown' },
      })),
    );
  }

  /** A loop that asks no rule, and takes the volume's record along. Returns the same store if that refuses. */
  tryAssign(store: StoreState, task: Task, node_id: string): StoreState {
    return this.#cache(store, `assign ${task.id} ${node_id}`, () => {
      const view = this.stores.getView(store);
      const object: Task = {
        ...task,
        ...getDataFields(task, view),
        node_id,
        status: { ...task.status, state: 'assigned' },
      };
      const volumes = new VolumePlacement(view, task).buildWrites(node_id, TIME).map(({ to }) => updateVolume(to));
      try {
        return this.#stopOnWrongCopies(
          this.stores.commit(store, [{ action: 'update', kind: 'task', object }, ...volumes]),
        );
      } catch (error) {
        if (hasCode(error, 'ASSIGNMENT_REFUSED')) return store;
        throw error;
      }
    });
  }

  /** Returns the decisions of one real pass. Throws if the store refuses its assignments. */
  schedule(store: StoreState): SchedulingDecision[] {
    return this.#cacheDecisions(store, '', () => {
      const state = runToCompletion(ClusterState.load(this.stores.getView(store), new SimClock()));
      state.waitsForPathChecks = false;
      const decisions = runToCompletion(runSchedulingPass(state, 0));
      const assignments = decisions.filter(({ node }) => node);
      const volumes = new Map(assignments.flatMap(({ volumes = [] }) => volumes.map(({ to }) => [to.id, to])));
      this.stores.admit(store, [
        ...assignments.map(({ to }): StoreChange => ({ action: 'update', kind: 'task', object: to })),
        ...[...volumes.values()].map(updateVolume),
      ]);
      return decisions;
    });
  }

  /** The node sends the task's status, its write record, and what it has found in the directory. */
  report(store: StoreState, id: string, event: 'running' | 'exited' | 'rejected'): StoreState {
    return this.#cache(store, `${event} ${id}`, () => {
      const task = findObject(store.tasks, id);
      const object: Task = { ...task, status: { ...task.status, state: 'running' } };
      const status: StoreChange = { action: event === 'running' ? 'update' : 'remove', kind: 'task', object };
      if (event === 'rejected') return this.stores.commit(store, [status]);
      const epoch = task.data_epoch;
      const records = listWritableMounts(task).map((mount) => ({
        ...buildWriteRecord(task, mount),
        ...{ start_epoch: epoch, change_epoch: epoch, epoch, last_write: TIME, in_use: event === 'running' },
      }));
      const node = findObject(store.nodes, task.node_id);
      const description = must(node.description, 'a description');
      const others = description.write_records.filter(({ service }) => service !== task.service_name);
      const write_records = [...others, ...records].sort((x, y) => x.service.localeCompare(y.service));
      const reported = this.stores.commit(store, [
        { action: 'update', kind: 'node', object: { ...node, description: { ...description, write_records } } },
        ...store.volumes.flatMap((volume) =>
          volume.node_id === node.id ? updateVolume({ ...volume, has_data: true }) : [],
        ),
        status,
      ]);
      return this.fillFolder(reported, node.id);
    });
  }

  fillFolder(store: StoreState, id: string): StoreState {
    const filled = store.nodes.filter(
      (node) => (node.id === id || this.#scope.storage === 'shared') && node.host_paths[0]?.content === 'empty',
    );
    return filled.reduce(
      (each, node) =>
        this.updateNode(each, node.id, {
          host_paths: node.host_paths.map((entry) => ({ ...entry, content: 'files' })),
        }),
      store,
    );
  }

  updateNode(store: StoreState, id: string, change: Partial<Node>): StoreState {
    return this.stores.commit(store, [
      { action: 'update', kind: 'node', object: { ...findObject(store.nodes, id), ...change } },
    ]);
  }

  setState(store: StoreState, id: string, state: 'ready' | 'down'): StoreState {
    return this.#cache(store, `${state} ${id}`, () =>
      this.updateNode(store, id, { status: { ...findObject(store.nodes, id).status, state } }),
    );
  }

  setAvailability(store: StoreState, id: string, availability: 'active' | 'drain'): StoreState {
    return this.#cache(store, `${availability} ${id}`, () =>
      this.#stopAll(
        this.updateNode(store, id, { spec: { ...findObject(store.nodes, id).spec, availability } }),
        ({ node_id }) => availability === 'drain' && node_id === id,
      ),
    );
  }

  removeNode(store: StoreState, id: string): StoreState {
    return this.#cache(store, `remove ${id}`, () =>
      this.stores.commit(store, [
        ...store.tasks.flatMap((object): StoreChange | [] =>
          object.node_id === id ? { action: 'remove', kind: 'task', object } : [],
        ),
        { action: 'remove', kind: 'node', object: findObject(store.nodes, id) },
      ]),
    );
  }

  /** `swarm volume use --empty`. */
  discardVolume(store: StoreState): StoreState {
    const volumes = applyCopyChoice(this.stores.getView(store), findObject(store.volumes, VOLUME), { nodeId: '' }, 0);
    return this.#replaceVolume(store, volumes);
  }

  /** The end of `swarm volume move`. */
  moveVolume(store: StoreState, nodeId: string): StoreState {
    const change = { nodeId, oldCopy: markStale(TIME), now: TIME };
    return this.#replaceVolume(store, [withFilledCopy(findObject(store.volumes, VOLUME), change)]);
  }

  #replaceVolume(store: StoreState, volumes: readonly Volume[]): StoreState {
    return this.#stopOnWrongCopies(this.stores.commit(store, volumes.map(updateVolume)));
  }

  #stopOnWrongCopies(store: StoreState): StoreState {
    const view = this.stores.getView(store);
    return this.#stopAll(store, (task) => {
      const service = view.services.get(task.service_id);
      return service !== undefined && findVolumeStopReason(task, service, view) !== undefined;
    });
  }
}
