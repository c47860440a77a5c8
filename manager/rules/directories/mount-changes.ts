/** Compares the directories of a service before and after a change, and says which ones its stack stops using. Pure. */
import { isHostFolder } from '../../../model/directories/directory.js';
import type { WrittenDirectory } from '../../../model/directories/empty-data.js';
import { isOriginal } from '../../../model/directories/older-data.js';
import { holdsData, isStaticPath } from '../../../model/directories/state.js';
import {
  containsLocation,
  isSameLocation,
  listTrackedMounts,
  type TrackedMount,
} from '../../../model/directories/write-records.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isReproducibleVolume } from '../../../model/project/mounts.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isMarkedAsCache } from './empty-data-settings.js';
import { listSpecMounts } from './older-data.js';
import {
  areLinkedFolders,
  findWrittenDirectory,
  isSameDataFolder,
  listPresentMounts,
  withUnsealedDataFolder,
  type StackComparison,
} from './written-directories.js';

/** A written directory that its service no longer mounts. */
export interface DroppedDirectory extends WrittenDirectory {
  /** It is no cache or code, whatever takes its place. */
  isData: boolean;
}

export interface MountChange {
  spec: ServiceSpec;
  /** The specification that had the mounts `before`. Undefined for a new service. */
  stored: ServiceSpec | undefined;
  before: TrackedMount[];
  after: TrackedMount[];
  dropped: DroppedDirectory[];
}

export function compareMounts(
  comparison: StackComparison,
  spec: ServiceSpec,
  mounts = listTrackedMounts(buildFirstSlotTask(spec)),
): MountChange {
  const { view } = comparison;
  const stored = view.services.byName(spec.name)?.spec;
  const before = listPresentMounts(view, spec).map((old) => withUnsealedDataFolder(view, stored ?? spec, old, mounts));
  const dropped = before
    .filter((old) => !isMarkedAsCache(stored ?? spec, old) && !mounts.some((mount) => keepsFiles(view, mount, old)))
    .filter((old) => !mounts.some((mount) => isOriginal(buildFirstSlotTask(spec), mount, old)))
    .flatMap((old) => findWrittenDirectory(comparison, spec.name, old) ?? [])
    .map((old) => ({ ...old, isData: old.isDatabase || isDataMount(spec, old) }));
  return { spec, stored, before, after: mounts.filter(({ isWritable }) => isWritable), dropped };
}

/** Returns the change of a service that the stack does not have afterwards. */
export const compareWithRemoval = (comparison: StackComparison, spec: ServiceSpec): MountChange => ({
  ...compareMounts(comparison, spec, []),
  stored: spec,
});

/** Returns the dropped directories to which no service of the stack goes on writing. */
export function listUnused({ view, proposed }: StackComparison, changes: readonly MountChange[]): DroppedDirectory[] {
  const dropped = changes.flatMap((change) => change.dropped);
  if (dropped.length === 0) return [];
  const stack = changes[0]?.spec.labels[STACK_LABEL];
  const named = [...proposed.specs.map(({ name }) => name), ...proposed.remove_services, ...(proposed.orphans ?? [])];
  const unchanged = [...(stack === undefined ? [] : view.services.byStack(stack))]
    .map(({ spec }) => spec)
    .filter(({ name }) => !named.includes(name));
  const mounts = [...proposed.specs, ...unchanged].flatMap(listSpecMounts);
  return dropped.filter((old) => !mounts.some((mount) => keepsFiles(view, mount, old)));
}

/** A parent folder at the same target has the files, but not where the program looks for them. */
export const keepsFiles = (view: StoreView, mount: TrackedMount, old: TrackedMount): boolean =>
  isSameLocation(mount, old)
    ? isSameDataFolder(mount, old) || !mount.isWritable
    : (containsLocation(mount, old) && mount.target !== old.target) || areLinkedFolders(view, mount, old);

/** The mount has the files of `old`, also if the same deploy converts that folder into a volume. */
export const continuesDirectory = (spec: ServiceSpec, mount: TrackedMount, old: TrackedMount): boolean =>
  isSameLocation(old, mount) || isOriginal(buildFirstSlotTask(spec), mount, old);

export const isBelow = (inner: TrackedMount, outer: TrackedMount): boolean =>
  inner.target !== outer.target && isWithin(inner.target, outer.target);

/** The project's own files are code or defaults, like most host folders. */
const isFolder = (spec: ServiceSpec, mount: TrackedMount): boolean =>
  isHostFolder(mount) || isReproducibleVolume(buildFirstSlotTask(spec), spec, mount.volume);

export const isDataMount = (spec: ServiceSpec, mount: TrackedMount): boolean =>
  !isMarkedAsCache(spec, mount) && holdsData(buildFirstSlotTask(spec), mount.target, isFolder(spec, mount));

/** Whether a new mount may be meant for the data that was at another target. */
export const mayTakeAnyData = (spec: ServiceSpec, mount: TrackedMount): boolean =>
  isDataMount(spec, mount) && !isStaticPath(mount.target);
