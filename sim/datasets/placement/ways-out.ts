/** Follows the advice in the errors of waiting tasks, as a user would, until the real scheduler assigns the task. */
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import { Violation } from '../ghost.js';
import type { StoreState } from '../store.js';
import { isReady, type PlacementManagers } from './managers.js';
import { findPinnedNode } from './scopes.js';

/** A wait may have several causes, and its error names only the first. */
const STEPS_MAX = 4;
/** Later than any change of the search. */
const RANK = 20;

export class WaysOut {
  readonly #managers: PlacementManagers;
  readonly #cache: (store: StoreState, key: string, compute: () => boolean) => boolean;

  constructor(managers: PlacementManagers) {
    this.#managers = managers;
    this.#cache = managers.stores.createCache<boolean>();
  }

  check(store: StoreState, { service_name: name }: Task): void {
    if (this.#ends(store, name, STEPS_MAX)) return;
    const { err } = this.#decide(this.#settle(store, name), name)?.status ?? {};
    throw new Violation('way out', `no advice ends the wait of ${name}: ${err || 'it has no error'}`);
  }

  #ends(stored: StoreState, name: string, steps: number): boolean {
    return this.#cache(stored, `${name} ${steps}`, () => {
      const store = this.#settle(stored, name);
      const task = this.#decide(store, name);
      if (task && task.node_id !== '') return true;
      if (!task || steps === 0) return false;
      // Docker's words for a service that no node suits name the cause, which is not its data.
      if (task.status.reason_code === 'no_node') return !store.nodes.some(({ id }) => takesTasks(store, id, task));
      return this.#listRemedies(store, task).some((apply) => this.#ends(apply(), name, steps - 1));
    });
  }

  /** Returns the store after what happens without a user: tasks stop where their node answers, and the service has one. */
  #settle(stored: StoreState, name: string): StoreState {
    const store = stored.tasks
      .filter((task) => !isDesiredToRun(task) && isReady(stored, task.node_id))
      .reduce(
        (each, { id, status }) => this.#managers.report(each, id, status.state === 'running' ? 'exited' : 'rejected'),
        stored,
      );
    const service = findService(store, name);
    return service ? this.#managers.createTask(store, service) : store;
  }

  #decide(store: StoreState, name: string): Task | undefined {
    const tasks = [...store.tasks, ...this.#managers.schedule(store).map(({ to }) => to)];
    return tasks.findLast((task) => task.service_name === name && isDesiredToRun(task));
  }

  #listRemedies(store: StoreState, { service_name: name, spec, status: { err } }: Task): (() => StoreState)[] {
    const managers = this.#managers;
    const onNode = /on node (h\d)/.exec(err)?.[1] ?? '';
    const others = store.nodes.flatMap(({ id }) => (id !== onNode && isReady(store, id) ? id : []));
    const copyFolder = (node: string): StoreState =>
      managers.deploy(managers.fillFolder(store, node), name, node, RANK);
    const remedies: [RegExp, (argument: string) => (() => StoreState)[]][] = [
      [/[Bb]ring the node back/, () => [() => managers.setState(store, onNode, 'ready')]],
      [
        /"swarm node update --availability active (h\d)"/,
        (node) => [() => managers.setAvailability(store, node, 'active')],
      ],
      [/"swarm node rm (h\d)"/, (node) => [() => managers.removeNode(store, node)]],
      [/"swarm volume use --empty /, () => [() => managers.discardVolume(store)]],
      [/"swarm volume move /, () => others.map((node) => () => managers.moveVolume(store, node))],
      [/copy \S+ to (h\d)/, (node) => [() => copyFolder(node)]],
      [/copy \S+ to NODE, add the constraint/, () => others.map((node) => () => copyFolder(node))],
      [/constraint node\.id.*remove that cause/, () => [() => managers.deploy(store, name, '', RANK)]],
      [/--accept older-data/, () => [() => managers.deploy(store, name, findPinnedNode(spec), RANK)]],
      [
        /If \w+ replaces (\w+), deploy with --prune/,
        (holder) =>
          store.services
            .filter((each) => each.spec.name === holder)
            .map((each) => () => managers.removeService(store, each)),
      ],
    ];
    return remedies.flatMap(([pattern, list]) => {
      const match = pattern.exec(err);
      return match ? list(match[1] ?? '') : [];
    });
  }
}

export const findService = ({ services }: StoreState, name: string): Service | undefined =>
  services.find(({ spec }) => spec.name === name);

/** Whether the node is up, is not drained, and meets the task's constraint. */
export const takesTasks = (store: StoreState, id: string, { spec }: Task): boolean =>
  isReady(store, id) &&
  [id, ''].includes(findPinnedNode(spec)) &&
  store.nodes.some((node) => node.id === id && node.spec.availability === 'active');
