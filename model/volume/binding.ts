/**
 * Decides which tasks must run on the node that has the data of a local volume. Several nodes may have a volume of the
 * same name. The volume's record in the cluster store (`Volume`) names the node with the true copy. A service whose
 * tasks must run there is "bound" to the volume, and is listed in the record's `services`. Only volumes whose names
 * depend neither on the node nor on the task id are considered.
 */
import { makeVolumePolicy } from '../../proto/blank.js';
import type { Cluster, OnLoss, Service, ServiceSpec, Task, Volume } from '../../proto/types.js';
import { isReproducibleVolume } from '../project/mounts.js';
import { hasMounts, listAnonymousVolumeNames, listLocalVolumes, listTaskVolumes } from '../service/local-volumes.js';
import { isJob, getJobSize } from '../service/mode.js';
import { isAnonymousStore } from './anonymous-content.js';
import { isBuiltIn } from './built-in.js';
import {
  isNamedBySlot,
  resolveNodeIndependentVolumeName,
  listNodeIndependentVolumeNames,
  type MountingTask,
} from './names.js';
import { buildFirstSlotTask } from './policy.js';

/** The parts of the store that these rules read. */
export interface VolumeLookup {
  readonly volumes: { byName(name: string): Iterable<Volume> };
  cluster(): Cluster | undefined;
}

/** A volume whose true copy a task needs. */
export interface VolumeBinding {
  name: string;
  /**
   * Undefined if the leader has not created the record yet. The task must then wait, as it does while the leader asks
   * all nodes for their copies (the record's `survey`).
   */
  volume: Volume | undefined;
}

/**
 * Whether only one task of the service at a time uses the volume with this mount source. That is also true if each slot
 * has its own volume name.
 */
export function isSoleUser(spec: ServiceSpec, source: string, task: MountingTask): boolean {
  const { replicated, replicated_job: job } = spec.mode;
  if (!replicated && !job) return false;
  if (isNamedBySlot(source, task)) return true;
  if (!replicated) return Math.min(getJobSize(spec).concurrent, getJobSize(spec).completions) === 1;
  return !mayRunSeveralReplicas(spec);
}

export type SharingService = Pick<Service, 'spec' | 'shared_volumes' | 'separate_volumes'>;

/**
 * Returns the specification as if it had `x-shared`, true or false, wherever the managers have decided that. The
 * functions below expect this form. A single replica shares with nobody, so its successor still waits for it to stop.
 */
export function resolveSharing({ spec, shared_volumes: shared, separate_volumes }: SharingService): ServiceSpec {
  const sources = [...shared, ...separate_volumes];
  if (sources.length === 0 || !mayRunSeveralReplicas(spec)) return spec;
  const decided = sources.map((source) =>
    makeVolumePolicy({
      ...spec.volumes.find((policy) => policy.source === source),
      source,
      shared_by_tasks: shared.includes(source),
      separate_copies: !shared.includes(source),
    }),
  );
  return { ...spec, volumes: [...spec.volumes.filter(({ source }) => !sources.includes(source)), ...decided] };
}

/** Returns the mount sources of the volumes of which the replicas are meant to use the copy of whichever node they get. */
export function listCopiedVolumes(spec: ServiceSpec): string[] {
  const task = buildFirstSlotTask(spec);
  return spec.volumes.flatMap(({ source, separate_copies }) =>
    separate_copies && !isSoleUser(spec, source, task) && !isNamedBySlot(source, task) ? source : [],
  );
}

/** Whether the task has local data, and every other replica on its node has the same. */
export function hasOnlyCopiedVolumes(task: Task, service: SharingService): boolean {
  const [volumes, copied] = [listTaskVolumes(task), listCopiedVolumes(resolveSharing(service))];
  return volumes.length > 0 && volumes.every((source) => copied.includes(source));
}

/** Returns the mount sources of which each node has a copy by default. A single replica stays with its copy. */
export const listDefaultCopies = ({ spec, separate_volumes }: SharingService): string[] =>
  mayRunSeveralReplicas(spec) ? separate_volumes : [];

/**
 * Whether the task has local data for which its slot waits a while when the node goes down. A planned reboot must not
 * cost the uploads in an anonymous volume either.
 */
export function hasAwaitedVolumes(task: Task, service: SharingService, { isReboot = false } = {}): boolean {
  const ignored = listDefaultCopies(service);
  const anonymous_volumes = task.anonymous_volumes.filter((volume) => isReboot || isAnonymousStore(volume));
  return listTaskVolumes({ ...task, anonymous_volumes }).some((source) => !ignored.includes(source));
}

export const mayRunSeveralReplicas = ({ mode, autoscale }: ServiceSpec): boolean =>
  (mode.replicated?.replicas ?? 0) > 1 || Boolean(autoscale);

/**
 * Whether the service's tasks share one copy of the volume. The tasks of a global service cannot, since they run on all
 * nodes.
 */
