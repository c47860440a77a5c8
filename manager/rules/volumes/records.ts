/**
 * Reconciles the cluster's records of one volume name with the services and tasks that mount it. Local volumes of the
 * same name may hold different data on different nodes, so each body of data has its own record, which names the node
 * with its true copy. A service is "bound" to a record if its tasks must run on that node. A service whose tasks
 * have separate copies is unbound, and each of its nodes gets a record of its own. A "split" copy has diverged from the true copy. `survey:
 * 'due'` makes the leader ask the nodes which of them have the volume. Pure.
 */
import { limits } from '../../../lib/limits.js';
import { isReproducibleVolume } from '../../../model/project/mounts.js';
import { isJob } from '../../../model/service/mode.js';
import { fitsPlacement } from '../../../model/service/placement.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { hasStarted, isAtLeast, isTerminal, isDesiredToRun } from '../../../model/task/state.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import {
  listBoundVolumeNames,
  mayMissWrites,
  resolveOnLossPolicy,
  resolveSharing,
  sharesVolumeName,
} from '../../../model/volume/binding.js';
import {
  findCopyOnNode,
  hasBoundServices,
  isServiceBoundTo,
  invalidateUserCopy,
  markSplit,
  withMergedCopies,
  withoutTrueCopy,
} from '../../../model/volume/copies.js';
import {
  listNodeIndependentVolumeNames,
  resolveNodeIndependentVolumeName,
  writesToVolume,
  type MountingTask,
} from '../../../model/volume/names.js';
import { buildSlotTask } from '../../../model/volume/policy.js';
import { computeMountPurpose } from '../../../model/volume/purpose.js';
import { chooseSharedRecord } from '../../../model/volume/sharing.js';
import { makeVolume, isSameMessage } from '../../../proto/objects.js';
import type { Service, Task, Volume, VolumeCopy } from '../../../proto/types.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { hasCrashed } from '../tasks/restart.js';
import { listSlotAnonymousVolumes } from '../tasks/anonymous-volumes.js';
import { findCreatorStack, mayMount } from './creator.js';
import { findFreeId, hasUsedTrueCopy, formatNodeName, listTasksOnTrueCopy } from './find.js';
import { mergeVolumePolicies, listBackupSetStacks, type VolumeConsumer, findDefaultCoverage } from './policy.js';
import { isWorthKeeping } from './retention.js';
import { withSecondaryBackups } from './secondary-backups.js';
import { withWriteGap } from './write-gap.js';

/** A service that mounts the volume. */
interface MountingService extends VolumeConsumer {
  /** The service's tasks that mount the volume, oldest first. */
  tasks: readonly Task[];
  /** Whether the service's tasks go to a true copy. Otherwise each task uses the copy on its own node. */
  isBound: boolean;
  /** Whether several tasks of the service may use one true copy at the same time. */
  shares: boolean;
  /** Whether each node has a copy for the service, and none is worth more than another (`Service.separate_volumes`). */
  isSeparate: boolean;
  /** Whether the volume is in the service's current spec. Otherwise only tasks of an earlier version mount it. */
  isInSpec: boolean;
}

/** Returns the changes for the records of this name. `now` is an RFC 3339 time. */
export function reconcileVolumeRecords(view: StoreView, name: string, now: string): StoreChange[] {
  const stored = [...view.volumes.byName(name)];
  const records = new VolumeRecordSet(view, name, stored);
  const mountingServices = listMountingServices(view, name, stored);
  const [bound, unbound] = [
    mountingServices.filter(({ isBound }) => isBound),
    mountingServices.filter(({ isBound }) => !isBound),
  ];
  for (const mountingService of unbound) records.unbind(mountingService);
  records.bindSharers(mountingServices);
  const rebound = bound.filter(({ service }) => records.rebind(service));
  for (const mountingService of bound) if (!isJob(mountingService.service.spec)) records.bindService(mountingService);
  for (const { tasks, isSeparate } of unbound)
    for (const task of tasks) if (hasStarted(task)) records.recordOwnCopy(task, isSeparate);
  for (const mountingService of bound)
    if (isJob(mountingService.service.spec)) records.bindJob(mountingService, unbound);
  records.refresh(mountingServices, now);
  for (const mountingService of mountingServices.some(({ isSeparate }) => isSeparate) ? [] : bound)
    records.absorbReplicaCopies(
      mountingService.service,
      mountingService.shares || rebound.includes(mountingService),
      now,
    );
  return diffRecords(
    stored,
    records.all.filter((one) => isWorthKeeping(view, one, records.all)),
  );
}

