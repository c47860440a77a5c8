/**
 * The states of two services that want one directory. Any loop may propose any assignment, so only the store's refusals
 * keep the rules. What is judged here uses none of the product's code.
 */
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import { Violation } from '../ghost.js';
import type { Bounds } from '../scopes.js';
import type { SearchSpace, Visitor } from '../space.js';
import type { StoreState } from '../store.js';
import { findObject, isReady, PlacementManagers } from './managers.js';
import { findPinnedNode, NODES, SERVICES, type PlacementScope } from './scopes.js';
import { findService, takesTasks, WaysOut } from './ways-out.js';

/** A _place_ is one set of files: a node's id, or "shared". */
interface PlacementState {
  store: StoreState;
  /** The ids of the tasks whose containers run, whatever the managers have heard. Sorted. */
  running: readonly string[];
  /** By service, the place of its confirmed writes. */
  homes: Readonly<Record<string, string>>;
  /** By place, the last server that has confirmed writes there. */
  lastServers: Readonly<Record<string, string>>;
  changes: number;
  faults: number;
}

export class PlacementWorld implements SearchSpace<PlacementState> {
  readonly #managers: PlacementManagers;
  readonly #waysOut: WaysOut;
  readonly #scope: PlacementScope;
  readonly #bounds: Bounds;

  constructor(scope: PlacementScope, bounds: Bounds) {
    this.#managers = new PlacementManagers(scope);
    this.#waysOut = new WaysOut(this.#managers);
    this.#scope = scope;
    this.#bounds = bounds;
  }

  countStores(): number {
    return this.#managers.stores.size;
  }

