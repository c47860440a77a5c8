/** The transactions of the managers. The real rules make every decision in them. */
import { must } from '../../lib/assert.js';
import { formatRfc3339, parseTime, type Millis } from '../../lib/clock.js';
import { findAwaitedData, findOlderDataError, getDataFields } from '../../manager/rules/datasets/admit.js';
import { findDataRisks, withDataBinding, type DataOrigin } from '../../manager/rules/datasets/changes.js';
import type { StoreChange } from '../../manager/store/types.js';
import type { ChangeActor } from '../../model/dataset/rebind.js';
import { writesToVolume } from '../../model/volume/names.js';
import { makeNode, makeService, makeTask, makeVolume } from '../../proto/objects.js';
import type { Service, Task, WriteRecord } from '../../proto/types.js';
import { Violation } from './ghost.js';
import type { Journal } from './journal.js';
import type { Scope, StackFile } from './scopes.js';
import { Stores, type StoreState } from './store.js';

export interface DeployResult {
  store: StoreState;
  /** The codes of the questions, to which the user has consented. */
  questions: string[];
}

const [SERVICE, TASK, VOLUME] = [makeService({}), makeTask({}), makeVolume({})];

export class Managers {
  readonly stores = new Stores();
  readonly #scope: Scope;
  readonly #cacheStore = this.stores.createCache<StoreState>();
  readonly #cacheDeploy = this.stores.createCache<DeployResult | undefined>();
  readonly #cacheHold = this.stores.createCache<boolean>();

  constructor(scope: Scope) {
    this.#scope = scope;
  }