/**
 * Returns an unused record as if the idle services that mount it were bound to it, with their policy. Records are
 * derived from tasks, so a service that was deployed with 0 replicas is in no record. But a restore needs its image,
 * its `load` command (which reads a dump) and its constraints.
 */
export function withIdleServices(view: StoreView, volume: Volume): Volume {
  if (volume.in_use) return volume;
  const records = [...view.volumes.byName(volume.name)];
  const idle = [...view.services.values()]
    .filter(
      (service) => shouldHaveNoTasks(service) && !records.some((each) => isServiceBoundTo(each, service.spec.name)),
    )
    .filter((service) =>
      listBoundVolumeNames(buildSlotTask(service.spec, 1, service.id), resolveSharing(service)).includes(volume.name),
    );
  if (idle.length === 0) return volume;
  const joined = { ...volume, services: [...volume.services, ...idle.map(({ spec }) => spec.name)] };
  return refreshRecord(view, joined, listMountingServices(view, volume.name, [joined]));
}

/** The causes of a split copy that may only be the copy of another replica. */
const REPLICA_CAUSES: readonly VolumeCopy['cause'][] = ['replica', 'found', 'guessed'];

/** A mutable working copy of all records of one volume name. */
class VolumeRecordSet {
  readonly all: Volume[];
  readonly #view: StoreView;
  readonly #name: string;

  constructor(view: StoreView, name: string, stored: readonly Volume[]) {
    this.all = [...stored];
    this.#view = view;
    this.#name = name;
  }

  /** Unbinds a service that now has several tasks. If it is to return, the record remembers it in `spread_services`. */
  unbind({ service, isSeparate }: MountingService): void {
    if (isSeparate) return this.#removeService(service);
    const { name } = service.spec;
    const volume = this.#findByService(name);
    if (!volume) return;
    const spread_services = [...volume.spread_services, name].slice(-limits.volume_former_services_max);
    this.#put({ ...volume, services: without(volume.services, name), spread_services });
  }
  /** Binds a service that has one task again to the copy that it had before. Returns whether there is such a copy. */
  rebind(service: Service): boolean {
    const { name } = service.spec;
    const volume = this.all.find(({ spread_services }) => spread_services.includes(name));
    if (volume) this.#bind({ ...volume, spread_services: without(volume.spread_services, name) }, service);
    return volume !== undefined;
  }

