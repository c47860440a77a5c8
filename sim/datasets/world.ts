/** The states of a scope, and the actions that lead from one to the next. An action throws if it breaks a rule. */
import { checkNoNewerWrites } from '../../agent/directories/older-data-guard.js';
import { must } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import type { Task } from '../../proto/types.js';
import {
  findMissing,
  FIRST_GHOST,
  forget,
  formatGhost,
  giveUp,
  isHoldJustified,
  Violation,
  type Ghost,
} from './ghost.js';
import { Journals, type Journal, type JournalEvent } from './journal.js';
import { Managers } from './managers.js';
import type { Bounds, Directories, Scope, StackFile } from './scopes.js';
import type { SearchSpace, Visitor } from './space.js';
import type { StoreState } from './store.js';

/** A task on its node. It stays until the managers have heard of its end. */
interface Container {
  task: Task;
  file: StackFile;
  phase: 'assigned' | 'started' | 'ready' | 'exited';
  /** What the managers could not know when they assigned it. */
  excused: Directories;
  /** A consent also covers what the running task still writes. */
  givenUp: Directories;
}

export interface State {
  store: StoreState;
  backup: StoreState | undefined;
  /** In the order of the scope's nodes. */
  journals: readonly Journal[];
  containers: readonly Container[];
  /** The file to which an automatic rollback would return. */
  previous: StackFile | undefined;
  ghost: Ghost;
  changes: number;
  faults: number;
}

/** The clock ticks only with a change, so an epoch is the rank of its change. The rules may add 1 to it. */
const getTime = ({ changes }: Pick<State, 'changes'>): Millis => 10 * (changes + 1);

export class World implements SearchSpace<State> {
  readonly managers: Managers;
  readonly #journals = new Journals();
  readonly #scope: Scope;
  readonly #bounds: Bounds;
  readonly #refusals = new Map<string, boolean>();

  constructor(scope: Scope, bounds: Bounds) {
    this.managers = new Managers(scope);
    this.#scope = scope;
    this.#bounds = bounds;
  }

  countStores(): number {
    return this.managers.stores.size;
  }

