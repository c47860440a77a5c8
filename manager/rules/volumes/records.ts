/**
 * Reconciles the records of one volume name with the services and tasks that mount it. Each record stands for one body
 * of data, and names the node with its "true copy" (the authoritative one). A service is "bound" to a record if its
 * tasks must go to that copy. A service with several tasks is unbound, and each of its nodes gets a record of its own.
 * A "split" copy has diverged from the true copy. Pure.
 */
import { groupBy } from '../../../lib/group-by.js';
import { limits } from '../../../lib/limits.js';
import { OWNERS_LEVEL, PURPOSES_LEVEL } from '../../../model/features/table.js';
import { isReproducible } from '../../../model/project/mounts.js';
import { isJob } from '../../../model/service/mode.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { wantsNoTasks } from '../../../model/service/stopped.js';
import { isAtLeast, isTerminal, isWanted } from '../../../model/task/state.js';
import { admits } from '../../../model/volume/arbiter.js';
import { boundNamesOf, mayMissWrites, onLossOf, sharesName } from '../../../model/volume/binding.js';
import {
  copyOn,
  isFollowed,
  isUsedBy,
  outdated,
  split,
  withCopiesOf,
  withoutTrueCopy,
} from '../../../model/volume/copies.js';
import { volumeNamesOf, writesTo, type Mounter } from '../../../model/volume/names.js';
import { purposeOf } from '../../../model/volume/purpose.js';
import { recordToShare } from '../../../model/volume/sharing.js';
import { makeVolume, sameMessage } from '../../../proto/objects.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { clusterLevel } from '../objects/levels.js';
import { hasCrashed } from '../tasks/restart.js';
import { findCreator, mayMount } from './creator.js';
import { freeId, hasStarted, hasUsed, shownNode, tasksOn } from './find.js';
import { policyOf, stacksOf, type VolumeUser } from './policy.js';

/** A service that mounts the volume. */
interface User extends VolumeUser {
  /** The service's tasks that mount the volume, oldest first. */
  tasks: readonly Task[];
  /** Whether the service's tasks go to a true copy. Otherwise each task uses the copy on its own node. */
  isBound: boolean;
  /** Whether the service has `x-shared`, which lets several tasks use one true copy at the same time. */
  shares: boolean;
}

/** Returns the changes for the records of this name. `now` is an RFC 3339 time. */
export function trackVolume(view: StoreView, name: string, now: string): StoreChange[] {
  const stored = [...view.volumes.byName(name)];
  const records = new Records(view, name, stored);
  const users = usersOf(view, name, stored);
  const [bound, unbound] = [users.filter(({ isBound }) => isBound), users.filter(({ isBound }) => !isBound)];
  for (const { service } of unbound) records.spread(service);
  records.share(users);
  const returned = bound.filter(({ service }) => records.rejoin(service));
  for (const user of bound) if (!isJob(user.service.spec)) records.joinService(user);
  for (const { tasks } of unbound) for (const task of tasks) if (hasStarted(task)) records.noteOwnCopy(task);
  for (const user of bound) if (isJob(user.service.spec)) records.joinJob(user, unbound);
  records.refresh(users);
  for (const user of bound) records.gather(user.service, user.shares || returned.includes(user), now);
  return changesBetween(
    stored,
    records.all.filter((one) => isWorthKeeping(view, one, records.all)),
  );
}

/**
 * Returns an unused record as if the idle services that mount it were bound to it, with their policy. Records are
 * derived from tasks, so a service that was deployed with 0 replicas is in no record. But a restore needs its image,
 * its `load` command and its constraints.
 */
export function withIdleServices(view: StoreView, volume: Volume): Volume {
  if (volume.in_use) return volume;
  const records = [...view.volumes.byName(volume.name)];
  const idle = [...view.services.values()]
    .filter((service) => wantsNoTasks(service) && !records.some((each) => isUsedBy(each, service.spec.name)))
    .filter((service) => boundNamesOf(mounterOf(service, 1), service.spec).includes(volume.name));
  if (idle.length === 0) return volume;
  const joined = { ...volume, services: [...volume.services, ...idle.map(({ spec }) => spec.name)] };
  return refreshed(view, joined, usersOf(view, volume.name, [joined]));
}