  createState(): PlacementState {
    return this.#withTasks({
      store: this.#managers.createStore(),
      running: [],
      homes: {},
      lastServers: {},
      changes: 0,
      faults: 0,
    });
  }

  formatKey({ store, running, homes, lastServers, changes, faults }: PlacementState): string {
    const facts = [...SERVICES.map((name) => homes[name]), ...[...NODES, 'shared'].map((place) => lastServers[place])];
    return [this.#managers.stores.getNumber(store), ...facts, changes, faults, ...running].join();
  }

  listActions(state: PlacementState, visitRaw: Visitor<PlacementState>): void {
    const visit: Visitor<PlacementState> = (action, step) =>
      visitRaw(action, () => {
        const next = step();
        return next && this.#withTasks(next);
      });
    for (const task of state.store.tasks)
      if (task.node_id === '') this.#listAssignments(state, task, visit);
      else this.#listTaskActions(state, task, visit);
    if (state.changes < this.#bounds.changes) this.#listChanges(state, visit);
    this.#listNodeActions(state, visit);
  }

  /** A pending task commits nobody to anything, so the orchestrator creates it at once. */
  #withTasks(state: PlacementState): PlacementState {
    return {
      ...state,
      store: state.store.services.reduce((store, each) => this.#managers.createTask(store, each), state.store),
    };
  }

  #getPlace(node: string): string {
    return this.#scope.storage === 'shared' ? 'shared' : node;
  }
  #isServer({ service_name }: Task): boolean {
    return this.#scope.servers.includes(service_name);
  }

  #listAssignments(state: PlacementState, task: Task, visit: Visitor<PlacementState>): void {
    visit(`the scheduler decides about ${task.id}`, () => {
      this.#managers.schedule(state.store);
      this.#waysOut.check(state.store, task);
      return undefined;
    });
    for (const node of NODES.filter((id) => takesTasks(state.store, id, task)))
      visit(`a loop assigns ${task.id} to ${node}`, () => {
        const store = this.#managers.tryAssign(state.store, task, node);
        if (store === state.store) return undefined;
        this.#checkHome(state, task, node);
        this.#checkLastServer(state, task, node);
        return { ...state, store };
      });
  }

  /** A constraint to a node whose folder has files is the user's choice of those files. */
  #checkHome({ homes, store }: PlacementState, { service_name: name, spec }: Task, node: string): void {
    const home = homes[name];
    const isChosen = findPinnedNode(spec) === node && findObject(store.nodes, node).host_paths[0]?.content === 'files';
    if (home !== undefined && home !== this.#getPlace(node) && !isChosen)
      throw new Violation('home', `${name} would lack its confirmed writes on ${home}`);
  }

  #checkLastServer({ store, homes, lastServers }: PlacementState, task: Task, node: string): void {
    const place = this.#getPlace(node);
    const last = findService(store, lastServers[place] ?? '');
    if (!last || last.id === task.service_id || !this.#isServer(task) || homes[last.spec.name] !== place) return;
    const mayReturn = store.nodes.some(
      ({ id }) => this.#getPlace(id) === place && [id, ''].includes(findPinnedNode(last.spec.task_template)),
    );
    if (mayReturn) throw new Violation('displaced server', `${task.service_name} takes the files of ${last.spec.name}`);
  }

  #listTaskActions(state: PlacementState, task: Task, visit: Visitor<PlacementState>): void {
    const { store, running } = state;
    const { id, node_id, service_name } = task;
    const place = this.#getPlace(node_id);
    const isHeard = task.status.state === 'running';
    // A node that is cut off still starts the task that it has got, and has not heard of a stop.
    if (!running.includes(id))
      visit(`${id} starts`, () => {
        const rival = running
          .map((other) => findObject(store.tasks, other))
          .find(
            (other) => this.#getPlace(other.node_id) === place && [task, other].every((each) => this.#isServer(each)),
          );
        if (rival) throw new Violation('two servers', `${id} and ${rival.id} run on the files on ${place}`);
        return { ...state, running: [...running, id].sort() };
      });
    if (!isReady(store, node_id))
      return visit(`the orchestrator gives up ${id}`, () => ({ ...state, store: this.#managers.stopTask(store, id) }));
    if (running.includes(id) && !isHeard && isDesiredToRun(task))
      visit(`${id} is heard to run, and confirms a write`, () => ({
        ...state,
        store: this.#managers.report(store, id, 'running'),
        homes: { ...state.homes, [service_name]: place },
        lastServers: this.#isServer(task) ? { ...state.lastServers, [place]: service_name } : state.lastServers,
      }));
    if (isHeard || !running.includes(id) || !isDesiredToRun(task))
      visit(`${id} ends`, () => ({
        ...state,
        store: this.#managers.report(store, id, running.includes(id) ? 'exited' : 'rejected'),
        running: running.filter((other) => other !== id),
      }));
  }

  #listChanges(state: PlacementState, visit: Visitor<PlacementState>): void {
    const managers = this.#managers;
    const { store } = state;
    const changes = state.changes + 1;
    const offer = (action: string, apply: () => StoreState): void =>
      visit(`the user ${action}`, () => ({ ...state, store: apply(), changes }));
    // The services differ only in their names, unless one is no server. So do the nodes.
    const isSymmetric = state.changes + state.faults === 0;
    for (const name of isSymmetric && this.#scope.servers.length > 1 ? ['a'] : SERVICES) {
      const service = findService(store, name);
      if (service) offer(`removes ${name}`, () => managers.removeService(store, service));
      for (const node of isSymmetric ? ['h1'] : ['', ...store.nodes.map(({ id }) => id)])
        if (!service || findPinnedNode(service.spec.task_template) !== node)
          offer(`deploys ${name} on ${node || 'any node'}`, () => managers.deploy(store, name, node, changes));
    }
    for (const { id, spec } of store.nodes.slice(0, isSymmetric ? 1 : undefined))
      if (spec.availability === 'active') offer(`drains ${id}`, () => managers.setAvailability(store, id, 'drain'));
  }

  #listNodeActions(state: PlacementState, visit: Visitor<PlacementState>): void {
    const managers = this.#managers;
    const { store } = state;
    for (const { id } of store.nodes.slice(0, state.changes + state.faults === 0 ? 1 : undefined)) {
      if (isReady(store, id)) {
        if (state.faults < this.#bounds.faults)
          visit(`${id} is cut off`, () => ({
            ...state,
            store: managers.setState(store, id, 'down'),
            faults: state.faults + 1,
          }));
        continue;
      }
      visit(`${id} returns`, () => ({ ...state, store: managers.setState(store, id, 'ready') }));
      visit(`the user switches ${id} off, and removes it`, () => ({
        ...state,
        store: managers.removeNode(store, id),
        running: state.running.filter((task) => findObject(store.tasks, task).node_id !== id),
        homes: Object.fromEntries(Object.entries(state.homes).filter(([, place]) => place !== id)),
      }));
    }
  }
}
