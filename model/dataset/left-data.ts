/**
 * Finds the data that a user's change would leave behind. Compose has no name for "the data of this service", so this
 * is where the one guess is made: which new directory takes the place of which old one. A guess only asks.
 *
 * For example, a service has written to the volume `a`, which it mounts as `a:/data`:
 *
 * | its mounts after the change                       | finding       | found by                |
 * | ------------------------------------------------- | ------------- | ----------------------- |
 * | `b:/data`, where `b` is new                       | `empty`       | `judgeNewDirectory`     |
 * | the same, where a neighbor has written to `b`     | `foreign`     | `judgeNewDirectory`     |
 * | the same, where another stack has used `b`        | `other_stack` | `judgeNewDirectory`     |
 * | the same, where it has had `b` itself before `a`  | `older`       | `findReturnToOlderData` |
 * | `a:/data` and `b:/data/uploads`                   | `covered`     | `findCoveredFolder`     |
 * | `a:/srv/data`, with a new image                   | `retargeted`  | `listRetargeted`        |
 * | none                                              | `unmounted`   | `listUnmounted`         |
 *
 * In each finding, `left` is the service's use of `a`.
 */
import { posix } from 'node:path';
import { makeDatasetUse } from '../../proto/blank.js';
import { isSameMessage } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { arePathsNested, isHostFolder, resolveDevice } from '../directories/directory.js';
import { isDatabasePath, recognizeContainerServer } from '../directories/servers.js';
import { toWorkload } from '../directories/sharing.js';
import { containsLocation, isSameLocation, type TrackedMount } from '../directories/write-records.js';
import { cleanPath, hasContent } from '../host-paths/entries.js';
import { withoutDigest } from '../image/reference.js';
import { readStackLabel } from '../labels.js';
import { isKeptForNextTask } from '../volume/anonymous.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { hasLocalData } from '../warnings/volume-context.js';
import { findLastUse, getDataEpoch, hasServed, isData } from './admit.js';
import { isSameDataFolder, type ServiceChange, type StackComparison } from './comparison.js';
import { toLocation } from './reports.js';
import { getServiceMounts, isBelow, keepsFiles, type ServiceMounts } from './service-mounts.js';
import {
  findLastSpec,
  getLastWrite,
  hasChanged,
  isLinkedFolder,
  isOpen,
  listDirectoryUses,
  listPathStates,
  listStorageUses,
  listUses,
  type DataUse,
  type DataView,
} from './use.js';
import { listServiceWriters } from './writers.js';

export type LeftData = { spec: ServiceSpec; left: DataUse } & (
  | {
      /**
       * - `empty`: the service begins `mount`, which is not known to have data.
       * - `foreign`: it begins `mount`, which has data that others have put there.
       * - `covered`: `mount` hides a folder of the left directory.
       * - `retargeted`: `mount` is the left directory at another target, which the program may not know.
       */
      kind: 'empty' | 'foreign' | 'covered' | 'retargeted';
      mount: TrackedMount;
    }
  /** The service returns to `mount`, last used as `older`. `older_files` are only a cache or code. */
  | { kind: 'older' | 'older_files'; mount: TrackedMount; older: DataUse | undefined }
  /** The service begins `mount`, which has data, and which `user` has used: a service of another stack. */
  | { kind: 'other_stack'; mount: TrackedMount; user: DataUse }
  /** No mount takes the place of the left directory. */
  | { kind: 'unmounted' }
);

export function findLeftData(comparison: StackComparison, change: ServiceChange): LeftData[] {
  const atMounts = change.mounts.writable.flatMap((mount) => judgeMount(comparison, change, mount) ?? []);
  const isExplained = (use: DataUse): boolean => atMounts.some(({ left }) => isSameLocation(left, use));
  const others = [...listUnmounted(comparison, change), ...listRetargeted(comparison, change)].filter(
    ({ left }, index, all) =>
      !isExplained(left) && all.findIndex((other) => isSameLocation(other.left, left)) === index,
  );
  return [...atMounts, ...others];
}