  /** The first task has started, and its node has said so. Without that, nothing would connect two names. */
  createState(): State {
    const { managers } = this;
    const file = must(this.#scope.files[0], 'a file');
    const deployed = must(
      managers.deploy(managers.createStore(), file, 'user', getTime({ changes: 0 })),
      'a deploy',
    ).store;
    const store = managers.assign(deployed, must(deployed.services[0], 'a service'), file);
    const container: Container = { ...this.#createContainer(must(store.tasks[0], 'a task'), 0), phase: 'started' };
    const journals = this.#scope.nodes.map(() => this.#journals.intern([]));
    const blank = { backup: undefined, previous: undefined, ghost: FIRST_GHOST, changes: 0, faults: 0 };
    const started = this.#record({ ...blank, store, journals, containers: [container] }, container, 'start');
    return this.#report(started, file.node) ?? started;
  }

  formatKey({ store, backup, journals, containers, previous, ghost, changes, faults }: State): string {
    const { stores } = this.managers;
    const parts = [stores.getNumber(store), backup && stores.getNumber(backup), formatGhost(ghost), changes, faults];
    if (previous) parts.push(this.#scope.files.indexOf(previous));
    for (const journal of journals) parts.push(this.#journals.getNumber(journal));
    for (const { task, phase, excused, givenUp } of containers)
      parts.push(stores.getObjectNumber(task), phase, excused, givenUp);
    return parts.join();
  }

  listActions(state: State, visit: Visitor<State>): void {
    visit('the scheduler assigns a task', () => this.#assign(state));
    for (const container of state.containers) this.#listTaskActions(state, container, visit);
    for (const { id } of state.store.nodes) visit(`${id} reports its records`, () => this.#report(state, id));
    if (state.changes < this.#bounds.changes) this.#listChanges(state, visit);
    if (state.faults < this.#bounds.faults) this.#listFaults(state, visit);
  }

  #listChanges(state: State, visit: Visitor<State>): void {
    const { managers } = this;
    const { store, previous } = state;
    const changes = state.changes + 1;
    const [now, current] = [getTime({ changes }), managers.findFile(store)];
    for (const file of this.#scope.files) {
      if (file === current || (current && isUnrelated(file, current))) continue;
      if (file.title === this.#scope.afterFault && state.faults === 0) continue;
      visit(`the user deploys "${file.title}"`, () => {
        const result = must(managers.deploy(store, file, 'user', now), 'a deploy');
        const mayRollBack = changes < this.#bounds.changes && file.spec && current?.spec && !isUnrelated(current, file);
        const next = { ...state, store: result.store, previous: mayRollBack ? current : undefined, changes };
        return result.questions.length > 0 ? withConsent(next, ~file.directories) : next;
      });
    }
    if (previous)
      visit(`the leader rolls back to "${previous.title}"`, () => {
        const result = managers.deploy(store, previous, 'rollback', now);
        if (!result) return undefined;
        this.#checkFound('rollback', findMissing(state.ghost, previous.directories, state.ghost.forgotten));
        return { ...state, store: result.store, previous: undefined, changes };
      });
    visit('the user accepts the older data', () => {
      if (!current || !managers.isHeld(store, now)) return undefined;
      return withConsent(
        { ...state, store: managers.accept(store, now), previous: undefined, changes },
        ~current.directories,
      );
    });
  }

  #listFaults(state: State, visit: Visitor<State>): void {
    const { store, backup, containers } = state;
    const faults = state.faults + 1;
    const isSettled = (): boolean => containers.every(({ phase }) => phase === 'ready') && this.#isReported(state);
    if (!backup && state.changes < this.#bounds.changes)
      visit('the managers are backed up', () => (isSettled() ? { ...state, backup: store } : undefined));
    if (backup && containers.length === 0)
      visit('the managers are restored', () => ({
        ...state,
        store: this.managers.restore(backup),
        backup: undefined,
        containers: backup.tasks.map((task) => ({ ...this.#createContainer(task, 0), phase: 'exited' })),
        previous: undefined,
        ghost: forget(state.ghost, (1 << this.#scope.directories.length) - 1),
        faults,
      }));
    for (const { id } of backup || store.nodes.length < 2 ? [] : store.nodes)
      visit(`${id} is lost`, () => ({
        ...state,
        store: this.managers.removeNode(store, id),
        journals: state.journals.with(this.#scope.nodes.indexOf(id), this.#journals.intern([])),
        containers: containers.filter(({ task }) => task.node_id !== id),
        faults,
      }));
  }

  #assign(state: State): State | undefined {
    const { store, containers, ghost } = state;
    const [service, file] = [store.services[0], this.managers.findFile(store)];
    if (!service || !file) return undefined;
    if (this.managers.isHeld(store, getTime({ changes: state.changes + 1 }))) {
      const knowsAll =
        containers.length === 0 && store.nodes.length === this.#scope.nodes.length && this.#isReported(state);
      if (knowsAll && !isHoldJustified(ghost, file.directories))
        throw new Violation('false hold', 'the task waits, although it lacks nothing');
      return undefined;
    }
    const isInTheWay = (other: Container): boolean =>
      other.task.service_name === service.spec.name || (other.file.directories & file.directories) !== 0;
    if (containers.some(isInTheWay) || !store.nodes.some(({ id }) => id === file.node)) return undefined;
    const next = this.managers.assign(store, service, file);
    const container = this.#createContainer(
      must(
        next.tasks.find(({ id }) => id === service.id),
        'the task',
      ),
      ghost.forgotten,
    );
    if (this.#isRefused(state, container) && this.#isReported(state))
      throw new Violation('way out', 'the node refuses each task, although the managers have its records');
    return { ...state, store: next, containers: [...containers, container] };
  }

  #createContainer(task: Task, excused: Directories): Container {
    const file = must(
      this.#scope.files.find(({ spec }) => spec?.task_template === task.spec),
      'the file',
    );
    return { task, file, phase: 'assigned', excused, givenUp: 0 };
  }

  #listTaskActions(state: State, container: Container, visit: Visitor<State>): void {
    const { managers } = this;
    const { store, ghost } = state;
    const { task, file, phase, excused, givenUp } = container;
    const name = `the task "${file.title}"`;
    const service = store.services.find(({ id }) => id === task.service_id);
    const advance = (next: Container['phase'], event?: JournalEvent): State => ({
      ...(event === undefined ? state : this.#record(state, container, event)),
      containers: state.containers.map((each) => (each === container ? { ...each, phase: next } : each)),
    });
    const end = (step: 'exited' | 'rejected'): State => ({
      ...state,
      store: managers.updateTask(store, task.id, step),
      containers: state.containers.filter((each) => each !== container),
    });
    if (phase === 'exited')
      return visit(`the managers hear of the end of ${name}`, () =>
        hasStartRecord(store, task) ? end('exited') : undefined,
      );
    const isCurrent = service?.spec === file.spec;
    if (service && !isCurrent)
      visit(`the orchestrator stops ${name}`, () => ({ ...state, store: managers.updateTask(store, task.id, 'stop') }));
    if (phase === 'assigned') {
      visit(`${name} ends before its start`, () => end('rejected'));
      visit(`${name} starts`, () => {
        if (this.#isRefused(state, container)) return undefined;
        // The task of a removed service gets no traffic.
        if (service) this.#checkFound('start', findMissing(ghost, file.directories, excused));
        // The loss has happened, and stopping the service would not undo it.
        return {
          ...advance('started', 'start'),
          ghost: { ...ghost, owed: ghost.owed & (file.directories | ~excused) },
        };
      });
      return;
    }
    visit(`${name} exits`, () => advance('exited', 'exit'));
    // Nothing is left that could take its directories from the service.
    if (isCurrent && state.changes === this.#bounds.changes && !state.backup) return;
    const kept = file.directories & ~givenUp;
    if (phase === 'started' && service)
      visit(`${name} becomes ready`, () => {
        // A session keeps its order, and the node has sent the record of the start before this status.
        const ready = advance('ready', 'ready');
        const next = this.#report(ready, task.node_id) ?? ready;
        const [served, exposed] = [ghost.served | file.directories, ghost.exposed | kept];
        return {
          ...next,
          store: managers.updateTask(next.store, task.id, 'ready'),
          ghost: { ...next.ghost, served, exposed },
        };
      });
    for (const [index, directory] of file.mounts.entries())
      visit(`${name} writes to ${this.#format(directory)}`, () => ({
        ...this.#record(state, container, index),
        ghost: {
          ...ghost,
          changed: ghost.changed | directory,
          owed: ghost.owed | (phase === 'ready' ? directory & kept : 0),
        },
      }));
    // Until the report, nobody can tell that the node has looked.
    visit(`the node looks at the files of ${name}, and reports`, () =>
      this.#report(this.#record(state, container, 'inspect'), task.node_id),
    );
  }

  #record(state: State, { task }: Container, event: JournalEvent): State {
    const number = this.managers.stores.getObjectNumber(task);
    // Until a fault, tasks end in the order of their epochs. Finer times would only multiply the states.
    const now = state.faults > 0 ? getTime(state) + 5 : task.data_epoch;
    const journal = this.#journals.apply(this.#getJournal(state, task.node_id), task, number, event, now);
    return { ...state, journals: state.journals.with(this.#scope.nodes.indexOf(task.node_id), journal) };
  }

  #getJournal({ journals }: State, node: string): Journal {
    return must(journals[this.#scope.nodes.indexOf(node)], 'a journal');
  }

  #report(state: State, node: string): State | undefined {
    const journal = this.#getJournal(state, node);
    const store = this.managers.report(state.store, node, journal, this.#journals.getNumber(journal));
    if (store === state.store) return undefined;
    const told = this.#scope.files.reduce((all, file) => (file.node === node ? all | file.directories : all), 0);
    return { ...state, store, ghost: { ...state.ghost, forgotten: state.ghost.forgotten & ~told } };
  }

  #isReported(state: State): boolean {
    return state.store.nodes.every(({ id }) => !this.#report(state, id));
  }

  /** The node's own check, just before the start. */
  #isRefused(state: State, { task }: Container): boolean {
    const journal = this.#getJournal(state, task.node_id);
    const key = `${this.managers.stores.getObjectNumber(task)} ${this.#journals.getNumber(journal)}`;
    return this.#refusals.getOrInsertComputed(key, () => {
      try {
        checkNoNewerWrites(
          task,
          journal.map(({ record }) => record),
        );
        return false;
      } catch (error) {
        if (error instanceof SwarmError) return true;
        throw error;
      }
    });
  }

  #checkFound(rule: 'start' | 'rollback', missing: Directories): void {
    if (missing) throw new Violation(rule, `it lacks the confirmed writes in ${this.#format(missing)}`);
  }

  #format(directories: Directories): string {
    return this.#scope.directories.filter((_, bit) => directories & (1 << bit)).join(' and ');
  }
}

/** No rule could know that a service without a mount is the same application as one with another name. */
const isUnrelated = ({ spec, directories }: StackFile, other: StackFile): boolean =>
  spec !== undefined && directories === 0 && spec.name !== other.spec?.name;

const withConsent = (state: State, left: Directories): State => ({
  ...state,
  ghost: giveUp(state.ghost, left),
  containers: state.containers.map((container) =>
    container.phase === 'exited'
      ? container
      : { ...container, givenUp: (container.givenUp | left) & container.file.directories },
  ),
});

/** The node sends it before any later status. Its last look at the files may come after the status of the end. */
const hasStartRecord = ({ nodes }: StoreState, { node_id, service_name, data_epoch, spec }: Task): boolean =>
  spec.container_spec.mounts.length === 0 ||
  nodes.some(
    ({ id, description }) =>
      id === node_id &&
      description?.write_records.some(
        ({ service, start_epoch }) => service === service_name && start_epoch >= data_epoch,
      ),
  );