/** A mutable working copy of all records of one volume name. */
class Records {
  readonly all: Volume[];
  readonly #view: StoreView;
  readonly #name: string;

  constructor(view: StoreView, name: string, stored: readonly Volume[]) {
    this.all = [...stored];
    this.#view = view;
    this.#name = name;
  }

  /** Unbinds a service that now has several tasks. The record remembers it in `spread_services`. */
  spread({ spec: { name } }: Service): void {
    const volume = this.#of(name);
    if (!volume) return;
    const spread_services = [...volume.spread_services, name].slice(-limits.volume_former_services_max);
    this.#put({ ...volume, services: without(volume.services, name), spread_services });
  }
  /** Binds a service that has one task again to the copy that it had before. Returns whether there is such a copy. */
  rejoin(service: Service): boolean {
    const { name } = service.spec;
    const volume = this.all.find(({ spread_services }) => spread_services.includes(name));
    if (volume) this.#join({ ...volume, spread_services: without(volume.spread_services, name) }, service);
    return volume !== undefined;
  }

  /**
   * Binds all services with `x-shared` to one record. `absorbReplicaCopies` handles the other copies that they have
   * used.
   */
  share(users: readonly User[]): void {
    const sharers = users.filter(({ shares, service }) => shares && !isJob(service.spec));
    const [first] = sharers;
    if (!first) return;
    for (const { service, tasks } of sharers)
      if (!this.#of(service.spec.name)) for (const task of tasks.filter(hasStarted)) this.noteOwnCopy(task);
    const mountings = users.map(({ service, sample, shares, tasks }) => ({
      name: service.spec.name,
      writes: writesTo(sample, this.#name),
      shares,
      tasks,
    }));
    const chosen =
      recordToShare(mountings, {
        records: this.all,
        nodeOf: ({ node_id }) => this.#view.nodes.get(node_id),
        suits: (volume) => sharers.some(({ service }) => this.#suits(volume, service)),
      }) ?? this.#create(first.service.spec.name, undefined);
    this.#put(chosen);
    for (const { service } of sharers) {
      if (this.#of(service.spec.name)?.id === chosen.id) continue;
      this.#leave(service);
      this.#join(this.all.find(({ id }) => id === chosen.id) ?? chosen, service);
    }
  }

  /**
   * Binds a service to a record. A service that has run with the volume stays with the data that it had. Any other
   * service shares an existing record if its constraints allow that. If they do not, as for two databases that are
   * pinned to two nodes, it gets separate data.
   */
  joinService({ service, tasks }: User): void {
    // After a scale-down to one task, the service's data node is only known once the orchestrator has chosen that task.
    const slots = new Set(tasks.filter(isWanted).map(({ slot }) => slot)).size;
    if (this.#of(service.spec.name) || slots > Math.max(1, service.spec.mode.replicated?.replicas ?? 1)) return;
    const home = homeOf(tasks);
    const known = home === undefined ? this.all.filter((volume) => this.#suits(volume, service)) : [];
    const volume = home === undefined ? this.#best(known) : this.all.find(({ node_id }) => node_id === home);
    this.#join(volume ?? this.#create(service.spec.name, home), service);
  }

  /**
   * Binds a job to a record. A job exists to work on the data of services, so it follows them, wherever it has run
   * before.
   */
  joinJob({ service, tasks }: User, unbound: readonly User[]): void {
    const own = this.#of(service.spec.name);
    const isServed = (volume: Volume): boolean =>
      volume.services.some((name) => this.#isService(name)) ||
      unbound.some((user) => user.tasks.some((task) => task.node_id === volume.node_id && this.#serves(task)));
    if (own && (isServed(own) || tasks.some((task) => task.node_id !== '' && !isTerminal(task.status.state)))) return;
    const prefer = (volumes: Volume[]): Volume | undefined =>
      this.#best(volumes.filter((volume) => this.#suits(volume, service))) ?? this.#best(volumes);
    const volume =
      prefer(this.all.filter(isServed)) ??
      own ??
      prefer(this.all.filter(({ services }) => !services.some((name) => this.#isApart(name, service))));
    if (own && volume === own) return;
    this.#leave(service);
    this.#join(volume ?? this.#create(service.spec.name, homeOf(tasks)), service);
  }

  /** Records the copy that an unbound task has created on its node, or has taken over by writing to it. */
  noteOwnCopy(task: Task): void {
    const { node_id: nodeId } = task;
    const known = this.all.find((volume) => volume.node_id === nodeId || copyOn(volume, nodeId));
    const copy = known && copyOn(known, nodeId);
    const takesOver = copy && copy.state !== 'split' && isWanted(task) && writesTo(task, this.#name);
    if (!this.#view.nodes.get(nodeId) || (known && (!takesOver || !admits(this.#view, known, 'change of records'))))
      return;
    if (known) this.#put({ ...known, copies: known.copies.filter((each) => each !== copy) });
    const id = freeId(`${this.#name}@${shownNode(this.#view, nodeId)}`, this.#isTaken);
    this.#put(makeVolume({ id, name: this.#name, node_id: nodeId, generation: 1, has_data: true, survey: 'due' }));
  }

  refresh(users: readonly User[]): void {
    for (const volume of this.all) this.#put(refreshed(this.#view, volume, users));
  }

  /**
   * Turns the records that the service's other tasks have left behind into split copies of its record, since they have
   * writes that its true copy lacks. A copy on a node that its constraints exclude may be another service's data, so it
   * is only absorbed if this service has had several tasks.
   */
  gather(service: Service, hadSeveral: boolean, now: string): void {
    for (const other of this.all) {
      const own = this.#of(service.spec.name);
      const { node_id, in_use, has_driver } = other;
      if (!own || own.node_id === '' || own.node_id === node_id || own.has_driver || isJob(service.spec)) continue;
      if (isFollowed(other) || in_use || has_driver || !this.#view.nodes.get(node_id)) continue;
      if (!admits(this.#view, other, 'change of records')) continue;
      if (!hadSeveral && !this.#suits(other, service)) continue;
      this.#put(withCopiesOf(own, other, split('replica'), now));
      this.#put({ ...withoutTrueCopy(other, now), copies: [] });
    }
  }

  #create(service: string, home: string | undefined): Volume {
    const id = this.#isTaken(this.#name) ? freeId(`${this.#name}@${service}`, this.#isTaken) : this.#name;
    const place = home === undefined ? {} : { node_id: home, generation: 1, has_data: true };
    return makeVolume({ id, name: this.#name, survey: 'due', ...place });
  }
  readonly #isTaken = (id: string): boolean =>
    this.#view.volumes.get(id) !== undefined || this.all.some((volume) => volume.id === id);

  #join(volume: Volume, { spec }: Service): void {
    const former = volume.services.filter((name) => !this.#view.services.byName(name));
    const forgotten = former.slice(0, -limits.volume_former_services_max);
    this.#put({ ...volume, services: [...volume.services.filter((name) => !forgotten.includes(name)), spec.name] });
  }
  #leave({ spec: { name } }: Service): void {
    for (const volume of this.all.filter((each) => isUsedBy(each, name))) {
      const { services, spread_services } = volume;
      this.#put({ ...volume, services: without(services, name), spread_services: without(spread_services, name) });
    }
  }
  #of(service: string): Volume | undefined {
    return this.all.find(({ services }) => services.includes(service));
  }
  #put(volume: Volume): void {
    const at = this.all.findIndex(({ id }) => id === volume.id);
    this.all[at < 0 ? this.all.length : at] = volume;
  }

  /** Whether the service may run where the true copy is, or where the record's services would put it. */
  #suits(volume: Volume, service: Service): boolean {
    const home = this.#view.nodes.get(volume.node_id);
    if (home) return fitsPlacement(home, service);
    return !volume.services.some((name) => this.#isApart(name, service));
  }
  /** Whether both services have eligible nodes, but none in common. */
  #isApart(name: string, service: Service): boolean {
    const other = this.#view.services.byName(name);
    if (!other) return false;
    const nodes = [...this.#view.nodes.values()];
    const own = nodes.filter((node) => fitsPlacement(node, service));
    return (
      own.length > 0 &&
      nodes.some((node) => fitsPlacement(node, other)) &&
      !own.some((node) => fitsPlacement(node, other))
    );
  }
  /** Prefers the data of a bound service, then a node that is ready. */
  #best(volumes: readonly Volume[]): Volume | undefined {
    const rank = ({ services, node_id }: Volume): number =>
      (services.length > 0 ? 2 : 0) + (this.#view.nodes.get(node_id)?.status.state === 'ready' ? 1 : 0);
    return volumes.toSorted((a, b) => rank(b) - rank(a))[0];
  }
  #isService(name: string): boolean {
    const spec = this.#view.services.byName(name)?.spec;
    return spec !== undefined && !isJob(spec);
  }
  #serves(task: Task): boolean {
    const isUp = this.#view.nodes.get(task.node_id)?.status.state === 'ready';
    return isUp && task.job_iteration === null && task.status.state === 'running' && isWanted(task);
  }
}

function usersOf(view: StoreView, name: string, stored: readonly Volume[]): User[] {
  const tasks = groupBy(view.tasks.byVolume(name), (task) => task.service_id);
  const listed = stored
    .flatMap(({ services, spread_services }) => [...services, ...spread_services])
    .flatMap((each) => view.services.byName(each)?.id ?? []);
  return [...new Set([...tasks.keys(), ...listed])].flatMap((id) => {
    const service = view.services.get(id);
    if (!service) return [];
    const all = tasks.get(id) ?? [];
    const present = mounterOf(service, all.at(-1)?.slot ?? 1);
    // During an update, only old tasks may still have the volume.
    const sample = volumeNamesOf(present).includes(name) ? present : all.findLast(isWanted);
    if (!sample) return [];
    // A copy that has only the project's files can be recreated, so its tasks leave no trace in the records.
    const hasData = ({ status, node_id }: Task): boolean =>
      status.written_volumes.includes(name) || stored.some((volume) => volume.node_id === node_id);
    const isLazy = isReproducible(sample, service.spec, name);
    const own = isLazy ? all.filter((task) => hasData(task) || (isWanted(task) && mayMissWrites(task, view))) : all;
    if (isLazy && own.length + stored.length === 0) return [];
    const isBound = boundNamesOf(sample, service.spec).includes(name);
    return [{ service, tasks: own, sample, isBound, shares: isBound && sharesName(service.spec, name, sample) }];
  });
}

const mounterOf = ({ id, spec }: Service, slot: number): Mounter => ({
  service_id: id,
  service_name: spec.name,
  service_labels: spec.labels,
  spec: spec.task_template,
  slot,
});

const without = (names: readonly string[], name: string): string[] => names.filter((each) => each !== name);

/**
 * Returns the node on which the tasks have their data: where one runs or is about to, or else where the last one of the
 * first slot ran, since that slot is filled next.
 */
function homeOf(tasks: readonly Task[]): string | undefined {
  const first = Math.min(...tasks.filter(hasStarted).map(({ slot }) => slot));
  const started = tasks.filter((task) => task.slot === first && hasStarted(task));
  const placed = tasks.filter(
    (task) => isWanted(task) && isAtLeast(task.status.state, 'assigned') && !isTerminal(task.status.state),
  );
  const task =
    placed.findLast(hasStarted) ?? placed.at(-1) ?? started.findLast((one) => !hasCrashed(one)) ?? started.at(-1);
  return task?.node_id;
}

/** Returns the record, updated from the current state of its services and tasks. */
function refreshed(view: StoreView, volume: Volume, all: readonly User[]): Volume {
  const isHere = ({ node_id }: Task): boolean => node_id !== '' && node_id === volume.node_id;
  const spread_services = volume.node_id === '' ? [] : volume.spread_services;
  const isSpread = ({ spec }: Service): boolean => spread_services.includes(spec.name);
  const users = all.filter(({ service, tasks, isBound }) =>
    isBound ? volume.services.includes(service.spec.name) : isSpread(service) || tasks.some(isHere),
  );
  const in_use = users.length > 0;
  const isUp = view.nodes.get(volume.node_id)?.status.state === 'ready';
  const isWritten = isUp && tasksOn(view, volume).some((task) => isWanted(task) && hasStarted(task));
  const copies = volume.copies.filter(({ node_id }) => view.nodes.get(node_id));
  const creator = volume.creator || (clusterLevel(view) < OWNERS_LEVEL ? '' : findCreator(users, volume.name));
  const entitled = users.filter((user) => mayMount(user, { name: volume.name, creator }));
  const policy = in_use ? policyOf(entitled, volume.name) : volume.policy;
  const isKept = volume.has_data && onLossOf({ policy }, view.cluster()) !== 'empty';
  const goesWithout = ({ service, tasks }: User): boolean => {
    const wanted = tasks.filter(isWanted);
    const isRemote = (task: Task): boolean => task.node_id !== '' && !isHere(task);
    return isSpread(service) && !isJob(service.spec) && wanted.length > 0 && wanted.every(isRemote);
  };
  // The record of an unbound task's copy is created with `has_data`. If that is false now, the copy was removed after
  // the terminated tasks ran, so they do not count.
  const hasFilled = ({ tasks }: User): boolean =>
    tasks.some((task) => hasUsed(task, volume) && (isFollowed(volume) || !isTerminal(task.status.state)));
  return {
    ...volume,
    spread_services,
    bypassed: isKept && users.some(goesWithout),
    in_use,
    // While nothing used the volume, somebody may have removed it in the engine, so the nodes are surveyed again.
    survey: in_use && !volume.in_use && volume.survey === 'done' ? 'due' : volume.survey,
    has_data: volume.has_data || users.some(hasFilled),
    copies: isWritten ? copies.map(outdated) : copies,
    policy,
    creator,
    stacks: stacksOf(entitled, volume.name),
    purposes: clusterLevel(view) < PURPOSES_LEVEL ? volume.purposes : purposesOf(volume, users),
  };
}

/**
 * Returns what the volume is used for (image and mount path). Earlier purposes are kept while there is room, since the
 * services of a stack are removed one by one.
 */
function purposesOf({ name, purposes }: Volume, users: readonly User[]): string[] {
  const present = users.flatMap(({ service: { spec } }) =>
    spec.task_template.container_spec.mounts.filter(({ source }) => source === name).map((one) => purposeOf(spec, one)),
  );
  return [...new Set([...present.sort(), ...purposes])].slice(0, limits.volume_former_services_max).sort();
}

/** A record is deleted when nothing uses it and no data is known, or when a bound service has taken over its copy. */
function isWorthKeeping(view: StoreView, volume: Volume, all: readonly Volume[]): boolean {
  const { node_id, in_use, has_data, copies, backup_status } = volume;
  if (!admits(view, volume, 'change of records')) return true;
  // A command that has tried to restore an unknown volume from a backup reads the result here. The next survey deletes
  // the record.
  if (volume.generation === 0 && volume.history.length > 0) return true;
  const isTakenOver = node_id !== '' && all.some((other) => other.node_id === node_id && isFollowed(other));
  if (!isFollowed(volume) && isTakenOver) return false;
  const hasNode = view.nodes.get(node_id) !== undefined;
  return in_use || (has_data && hasNode) || copies.length > 0 || backup_status.last_good_at !== '';
}

function changesBetween(stored: readonly Volume[], next: readonly Volume[]): StoreChange[] {
  const written = next.flatMap((object): StoreChange[] => {
    const old = stored.find(({ id }) => id === object.id);
    return sameMessage(old, object) ? [] : [{ action: old ? 'update' : 'create', kind: 'volume', object }];
  });
  const gone = stored.filter(({ id }) => !next.some((volume) => volume.id === id));
  return [...written, ...gone.map((object): StoreChange => ({ action: 'remove', kind: 'volume', object }))];
}