  createStore(): StoreState {
    const nodes = this.#scope.nodes.map((id) =>
      makeNode({ id, description: { hostname: id }, status: { state: 'ready' } }),
    );
    return this.stores.withUnsurveyed(
      { services: [], tasks: [], nodes, volumes: [], datasets: [], unsurveyed: [], recoveredAt: '' },
      [],
    );
  }

  /** Returns the file that the store has. */
  findFile({ services: [service] }: StoreState): StackFile | undefined {
    return this.#scope.files.find(({ spec }) => spec === service?.spec);
  }

  /** Deploys with `--prune`. A user consents to just what is asked. Returns undefined if a rollback pauses. */
  deploy(store: StoreState, { title, spec }: StackFile, actor: ChangeActor, now: Millis): DeployResult | undefined {
    return this.#cacheDeploy(store, `${title} ${actor} ${now}`, () => {
      const removed = store.services.filter((service) => service.spec.name !== spec?.name);
      const change = { specs: spec ? [spec] : [], remove_services: removed.map((service) => service.spec.name) };
      const risks = findDataRisks({ view: this.stores.getView(store), now }, change, actor);
      const questions: string[] = [...new Set(risks.questions.map(({ code }) => code))];
      if (actor === 'rollback' && questions.length > 0) return undefined;
      const origin = {
        accept: questions,
        isAutomatic: actor === 'rollback',
        revisionChange: change,
      };
      let next = spec ? this.#write(store, spec, origin, now) : store;
      for (const object of removed) next = this.stores.commit(next, [{ action: 'remove', kind: 'service', object }]);
      return { store: next, questions };
    });
  }

  /** `swarm service update --accept-older-data`. */
  accept(store: StoreState, now: Millis): StoreState {
    return this.#cacheStore(store, `accept ${now}`, () =>
      this.#write(store, must(store.services[0], 'a service').spec, { accept: ['OLDER_DATA'] }, now),
    );
  }

  #write(store: StoreState, spec: Service['spec'], origin: DataOrigin, now: Millis): StoreState {
    const view = this.stores.getView(store);
    const stored = view.services.byName(spec.name);
    const next = stored
      ? { ...stored, spec, previous_spec: stored.spec === spec ? stored.previous_spec : stored.spec }
      : { ...SERVICE, id: `${spec.name}-${now}`, created_at: formatRfc3339(now), spec };
    const object = withDataBinding({ view, now }, stored, next, origin);
    return this.stores.commit(store, [{ action: stored ? 'update' : 'create', kind: 'service', object }]);
  }

  /** Whether the next task waits for data. Also checks what depends on the store alone. */
  isHeld(store: StoreState, now: Millis): boolean {
    return this.#cacheHold(store, '', () => {
      const [service, file] = [store.services[0], this.findFile(store)];
      if (!service || !file) return false;
      const again = this.deploy(store, file, 'user', now);
      if (again?.store !== store || again.questions.length > 0)
        throw new Violation('unchanged deploy', 'it asks a question, or changes the store');
      const view = this.stores.getView(store);
      const isHeld = findOlderDataError(buildTask(service, file), view) !== undefined;
      if (isHeld) this.#checkWaysOut(store, service, now);
      return isHeld;
    });
  }

  /** The advice is to accept the older data, or to mount the newer again. */
  #checkWaysOut(store: StoreState, service: Service, now: Millis): void {
    const listAwaited = (state: StoreState) =>
      state.services.flatMap((each) => findAwaitedData(this.stores.getView(state), each));
    if (listAwaited(this.accept(store, now)).length > 0)
      throw new Violation('way out', 'the task still waits after --accept-older-data');
    const awaited = listAwaited(store).map(({ newer }) => newer);
    for (const file of this.#scope.files) {
      const mounts = file.spec?.task_template.container_spec.mounts ?? [];
      const isAdvised = awaited.every(
        ({ volume, path, target, node_id }) =>
          node_id === file.node && mounts.some((mount) => mount.source === (volume || path) && mount.target === target),
      );
      const result = isAdvised && file.spec !== service.spec ? this.deploy(store, file, 'user', now) : undefined;
      if (result && listAwaited(result.store).length > 0)
        throw new Violation('way out', `the task still waits after a deploy of "${file.title}"`);
    }
  }

  assign(store: StoreState, service: Service, file: StackFile): StoreState {
    return this.#cacheStore(store, 'assign', () => {
      const task = buildTask(service, file);
      // The volume tracker has bound the service to the records of its volumes by now.
      const bindings = store.volumes.flatMap((volume): StoreChange | [] =>
        writesToVolume(task, volume.name) && !volume.services.includes(task.service_name)
          ? {
              action: 'update',
              kind: 'volume',
              object: { ...volume, services: [...volume.services, task.service_name].sort() },
            }
          : [],
      );
      const bound = this.stores.commit(store, bindings);
      const object = { ...task, ...getDataFields(task, this.stores.getView(bound)) };
      return this.stores.commit(bound, [{ action: 'create', kind: 'task', object }]);
    });
  }

  /** A task that has ended is removed. One that has run has left its volumes on the node. */
  updateTask(store: StoreState, id: string, step: 'ready' | 'stop' | 'exited' | 'rejected'): StoreState {
    return this.#cacheStore(store, `${step} ${id}`, () => {
      const task = must(
        store.tasks.find((each) => each.id === id),
        'the task',
      );
      if (step === 'stop')
        return this.stores.commit(store, [
          { action: 'update', kind: 'task', object: { ...task, desired_state: 'shutdown' } },
        ]);
      const object: Task = { ...task, status: { ...task.status, state: 'running' } };
      const volumes =
        step === 'rejected' ? [] : task.spec.container_spec.mounts.filter(({ type }) => type === 'volume');
      return this.stores.commit(store, [
        { action: step === 'ready' ? 'update' : 'remove', kind: 'task', object },
        ...recordVolumes(
          store,
          task.node_id,
          volumes.map(({ source }) => ({ volume: source, service: task.service_name })),
        ),
      ]);
    });
  }

  /** The node sends its description, and answers the survey of its volumes. */
  report(store: StoreState, id: string, journal: Journal, journalNumber: number): StoreState {
    return this.#cacheStore(store, `report ${id} ${journalNumber}`, () => {
      const node = must(
        store.nodes.find((each) => each.id === id),
        'the node',
      );
      const write_records: WriteRecord[] = journal.map(({ record }) => record);
      const object = { ...node, description: { ...must(node.description, 'a description'), write_records } };
      const next = this.stores.commit(store, [
        { action: 'update', kind: 'node', object },
        ...recordVolumes(store, id, write_records),
      ]);
      return this.stores.withUnsurveyed(
        next,
        next.unsurveyed.filter((each) => each !== id),
      );
    });
  }

  removeNode(store: StoreState, id: string): StoreState {
    return this.#cacheStore(store, `remove ${id}`, () => {
      const next = this.stores.commit(store, [
        ...store.tasks
          .filter((task) => task.node_id === id)
          .map((object) => ({ action: 'remove', kind: 'task', object }) as const),
        ...store.nodes
          .filter((node) => node.id === id)
          .map((object) => ({ action: 'remove', kind: 'node', object }) as const),
      ]);
      return this.stores.withUnsurveyed(
        next,
        next.unsurveyed.filter((each) => each !== id),
      );
    });
  }

  restore(backup: StoreState): StoreState {
    const time = Math.max(0, ...backup.services.map(({ created_at }) => parseTime(created_at))) + 1;
    return this.#cacheStore(backup, 'restore', () =>
      this.stores.withUnsurveyed(
        { ...backup, recoveredAt: formatRfc3339(time) },
        backup.nodes.map(({ id }) => id),
      ),
    );
  }
}

/** A service has one task at a time, so that has its id. */
const buildTask = ({ id, spec }: Service, { node }: StackFile): Task => ({
  ...TASK,
  id,
  service_id: id,
  service_name: spec.name,
  service_labels: spec.labels,
  slot: 1,
  node_id: node,
  spec: spec.task_template,
  desired_state: 'running',
  status: { ...TASK.status, state: 'assigned' },
});

function recordVolumes(
  store: StoreState,
  node_id: string,
  uses: readonly Pick<WriteRecord, 'volume' | 'service'>[],
): StoreChange[] {
  const added = uses.filter(({ volume }) => volume !== '' && !store.volumes.some(({ name }) => name === volume));
  return [...Map.groupBy(added, ({ volume }) => volume)].map(([name, users]) => {
    const services = users.map(({ service }) => service);
    return {
      action: 'create',
      kind: 'volume',
      object: { ...VOLUME, id: name, name, node_id, services, has_data: true },
    };
  });
}