/** Finds the data whose place one mount takes. */
function judgeMount(comparison: StackComparison, change: ServiceChange, mount: TrackedMount): LeftData | undefined {
  const dropsDatabase = change.dropped.some(({ database }) => database !== '');
  if (change.mounts.isMarkedAsCache(mount) && !dropsDatabase) return undefined;
  const replacement = keepsDirectory(change, mount)
    ? findReturnToConvertedVolume(change, mount)
    : (findReturnToOlderData(comparison, change, mount) ?? judgeNewDirectory(comparison, change, mount));
  return replacement ?? findCoveredFolder(comparison.view, change, mount);
}

/** Whether the mount has the files that the service has until the change, or their converted copy. */
function keepsDirectory({ mounts, stored, before, dropped }: ServiceChange, mount: TrackedMount): boolean {
  const former = stored ? getServiceMounts(stored.spec).writable : before;
  // The same path may be on another node, and tasks may wait for other data than the specification has.
  const hasOtherFiles = dropped.some(
    (use) => use.target === mount.target && (isSameDataFolder(use, mount) || !use.is_bound),
  );
  return (
    (former.some((old) => isSameDataFolder(old, mount)) && !hasOtherFiles) ||
    before.some((use) => mounts.isOriginal(mount, use))
  );
}

/**
 * A folder is copied into its volume only once. So if a service goes from `./data` to the volume, back to `./data`, and
 * to the volume again, that lacks what it has written in between.
 */
function findReturnToConvertedVolume(
  { mounts, uses, before }: ServiceChange,
  mount: TrackedMount,
): LeftData | undefined {
  const older = uses.find((use) => isSameLocation(use, mount) && use.bound_epoch > 0 && !use.is_bound);
  if (!older) return undefined;
  // Restored managers may have a task from before the conversion, of whose end no node has a record.
  const isOpenSince = (use: DataUse): boolean =>
    use.in_use || Math.max(use.opened_epoch, use.ready_epoch) >= older.bound_epoch;
  const left = before.find(
    (use) =>
      mounts.isOriginal(mount, use) &&
      (use.change_epoch > older.bound_epoch || (isOpenSince(use) && mounts.holdsData(use))),
  );
  return left && { kind: 'older', spec: mounts.spec, mount, older, left };
}

/**
 * Finds what the service has written elsewhere since it last had the mount's directory. After `a`, `b` and `a` again,
 * `older` is its use of `a`, and `left` that of `b`. Of several later uses, it names the one that matters most.
 */
function findReturnToOlderData(
  { view }: StackComparison,
  change: ServiceChange,
  mount: TrackedMount,
): LeftData | undefined {
  const { mounts, uses, before, stored, isKept } = change;
  const earlier = uses.filter((use) => isSameDataFolder(use, mount) || mounts.isOriginal(mount, use));
  const older = findLastUse(view, mounts, earlier, mount) ?? earlier.find((use) => mounts.isOriginal(mount, use));
  const isConverted = (use: DataUse): boolean =>
    stored !== undefined && getServiceMounts(stored.spec).isOriginal(use, mount);
  const hasLaterWrites = (use: DataUse): boolean => {
    if (!older || isConverted(use)) return isConverted(use);
    const epoch = older.bound_epoch - Number(before.includes(use));
    if (use.change_epoch > epoch) return true;
    if (!before.includes(use)) return false;
    if (isOpen(use)) return mounts.holdsData(use);
    // Restored managers start tasks in an earlier epoch, so only the clocks show what those have written.
    return use.served_epoch > 0 && getLastWrite(use) > getLastWrite(older);
  };
  // After a change of the image, the newer directory may be gone together with its target.
  const isReplacedByMount = ({ target }: DataUse): boolean =>
    arePathsNested(target, mount.target) ||
    (older !== undefined && hasChanged(older) && !mounts.all.some((other) => arePathsNested(other.target, target)));
  // The program does not look for its files at another target while this mount has the old one.
  const isDisplaced = (use: DataUse): boolean =>
    before.includes(use) &&
    [use, older].every((each) => each?.target === mount.target) &&
    !earlier.includes(use) &&
    !keepsFiles(view, mount, use);
  const rankRelevance = (use: DataUse): number =>
    2 * Number(isData(view, mounts, use)) + Number(use.target === mount.target);
  // An automatic rollback minds only served data, so a later directory without any must not stand in for that.
  const rankServed = (use: DataUse): number => Number(hasServed(view, mounts, use, older?.bound_epoch ?? 0));
  const [left] = uses
    .filter(
      (use) => (!isKept(use) || isDisplaced(use)) && !use.is_cache && isReplacedByMount(use) && hasLaterWrites(use),
    )
    .sort(
      (a, b) => rankServed(b) - rankServed(a) || rankRelevance(b) - rankRelevance(a) || b.bound_epoch - a.bound_epoch,
    );
  if (!left || (rankRelevance(left) === 0 && !arePathsNested(left.target, mount.target))) return undefined;
  return { kind: isData(view, mounts, left) ? 'older' : 'older_files', spec: mounts.spec, mount, older, left };
}