export const isSharedBy = ({ mode, volumes }: ServiceSpec, source: string): boolean =>
  Boolean(mode.replicated ?? mode.replicated_job) &&
  volumes.some((policy) => policy.source === source && policy.shared_by_tasks);

/** Like `isSharedBy`, but takes the volume's name in the engine instead of the mount source. */
export const sharesVolumeName = (spec: ServiceSpec, name: string, task: MountingTask): boolean =>
  spec.volumes.some(
    ({ source }) => isSharedBy(spec, source) && resolveNodeIndependentVolumeName(source, task) === name,
  );

/**
 * Whether the service's tasks must run where the true copy is. Otherwise each node has its own copy, and tasks run on
 * any node.
 */
export const isBoundToVolume = (spec: ServiceSpec, source: string, task: MountingTask): boolean =>
  isSharedBy(spec, source) || isSoleUser(spec, source, task);

/** Returns the names of the volumes to which the task's service is bound. `spec` is the service's current spec. */
export function listBoundVolumeNames(task: MountingTask, spec: ServiceSpec): string[] {
  if (!hasMounts(task)) return [];
  const sources = listLocalVolumes(task.spec).filter((source) => isBoundToVolume(spec, source, task));
  if (spec.mode.replicated) sources.push(...listAnonymousVolumeNames(task));
  return [...new Set(sources.flatMap((source) => resolveNodeIndependentVolumeName(source, task) ?? []))];
}

/**
 * Whether tasks may have written to a volume without the cluster store knowing, because the store was restored from a
 * backup. Until the leader has asked all nodes for their volumes (`unsurveyed_nodes` is empty), an unassigned task must
 * not assume that a volume contains only uploaded files.
 */
export const mayMissWrites = (task: MountingTask & { node_id?: string }, view: VolumeLookup): boolean =>
  !task.node_id && (view.cluster()?.unsurveyed_nodes.length ?? 0) > 0;

/**
 * Whether the volume only contains local files that a deploy has uploaded (a "project volume"), so that any node can
 * create an identical copy.
 */
export const isUnwrittenProjectVolume = (task: Task, spec: ServiceSpec, name: string, view: VolumeLookup): boolean =>
  isReproducibleVolume(task, spec, name) &&
  !task.status.written_volumes.includes(name) &&
  [...view.volumes.byName(name)].length === 0;

/**
 * Returns the volumes whose true copies the task needs. A job that is not bound itself only needs the volumes to which
 * another service is bound. No task needs a volume that any node can recreate from the deploy's files, or one with a
 * driver, whose data every node may reach.
 */
export function listVolumeBindings(task: MountingTask, service: SharingService, view: VolumeLookup): VolumeBinding[] {
  if (!hasMounts(task)) return [];
  const spec = resolveSharing(service);
  const boundNames = listBoundVolumeNames(task, spec);
  return listNodeIndependentVolumeNames(task).flatMap((name): VolumeBinding[] => {
    const records = [...view.volumes.byName(name)];
    if (records.length === 0 && isReproducibleVolume(task, spec, name) && !mayMissWrites(task, view)) return [];
    const isServiceBound = boundNames.includes(name);
    const volume = records.find(({ services }) =>
      isServiceBound ? services.includes(spec.name) : services.length > 0,
    );
    if (volume?.has_driver && volume.survey === 'done') return [];
    return isServiceBound || (volume && isJob(spec) && spec.mode.replicated_job) ? [{ name, volume }] : [];
  });
}

/** Returns the records whose true copies the task uses on its node, whether it is bound to them or not. */
export function listVolumesUsedByTask(task: Task, view: Pick<VolumeLookup, 'volumes'>): Volume[] {
  if (task.node_id === '') return [];
  return listNodeIndependentVolumeNames(task).flatMap((name) =>
    [...view.volumes.byName(name)].filter(({ node_id }) => node_id === task.node_id),
  );
}

/**
 * Returns the effective policy for a task that cannot run on the node with its volume: `wait` for that node, `restore`
 * a backup on another node, or start there with an `empty` volume. `inherit` means that the volume sets no policy.
 * It then waits, unless the swarm has chosen `empty` and the volume has no `x-backup`. A shared volume never gets `empty`:
 * a task that left it would no longer see what the other tasks write. Neither does a volume with a PostgreSQL `standby`
 * server.
 */
export function resolveOnLossPolicy(
  { policy }: Pick<Volume, 'policy'>,
  cluster: Cluster | undefined,
): Exclude<OnLoss, 'inherit'> {
  if ((policy.shared_by_tasks || policy.standby) && policy.on_loss !== 'restore') return 'wait';
  if (policy.on_loss !== 'inherit') return policy.on_loss;
  return (policy.backup && !isBuiltIn(policy.backup)) || cluster?.spec.on_loss !== 'empty' ? 'wait' : 'empty';
}