  /**
   * Binds all services whose tasks share the volume to one record. `absorbReplicaCopies` handles the other copies that they have
   * used.
   */
  bindSharers(mountingServices: readonly MountingService[]): void {
    const sharers = mountingServices.filter(({ shares, service }) => shares && !isJob(service.spec));
    const [first] = sharers;
    if (!first) return;
    for (const { service, tasks } of sharers)
      if (!this.#findByService(service.spec.name))
        for (const task of tasks.filter(hasStarted)) this.recordOwnCopy(task);
    const mountings = mountingServices.map(({ service, sample, shares, tasks }) => ({
      name: service.spec.name,
      writes: writesToVolume(sample, this.#name),
      shares,
      tasks,
    }));
    const chosen =
      chooseSharedRecord(mountings, {
        records: this.all,
        getNode: ({ node_id }) => this.#view.nodes.get(node_id),
        isPlaceable: (volume) => sharers.some(({ service }) => this.#suitsService(volume, service)),
      }) ?? this.#create(first.service.spec.name, undefined);
    this.#put(chosen);
    for (const { service } of sharers) {
      if (this.#findByService(service.spec.name)?.id === chosen.id) continue;
      this.#removeService(service);
      this.#bind(this.all.find(({ id }) => id === chosen.id) ?? chosen, service);
    }
  }

  /**
   * Binds a service to a record. A service that has run with the volume stays with the data that it had. Any other
   * service shares an existing record if its constraints allow that. If they do not, as for two databases that are
   * pinned to two nodes, it gets separate data.
   */
  bindService({ service, tasks }: MountingService): void {
    // After a scale-down to one task, the service's data node is only known once the orchestrator has chosen that task.
    const slots = new Set(tasks.filter(isDesiredToRun).map(({ slot }) => slot)).size;
    if (this.#findByService(service.spec.name) || slots > Math.max(1, service.spec.mode.replicated?.replicas ?? 1))
      return;
    const dataNodeId = findTasksDataNode(tasks);
    const suitable = dataNodeId === undefined ? this.all.filter((volume) => this.#suitsService(volume, service)) : [];
    const volume =
      dataNodeId === undefined ? this.#pickBest(suitable) : this.all.find(({ node_id }) => node_id === dataNodeId);
    this.#bind(volume ?? this.#create(service.spec.name, dataNodeId), service);
  }

  /**
   * Binds a job to a record. A job exists to work on the data of services, so it follows them, wherever it has run
   * before.
   */
  bindJob({ service, tasks }: MountingService, unbound: readonly MountingService[]): void {
    const current = this.#findByService(service.spec.name);
    const isServed = (volume: Volume): boolean =>
      volume.services.some((name) => this.#isService(name)) ||
      unbound.some((mountingService) =>
        mountingService.tasks.some((task) => task.node_id === volume.node_id && this.#isServing(task)),
      );
    if (current && (isServed(current) || tasks.some((task) => task.node_id !== '' && !isTerminal(task.status.state))))
      return;
    const prefer = (volumes: Volume[]): Volume | undefined =>
      this.#pickBest(volumes.filter((volume) => this.#suitsService(volume, service))) ?? this.#pickBest(volumes);
    const volume =
      prefer(this.all.filter(isServed)) ??
      current ??
      prefer(this.all.filter(({ services }) => !services.some((name) => this.#hasDisjointNodes(name, service))));
    if (current && volume === current) return;
    this.#removeService(service);
    this.#bind(volume ?? this.#create(service.spec.name, findTasksDataNode(tasks)), service);
  }

  /** Records the copy that an unbound task has created on its node, or has taken over by writing to it. */
  recordOwnCopy(task: Task, isSeparate = false): void {
    const { node_id: nodeId } = task;
    const record = this.all.find((volume) => volume.node_id === nodeId || findCopyOnNode(volume, nodeId));
    const copy = record && findCopyOnNode(record, nodeId);
    const takesOver =
      copy &&
      isDesiredToRun(task) &&
      (copy.state === 'split' ? isSeparate && REPLICA_CAUSES.includes(copy.cause) : writesToVolume(task, this.#name));
    if (
      !this.#view.nodes.get(nodeId) ||
      (record && (!takesOver || !volumeAllows(this.#view, record, 'change of records')))
    )
      return;
    if (record) this.#put({ ...record, copies: record.copies.filter((each) => each !== copy) });
    const id = findFreeId(`${this.#name}@${formatNodeName(this.#view, nodeId)}`, this.#isIdTaken);
    this.#put(makeVolume({ id, name: this.#name, node_id: nodeId, generation: 1, has_data: true, survey: 'due' }));
  }

  refresh(mountingServices: readonly MountingService[], now: string): void {
    for (const volume of this.all)
      this.#put(withWriteGap(this.#view, refreshRecord(this.#view, volume, mountingServices), mountingServices, now));
  }

  /**
   * Turns the records that the service's other tasks have left behind into split copies of its record, since they have
   * writes that its true copy lacks. A copy on a node that its constraints exclude may be another service's data, so it
   * is only absorbed if this service has had several tasks.
   */
  absorbReplicaCopies(service: Service, hadSeveralTasks: boolean, now: string): void {
    for (const other of this.all) {
      const bound = this.#findByService(service.spec.name);
      const { node_id, in_use, has_driver } = other;
      if (!bound || bound.node_id === '' || bound.node_id === node_id || bound.has_driver || isJob(service.spec))
        continue;
      if (hasBoundServices(other) || in_use || has_driver || !this.#view.nodes.get(node_id)) continue;
      if (!volumeAllows(this.#view, other, 'change of records')) continue;
      if (!hadSeveralTasks && !this.#suitsService(other, service)) continue;
      this.#put(withMergedCopies(bound, other, markSplit('replica'), now));
      this.#put({ ...withoutTrueCopy(other, now), copies: [] });
    }
  }

  #create(service: string, dataNodeId: string | undefined): Volume {
    const id = this.#isIdTaken(this.#name) ? findFreeId(`${this.#name}@${service}`, this.#isIdTaken) : this.#name;
    const place = dataNodeId === undefined ? {} : { node_id: dataNodeId, generation: 1, has_data: true };
    return makeVolume({ id, name: this.#name, survey: 'due', ...place });
  }
  readonly #isIdTaken = (id: string): boolean =>
    this.#view.volumes.get(id) !== undefined || this.all.some((volume) => volume.id === id);

  #bind(volume: Volume, { spec }: Service): void {
    const former = volume.services.filter((name) => !this.#view.services.byName(name));
    const forgotten = former.slice(0, -limits.volume_former_services_max);
    this.#put({ ...volume, services: [...volume.services.filter((name) => !forgotten.includes(name)), spec.name] });
  }
  #removeService({ spec: { name } }: Service): void {
    for (const volume of this.all.filter((each) => isServiceBoundTo(each, name))) {
      const { services, spread_services } = volume;
      this.#put({ ...volume, services: without(services, name), spread_services: without(spread_services, name) });
    }
  }
  #findByService(service: string): Volume | undefined {
    return this.all.find(({ services }) => services.includes(service));
  }
  #put(volume: Volume): void {
    const index = this.all.findIndex(({ id }) => id === volume.id);
    this.all[index < 0 ? this.all.length : index] = volume;
  }

  /** Whether the service may run where the true copy is, or where the record's services would put it. */
  #suitsService(volume: Volume, service: Service): boolean {
    const dataNode = this.#view.nodes.get(volume.node_id);
    if (dataNode) return fitsPlacement(dataNode, service);
    return !volume.services.some((name) => this.#hasDisjointNodes(name, service));
  }
  /** Whether both services have eligible nodes, but none in common. */
  #hasDisjointNodes(name: string, service: Service): boolean {
    const other = this.#view.services.byName(name);
    if (!other) return false;
    const nodes = [...this.#view.nodes.values()];
    const serviceNodes = nodes.filter((node) => fitsPlacement(node, service));
    return (
      serviceNodes.length > 0 &&
      nodes.some((node) => fitsPlacement(node, other)) &&
      !serviceNodes.some((node) => fitsPlacement(node, other))
    );
  }
  /** Prefers the data of a bound service, then a node that is ready. */
  #pickBest(volumes: readonly Volume[]): Volume | undefined {
    const rank = ({ services, node_id }: Volume): number =>
      (services.length > 0 ? 2 : 0) + (this.#view.nodes.get(node_id)?.status.state === 'ready' ? 1 : 0);
    return volumes.toSorted((a, b) => rank(b) - rank(a))[0];
  }
  #isService(name: string): boolean {
    const spec = this.#view.services.byName(name)?.spec;
    return spec !== undefined && !isJob(spec);
  }
  #isServing(task: Task): boolean {
    const isUp = this.#view.nodes.get(task.node_id)?.status.state === 'ready';
    return isUp && task.job_iteration === null && task.status.state === 'running' && isDesiredToRun(task);
  }
}

function listMountingServices(view: StoreView, name: string, stored: readonly Volume[]): MountingService[] {
  const tasks = Map.groupBy(view.tasks.byVolume(name), (task) => task.service_id);
  const listed = stored
    .flatMap(({ services, spread_services }) => [...services, ...spread_services])
    .flatMap((each) => view.services.byName(each)?.id ?? []);
  return [...new Set([...tasks.keys(), ...listed])].flatMap((id) => {
    const service = view.services.get(id);
    if (!service) return [];
    const serviceTasks = tasks.get(id) ?? [];
    const nextTask = buildNextTask(view, service, serviceTasks, stored[0]);
    // A task that shows how the service mounts the volume. During an update, only old tasks may still have the volume.
    const isInSpec = listNodeIndependentVolumeNames(nextTask).includes(name);
    const representativeTask = isInSpec ? nextTask : serviceTasks.findLast(isDesiredToRun);
    if (!representativeTask) return [];
    // A copy that has only files uploaded by a deploy can be recreated, so its tasks leave no trace in the records.
    const hasData = ({ status, node_id }: Task): boolean =>
      status.written_volumes.includes(name) || stored.some((volume) => volume.node_id === node_id);
    const hasOnlyUploadedFiles = isReproducibleVolume(representativeTask, service.spec, name);
    const relevantTasks = hasOnlyUploadedFiles
      ? serviceTasks.filter((task) => hasData(task) || (isDesiredToRun(task) && mayMissWrites(task, view)))
      : serviceTasks;
    if (hasOnlyUploadedFiles && relevantTasks.length + stored.length === 0) return [];
    const spec = resolveSharing(service);
    const isBound = listBoundVolumeNames(representativeTask, spec).includes(name);
    return [
      {
        service,
        tasks: relevantTasks,
        sample: representativeTask,
        isBound,
        isInSpec,
        isSeparate: service.separate_volumes.some(
          (source) => resolveNodeIndependentVolumeName(source, representativeTask) === name,
        ),
        shares: isBound && sharesVolumeName(spec, name, representativeTask),
      },
    ];
  });
}

/** Returns a stand-in for the service's next task in the slot that has the volume. */
function buildNextTask(view: StoreView, { id, spec }: Service, tasks: readonly Task[], record?: Volume): MountingTask {
  const slot = record?.anonymous?.slot ?? tasks.at(-1)?.slot ?? 1;
  const task = buildSlotTask(spec, slot, id);
  const hasSlot = slot <= (spec.mode.replicated?.replicas || 1) || tasks.some(isDesiredToRun);
  if (!record?.anonymous || !hasSlot) return task;
  return { ...task, anonymous_volumes: listSlotAnonymousVolumes(view, spec, { slot, node_id: record.node_id }) };
}

const without = (names: readonly string[], name: string): string[] => names.filter((each) => each !== name);

/**
 * Returns the node on which the tasks have their data: where one runs or is about to, or else where the last one of the
 * first slot ran, since that slot is filled next.
 */
function findTasksDataNode(tasks: readonly Task[]): string | undefined {
  const first = Math.min(...tasks.filter(hasStarted).map(({ slot }) => slot));
  const started = tasks.filter((task) => task.slot === first && hasStarted(task));
  const placed = tasks.filter(
    (task) => isDesiredToRun(task) && isAtLeast(task.status.state, 'assigned') && !isTerminal(task.status.state),
  );
  const task =
    placed.findLast(hasStarted) ?? placed.at(-1) ?? started.findLast((one) => !hasCrashed(one)) ?? started.at(-1);
  return task?.node_id;
}

/**
 * Returns the record, updated from the current state of its services and tasks. `bypassed` means that all tasks of a
 * formerly bound service are on other nodes.
 */
function refreshRecord(view: StoreView, volume: Volume, allMountingServices: readonly MountingService[]): Volume {
  const isHere = ({ node_id }: Task): boolean => node_id !== '' && node_id === volume.node_id;
  const spread_services = volume.node_id === '' ? [] : volume.spread_services;
  const isUnbound = ({ spec }: Service): boolean => spread_services.includes(spec.name);
  const mountingServices = allMountingServices.filter(({ service, tasks, isBound }) =>
    isBound ? volume.services.includes(service.spec.name) : isUnbound(service) || tasks.some(isHere),
  );
  const in_use = mountingServices.length > 0;
  const isUp = view.nodes.get(volume.node_id)?.status.state === 'ready';
  const isWritten = isUp && listTasksOnTrueCopy(view, volume).some((task) => isDesiredToRun(task) && hasStarted(task));
  const copies = volume.copies.filter(({ node_id }) => view.nodes.get(node_id));
  const creator = volume.creator || findCreatorStack(mountingServices, volume.name);
  const permittedServices = mountingServices.filter((mountingService) =>
    mayMount(mountingService, { name: volume.name, creator }),
  );
  // A spec has no policy for a volume that it has dropped, but old tasks write to it for as long as the update waits.
  const isInAnySpec = mountingServices.some(({ isInSpec }) => isInSpec);
  const policy = isInAnySpec ? mergeVolumePolicies(view, permittedServices, volume.name) : volume.policy;
  const waitsForData = volume.has_data && resolveOnLossPolicy({ policy }, view.cluster()) !== 'empty';
  const bypassesTrueCopy = ({ service, tasks }: MountingService): boolean => {
    const desiredTasks = tasks.filter(isDesiredToRun);
    const isRemote = (task: Task): boolean => task.node_id !== '' && !isHere(task);
    return isUnbound(service) && !isJob(service.spec) && desiredTasks.length > 0 && desiredTasks.every(isRemote);
  };
  // The record of an unbound task's copy is created with `has_data`. If that is false now, the copy was removed after
  // the terminated tasks ran, so they do not count.
  const hasWrittenData = ({ tasks }: MountingService): boolean =>
    tasks.some((task) => hasUsedTrueCopy(task, volume) && (hasBoundServices(volume) || !isTerminal(task.status.state)));
  const next: Volume = {
    ...volume,
    spread_services,
    bypassed: waitsForData && mountingServices.some(bypassesTrueCopy),
    in_use,
    // While nothing used the volume, somebody may have removed it in the engine, so the nodes are surveyed again.
    survey: in_use && !volume.in_use && volume.survey === 'done' ? 'due' : volume.survey,
    has_data: volume.has_data || mountingServices.some(hasWrittenData),
    copies: isWritten ? copies.map(invalidateUserCopy) : copies,
    policy,
    creator,
    stacks: listBackupSetStacks(view, permittedServices, volume.name),
    purposes: computePurposes(volume, mountingServices),
  };
  return withSecondaryBackups(view, next, findDefaultCoverage(view, permittedServices, volume.name));
}

/**
 * Returns the volume's "purposes": for each use of it, the image and the mount path. Earlier purposes are kept while
 * there is room, since the services of a stack are removed one by one.
 */
function computePurposes({ name, purposes }: Volume, mountingServices: readonly MountingService[]): string[] {
  const current = mountingServices.flatMap(({ service: { spec } }) =>
    spec.task_template.container_spec.mounts
      .filter(({ source }) => source === name)
      .map((one) => computeMountPurpose(spec, one)),
  );
  return [...new Set([...current.sort(), ...purposes])].slice(0, limits.volume_former_services_max).sort();
}

export function diffRecords(stored: readonly Volume[], next: readonly Volume[]): StoreChange[] {
  const written = next.flatMap((object): StoreChange[] => {
    const old = stored.find(({ id }) => id === object.id);
    return isSameMessage(old, object) ? [] : [{ action: old ? 'update' : 'create', kind: 'volume', object }];
  });
  const gone = stored.filter(({ id }) => !next.some((volume) => volume.id === id));
  return [...written, ...gone.map((object): StoreChange => ({ action: 'remove', kind: 'volume', object }))];
}