/** Says what the service finds in a directory that takes the place of data. Returns undefined if that is no surprise. */
function judgeNewDirectory(
  comparison: StackComparison,
  change: ServiceChange,
  mount: TrackedMount,
): LeftData | undefined {
  const { view } = comparison;
  const { spec } = change.mounts;
  const left = guessReplacedUse(comparison, change, mount);
  if (!left) return undefined;
  const isOwn = ({ owner }: DataUse): boolean => owner === spec.name || change.predecessors.includes(owner);
  const uses = listDirectoryUses(view, mount).filter((use) => isSameDataFolder(use, mount));
  const writes = uses.filter(hasChanged);
  const isLeftData = change.mounts.holdsData(left);
  // A copy has its data in the same folder as the original.
  const isFilled = (left.data_folder || '/') === (mount.data_folder || '/') && hasUnrecordedFiles(view, mount);
  const found = { spec, mount, left };

  // The service undoes a switch after which nothing was written.
  if (writes.some(isOwn) || (uses.some(isOwn) && !(hasChanged(left) && isLeftData))) return undefined;
  // The files in an outer or inner folder are the very data that the service leaves.
  if (areNested(mount, left) && (isLeftData || !isFilled)) return { ...found, kind: 'empty' };
  // The service adds a directory that is already in use.
  if (uses.length > 0 && left.target !== mount.target) return undefined;
  if (writes.length === 0 && !isFilled) return { ...found, kind: 'empty' };
  const isNextRelease = isHostFolder(mount) && !isLeftData;
  if (left.target !== mount.target || isNextRelease) return undefined;
  // Files of unknown origin may be a copy that a user or a job has made for this change. Another stack's data is none.
  const isOfOtherStack = ({ stack }: DataUse): boolean => stack !== '' && stack !== readStackLabel(spec.labels);
  const user = [...uses, ...listLinkedUses(view, mount)].find(isOfOtherStack);
  if (user) return { ...found, kind: 'other_stack', user };
  const older = writes.sort((a, b) => getLastWrite(a) - getLastWrite(b)).at(-1);
  const isOutdatedCopy = older && hasChanged(left) && getLastWrite(older) < getLastWrite(left);
  return isOutdatedCopy ? { ...found, kind: 'older', older } : { ...found, kind: 'foreign' };
}

/** Returns the directory that was at the mount's target, or else any data that the stack stops using now. */
function guessReplacedUse(
  comparison: StackComparison,
  change: ServiceChange,
  mount: TrackedMount,
): DataUse | undefined {
  const { mounts, dropped, stored } = change;
  const unused = comparison.listUnused(change);
  // A service that returns under an earlier name takes over from the one that the stack has now. Its own directories
  // count even if a helper, such as a backup service, still mounts them.
  const current = stored ? [] : unused.filter((use) => use.owner !== mounts.spec.name && !comparison.wasRemoved(use));
  const candidates = [...current, ...dropped, ...unused];
  // Two host folders may be two releases of code, unless a task has written to the first.
  const mayBeCode = (use: DataUse): boolean => isHostFolder(mount) && isHostFolder(use) && !hasChanged(use);
  const replaced = candidates.find(
    (use) =>
      use.target === mount.target && (mounts.holdsData(use) || (!mounts.isMarkedAsCache(use) && !mayBeCode(use))),
  );
  if (replaced || !mounts.holdsData(mount)) return replaced;
  return candidates.find(
    (use) => !comparison.wasRemoved(use) && (use.database !== '' || (mounts.holdsData(use) && unused.includes(use))),
  );
}

const areNested = (a: TrackedMount, b: DataUse): boolean =>
  containsLocation({ ...a, data_folder: '' }, b) || containsLocation({ ...b, data_folder: '' }, a);

