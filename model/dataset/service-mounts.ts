/** Compares the mounts of one specification with the stored uses of directories. */
import type { ServiceSpec } from '../../proto/types.js';
import { isHostFolder, resolveDevice } from '../directories/directory.js';
import { holdsData, isStaticPath } from '../directories/state.js';
import {
  containsLocation,
  isSameLocation,
  listTrackedMounts,
  type DataLocation,
  type TrackedMount,
} from '../directories/write-records.js';
import { isDeclaredShared, isWithin } from '../host-paths/binds.js';
import { cleanPath } from '../host-paths/entries.js';
import { isReproducibleVolume } from '../project/mounts.js';
import type { MountingTask } from '../volume/names.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { isTaskCachePath } from '../volume/shadows.js';
import { listAllowedNodes } from '../warnings/volume-context.js';
import { findPathState, isLinkedFolder, type DataUse, type DataView } from './use.js';

export type MountedLocation = DataLocation & Pick<TrackedMount, 'target'>;

const mountsCache = new WeakMap<ServiceSpec, ServiceMounts>();

/** Cached, because every placement and every write of a specification reads them. */
export const getServiceMounts = (spec: ServiceSpec): ServiceMounts =>
  mountsCache.getOrInsertComputed(spec, () => new ServiceMounts(spec));

export class ServiceMounts {
  readonly spec: ServiceSpec;
  readonly all: readonly TrackedMount[];
  readonly writable: readonly TrackedMount[];
  readonly #task: MountingTask;

  constructor(spec: ServiceSpec) {
    this.spec = spec;
    this.#task = buildFirstSlotTask(spec);
    this.all = listTrackedMounts(this.#task);
    this.writable = this.all.filter(({ isWritable }) => isWritable);
  }

  findAt(target: string): TrackedMount | undefined {
    return this.all.find((mount) => mount.target === target);
  }
  findWritable(used: MountedLocation): TrackedMount | undefined {
    return this.writable.find((mount) => mount.target === used.target && isSameLocation(mount, used));
  }
  /** Returns the innermost writable mount above this one. */
  findOuter(inner: MountedLocation): TrackedMount | undefined {
    return this.writable.filter((mount) => isBelow(inner, mount)).sort((a, b) => b.target.length - a.target.length)[0];
  }

  /** Only this lets a user's change leave written files behind without a question. */
  isMarkedAsCache({ source, target }: Pick<TrackedMount, 'target'> & { source?: string }): boolean {
    return (
      isTaskCachePath(this.#task, target) ||
      this.spec.volumes.some((policy) => policy.source === source && policy.on_loss === 'empty')
    );
  }
  /** Whether a deploy can fill the volume again from the project's files. */
  isReproducible({ volume }: DataLocation): boolean {
    return isReproducibleVolume(this.#task, this.spec, volume);
  }
  /** Whether a program would keep anything but a cache at this target. */
  mayHoldData({ target }: MountedLocation): boolean {
    return holdsData(this.#task, target, false);
  }
  /** Whether the directory holds data whenever a task has had it. Most host folders have code, and many volumes pages. */
  holdsData(location: MountedLocation & { database?: string }): boolean {
    const { target, database } = location;
    const isFolder = isHostFolder(location) || this.isReproducible(location);
    return Boolean(database) || (holdsData(this.#task, target, isFolder) && !isStaticPath(target));
  }

  /** Whether `used` is the host folder that a deploy copies into the mount's project volume. */
  isOriginal(mount: DataLocation & MountedLocation, used: MountedLocation): boolean {
    const { project_mounts } = this.spec.task_template.container_spec;
    const project = project_mounts.find(({ volume }) => volume !== '' && volume === mount.volume);
    const suffix = project && cleanPath(`${project.path}/${mount.path}`);
    return (
      suffix !== undefined &&
      isHostFolder(used) &&
      (suffix === '/' ? used.target === mount.target : used.path.endsWith(suffix)) &&
      isSameLocation({ ...used, data_folder: mount.data_folder }, used)
    );
  }

  /**
   * Returns a test for the uses whose files a task would find. A host folder on a node that the constraints exclude is
   * still found, through a user's copy, until the service has a folder of its own at that path on an allowed node.
   */
  createKeepTest(view: DataView, uses: readonly DataUse[]): (use: DataUse) => boolean {
    return (use) =>
      this.all.some((mount) => keepsFiles(view, mount, use) || this.isOriginal(mount, use)) &&
      (this.reaches(view, use) ||
        !uses.some((other) => other.start_epoch > 0 && isSameLocation(other, use) && this.reaches(view, other)));
  }

  /** Whether the service may run where the directory is. Several tasks have the folders of all nodes. */
  reaches(view: DataView, use: DataUse): boolean {
    const { spec } = this;
    const real = resolveDevice(use);
    if (!isHostFolder(real) || (spec.mode.replicated?.replicas ?? Infinity) > 1) return true;
    if (findPathState(view, use)?.shared || isDeclaredShared(spec, real.path)) return true;
    const node = view.nodes.get(use.node_id);
    return !node || listAllowedNodes(spec, { nodes: [node] }).length > 0;
  }
}

/** A parent folder at the same target has the files, but not where the program looks for them. */
export const keepsFiles = (view: DataView, mount: TrackedMount, use: DataUse): boolean =>
  isSameLocation(mount, use) ||
  (containsLocation(mount, use) && mount.target !== use.target) ||
  isLinkedFolder(view, mount, use);

export const isBelow = (inner: Pick<TrackedMount, 'target'>, outer: Pick<TrackedMount, 'target'>): boolean =>
  inner.target !== outer.target && isWithin(inner.target, outer.target);
