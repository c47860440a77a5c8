/**
 * Decides of which named volumes each node has its own copy without any question or alert, since no copy is worth more
 * than another: those for logs, caches and sessions, and those of replicas that Docker's client has created. The managers
 * store the result in `Service.separate_volumes`, so that it outlasts a scale to one replica or none. Pure.
 */
import type { Mount, Service, ServiceSpec, Volume } from '../../proto/types.js';
import { hasStatefulImage } from '../directories/programs.js';
import { isDatabasePath } from '../directories/servers.js';
import { toWorkload, type WorkloadMount } from '../directories/sharing.js';
import { isDisposablePath, isStorePath } from '../directories/stores.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { isSharedBy, isSoleUser, type SharingService } from './binding.js';
import { hasBoundServices } from './copies.js';
import { isNamedBySlot, resolveNodeIndependentVolumeName, type MountingTask } from './names.js';
import { buildFirstSlotTask } from './policy.js';
import { isTaskCachePath } from './shadows.js';

export interface CopyFacts {
  listRecords: (name: string) => Iterable<Volume>;
  /** At least the specifications that mount the source, also those that the same deploy is about to store. */
  listSpecs: (source: string) => Iterable<ServiceSpec>;
  /** Whether a node has found a database's files in the service's mount. */
  hasDatabase: (service: string, mount: WorkloadMount) => boolean;
}

export type DesiredService = Pick<Service, 'spec' | 'docker_semantics'>;

/** Returns the `separate_volumes` of the service. */
export function decideSeparateVolumes(
  { spec, docker_semantics }: DesiredService,
  stored: SharingService | undefined,
  facts: CopyFacts,
): string[] {
  if (!spec.mode.replicated || spec.quorum?.group) return [];
  const task = buildFirstSlotTask(spec);
  const sources = listLocalVolumes(spec.task_template);
  const listRecords = (source: string): Volume[] => [
    ...facts.listRecords(resolveNodeIndependentVolumeName(source, task) ?? ''),
  ];
  const needsOneCopy = (source: string): boolean =>
    asksForOneCopy(spec, source) || mayHoldDatabase(spec, source, facts);
  const isDisposable = (source: string): boolean =>
    isDisposableVolume(task, source) && !needsOneCopy(source) && !listDataVolumes(facts.listSpecs(source)).has(source);
  /** Replicas that stay on one node anyway gain nothing by copies, which a move of their data would leave behind. */
  const staysWithData = (): boolean =>
    sources.some(
      (source) =>
        !isNamedBySlot(source, task) &&
        !isDisposable(source) &&
        (needsOneCopy(source) ||
          stored?.shared_volumes.includes(source) ||
          hasSingleCopy(listRecords(source), spec.name)),
    );
  return sources.filter((source) => {
    const wasSeparate = stored?.separate_volumes.includes(source) ?? false;
    if (isSharedBy(spec, source) || (!wasSeparate && isSoleUser(spec, source, task))) return false;
    return isDisposable(source) || (docker_semantics && (wasSeparate || !staysWithData()));
  });
}

/** Whether the task uses the volume only for logs, caches or sessions, by its paths or its `x-cache-volumes`. */
export function isDisposableVolume(task: MountingTask, source: string): boolean {
  const { container_spec: container } = task.spec;
  const isDisposable = ({ target }: Mount): boolean =>
    isTaskCachePath(task, target) || (isDisposablePath(target) && !isStorePath(container, target));
  const mounts = container.mounts.filter((mount) => mount.source === source);
  return mounts.length > 0 && mounts.every(isDisposable);
}

/**
 * Returns the volumes in which some service keeps more than logs, caches and sessions. One service may have at
 * /tmp/files what another one writes to /app/uploads.
 */
export const listDataVolumes = (specs: Iterable<ServiceSpec>): Set<string> =>
  new Set(
    [...specs].flatMap((spec) =>
      spec.task_template.container_spec.mounts.flatMap(({ source, read_only }) =>
        read_only || isDisposableVolume(buildFirstSlotTask(spec), source) ? [] : source,
      ),
    ),
  );

/** These settings of a volume say that it has data, whatever its path. */
const asksForOneCopy = ({ volumes }: ServiceSpec, source: string): boolean =>
  volumes.some(
    ({ on_loss, ...policy }) =>
      policy.source === source &&
      (policy.shared_by_tasks || policy.backup !== null || on_loss === 'wait' || on_loss === 'restore'),
  );

/** Two replicas on one node would be two servers on the same files, and on two nodes they would diverge. */
function mayHoldDatabase(spec: ServiceSpec, source: string, { hasDatabase }: CopyFacts): boolean {
  const { container, mounts } = toWorkload(buildFirstSlotTask(spec), { spec });
  const isDatabase = (mount: WorkloadMount): boolean =>
    mount.dataPath !== undefined ||
    isDatabasePath(mount.target) ||
    hasStatefulImage(container) ||
    hasDatabase(spec.name, mount);
  return mounts.some((mount) => mount.source === source && mount.mayConflict && isDatabase(mount));
}

/** Sharing would serve only one of them. The copies of replicas become split when their service is scaled down. */
export const hasSeveralCopies = (records: readonly Volume[]): boolean =>
  records.filter(({ has_data }) => has_data).length > 1 ||
  records.some(({ copies }) => copies.some(({ state, cause }) => state === 'split' && cause === 'replica'));

/**
 * Whether the service has kept its data in one copy, continues a service that has, or joins replicas that share one.
 * Another service with one replica does not count: Docker's client creates a stack's services in any order.
 */
const hasSingleCopy = (records: readonly Volume[], service: string): boolean =>
  !hasSeveralCopies(records) &&
  records.some(
    (record) =>
      record.has_data &&
      hasBoundServices(record) &&
      (record.services.includes(service) || !record.in_use || record.policy.shared_by_tasks),
  );