/** Whether the directory has files that no task is known to have written. Nothing tells that of a volume's subpath. */
function hasUnrecordedFiles(view: DataView, mount: TrackedMount): boolean {
  const { volume, path } = resolveDevice(mount);
  if (volume === '') return listPathStates(view.nodes.values(), mount).some(hasContent);
  const isUnused = listStorageUses(view, mount).length === 0;
  return path === '/' && isUnused && [...view.volumes.byName(volume)].some(hasLocalData);
}

/** Returns the uses that have another path for the mount's host folder. */
function listLinkedUses(view: DataView, mount: TrackedMount): DataUse[] {
  const paths = new Set([...view.nodes.values()].flatMap(({ host_paths }) => host_paths.map(({ path }) => path)));
  return listUses([...paths].flatMap((path) => [...view.datasets.byDirectory(`folder ${path}`)])).filter((use) =>
    isLinkedFolder(view, mount, use),
  );
}

/** Nodes record only that a directory was written, and not in which of its folders. */
function findCoveredFolder(view: DataView, change: ServiceChange, mount: TrackedMount): LeftData | undefined {
  const { mounts, before } = change;
  const named = mounts.findOuter(mount);
  const [anonymous] = listAnonymousUses(view, change)
    .filter((use) => isBelow(mount, use) && (!named || isBelow(use, named)))
    .sort((a, b) => b.target.length - a.target.length);
  const outer = anonymous ?? named;
  // A slot keeps an anonymous volume only if its node has found data there, so its path does not matter.
  if (!outer || !(anonymous || mounts.holdsData(outer))) return undefined;
  if (!mounts.mayHoldData(mount) || mounts.isReproducible(mount)) return undefined;
  if (listPathStates(view.nodes.values(), mount).some(({ content }) => content === 'file')) return undefined;
  const folder = posix.relative(outer.target, mount.target);
  if (isSameLocation({ ...outer, path: posix.join(outer.path, folder) }, mount)) return undefined;
  // A read-only mount or a tmpfs has covered the folder too.
  const wasCovered = (use: DataUse): boolean =>
    [...before, ...(findLastSpec(view, use)?.task_template.container_spec.mounts ?? [])].some(
      ({ target }) => cleanPath(target) === posix.join(use.target, folder),
    );
  const uses = anonymous
    ? [anonymous]
    : before.filter((use) => named && continues(mounts, named, use) && !use.is_cache);
  const [left] = uses.some(wasCovered) ? [] : uses;
  return left && { kind: 'covered', spec: mounts.spec, mount, left };
}

/** No specification names the anonymous volumes that a service keeps, so the datasets have only their writers. */
function listAnonymousUses(view: DataView, { stored, mounts: { spec } }: ServiceChange): DataUse[] {
  if (!stored) return [];
  return listServiceWriters(view, spec.name).flatMap((writer) => {
    const { volume, target, node_id, database } = writer;
    const isKept = [...view.volumes.byName(volume)].some(
      ({ anonymous }) => anonymous?.service === spec.name && isKeptForNextTask(spec, anonymous),
    );
    if (!isKept) return [];
    const served = [...view.tasks.byService(stored.id)].filter(({ running_since }) => running_since !== '');
    const served_epoch = served.reduce((epoch, task) => Math.max(epoch, getDataEpoch(task)), 0);
    const use = makeDatasetUse({
      service: spec.name,
      owner: spec.name,
      target,
      node_id,
      change_epoch: 1,
      served_epoch,
    });
    return { ...use, ...toLocation(writer), database };
  });
}

/** The mount has the files of `use`, also if the same deploy converts that folder into a volume. */
const continues = (mounts: ServiceMounts, mount: TrackedMount, use: DataUse): boolean =>
  isSameLocation(use, mount) || mounts.isOriginal(mount, use);

/** Finds the data whose place no mount takes. The program gets an empty folder of its container, or of an outer mount. */
function listUnmounted(comparison: StackComparison, change: ServiceChange): LeftData[] {
  const { mounts, before, dropped, stored } = change;
  const { spec } = mounts;
  // With `a:/data` and `b:/data/uploads`, the removal of `b` shows the empty folder of `a` in its place.
  const isUncovered = (use: DataUse): boolean =>
    mounts.writable.some((outer) => {
      const former = before.find((each) => continues(mounts, outer, each)) ?? outer;
      return (
        isBelow(use, former) && !mounts.findAt(posix.join(outer.target, posix.relative(former.target, use.target)))
      );
    });
  // Logs hold no rollback, also of the release that has added their mount.
  const isReturn = ({ target }: DataUse): boolean =>
    Boolean(stored?.previous_spec && !getServiceMounts(stored.previous_spec).findAt(target));
  const mayBeMissed = (use: DataUse): boolean =>
    mounts.mayHoldData(use) || !(mounts.isMarkedAsCache(use) || isReturn(use));
  const mayHaveWrites = (use: DataUse): boolean =>
    use.database !== '' || (hasChanged(use) && mayBeMissed(use)) || (isOpen(use) && mounts.holdsData(use));
  const added = mounts.writable.filter((mount) => !before.some((use) => isSameLocation(use, mount)));
  const isReplaced = (use: DataUse): boolean =>
    mounts.writable.some(({ target }) => target === use.target) ||
    (mounts.holdsData(use) && added.some((mount) => mounts.holdsData(mount)));
  // A new service without any mount may only share the name of a removed one.
  const unmounted = (stored || mounts.all.length > 0 ? dropped : []).filter((use) =>
    use.owner === spec.name
      ? (mounts.holdsData(use) && isUncovered(use)) ||
        (mayHaveWrites(use) && comparison.isUnused(use) && !isReplaced(use))
      : mounts.holdsData(use) && isUncovered(use) && comparison.isUnused(use),
  );
  // The image tells where a known database keeps its files, so a mount at any other target is a slip.
  const isOfDatabase = (use: DataUse): boolean => !use.is_cache && (use.database !== '' || isDatabasePath(use.target));
  const replaced = stored ? [] : comparison.listUnused(change).filter((use) => !comparison.wasRemoved(use));
  const wasMisplaced = stored !== undefined && listServerTargets(stored.spec)?.length === 0;
  const misplaced =
    listServerTargets(spec)?.length === 0 && !wasMisplaced ? [...before, ...replaced].filter(isOfDatabase) : [];
  return [...unmounted, ...misplaced].map((left) => ({ kind: 'unmounted', spec, left }));
}

/** Returns the targets of the mounts with a database's data, or undefined if the service is no known database. */
function listServerTargets(spec: ServiceSpec): string[] | undefined {
  const server = recognizeContainerServer(spec.task_template.container_spec);
  if (!server || server.isGuess || server.kind.mayBeCache) return undefined;
  const { mounts } = toWorkload(buildFirstSlotTask(spec), { spec });
  return mounts.flatMap(({ target, dataPath }) => (dataPath === undefined ? [] : target));
}

/**
 * Finds the written directories that a program gets at another target, if it is not known where it keeps its data. With
 * the same image and settings, it still uses the former target. Otherwise it may have been told of the new one.
 */
function listRetargeted(comparison: StackComparison, { mounts, before, uses }: ServiceChange): LeftData[] {
  const { view } = comparison;
  const { spec } = mounts;
  return before.flatMap((left): LeftData | [] => {
    const mount = mounts.writable.find((each) => isSameLocation(each, left));
    if (!mount || mounts.findAt(left.target)?.isWritable || listServerTargets(spec)) return [];
    // A return to an earlier target corrects a slip, or rolls back.
    const isReturn = uses.some((use) => use.target === mount.target && isSameLocation(use, mount));
    if (isReturn || [mount, left].some((each) => mounts.isMarkedAsCache(each)) || !hasChanged(left)) return [];
    // A node cannot tell which of the services that share a directory has changed a file.
    const isOnlyWriter = listDirectoryUses(view, left).every(
      (use) => !hasChanged(use) || use.owner === left.owner || comparison.wasRemoved(use),
    );
    const former = findLastSpec(view, left);
    return isOnlyWriter && former && haveSameSettings(former, spec)
      ? { kind: 'unmounted', spec, left }
      : { kind: 'retargeted', spec, mount, left };
  });
}

/** Compares all that could tell a program where its data is. */
function haveSameSettings(a: ServiceSpec, b: ServiceSpec): boolean {
  const listSettings = ({ task_template: { container_spec: container } }: ServiceSpec): unknown[] => {
    const { image, command, args, dir, env, variables, configs, secrets, project_mounts } = container;
    return [withoutDigest(image), command, args, dir, env, variables, configs, secrets, project_mounts];
  };
  return isSameMessage(listSettings(a), listSettings(b));
}
