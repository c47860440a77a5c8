/** Finds the data that a service leaves behind by a mount that it did not have before. Pure. */
import { posix } from 'node:path';
import { isHostFolder } from '../../../model/directories/directory.js';
import type { LeftData } from '../../../model/directories/empty-data.js';
import { isOriginal, type NodeWriteRecord } from '../../../model/directories/older-data.js';
import { holdsData } from '../../../model/directories/state.js';
import {
  containsLocation,
  getStartEpoch,
  isSameLocation,
  isWritten,
  type TrackedMount,
} from '../../../model/directories/write-records.js';
import { cleanPath } from '../../../model/host-paths/entries.js';
import { readStackLabel } from '../../../model/labels.js';
import { isReproducibleVolume } from '../../../model/project/mounts.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isMarkedAsCache } from './empty-data-settings.js';
import {
  continuesDirectory,
  isBelow,
  isDataMount,
  mayTakeAnyData,
  type DroppedDirectory,
  type MountChange,
} from './mount-changes.js';
import { listLinkedWrites } from './node-writes.js';
import {
  findWrittenDirectory,
  hasOtherData,
  isSameDataFolder,
  isSingleFile,
  listDirectoryWrites,
  type StackComparison,
} from './written-directories.js';

/** Reports a mount that begins a directory, while the service drops another, or the stack leaves one of `unused`. */
export function findNewDirectory(
  { view }: StackComparison,
  change: MountChange,
  mount: TrackedMount,
  unused: readonly DroppedDirectory[],
): Extract<LeftData, { mount: TrackedMount }> | undefined {
  const { spec, before } = change;
  const task = buildFirstSlotTask(spec);
  const isContinued = before.some((old) => isSameDataFolder(old, mount) || isOriginal(task, mount, old));
  if (isContinued || isMarkedAsCache(spec, mount)) return undefined;
  const left = chooseLeftDirectory(change, mount, unused);
  const kind = left && classifyNewDirectory(view, spec, mount, left);
  if (!kind) return undefined;
  // Files of unknown origin may be a copy that the user has made for this change. Another stack's data is no copy.
  const user = kind === 'foreign' ? findUserInOtherStack(view, spec, mount) : undefined;
  return user ? { kind: 'other_stack', spec, mount, left, user } : { kind, spec, mount, left };
}

/** A service outside of any stack does not count, since it may be a job that has copied the data. */
function findUserInOtherStack(view: StoreView, spec: ServiceSpec, mount: TrackedMount): NodeWriteRecord | undefined {
  const ownStack = readStackLabel(spec.labels);
  const uses = listDirectoryWrites(view, mount).filter((record) => isSameDataFolder(record, mount));
  return [...uses, ...listLinkedWrites(view, mount)].find(({ stack }) => stack !== '' && stack !== ownStack);
}

/** Returns the directory that was at the mount's target, or else any data that the stack leaves. */
function chooseLeftDirectory(
  { spec, stored, dropped }: MountChange,
  mount: TrackedMount,
  unused: readonly DroppedDirectory[],
): DroppedDirectory | undefined {
  const task = buildFirstSlotTask(spec);
  // The service's own dropped directories count even if a helper, such as a backup service, still mounts them.
  // But a service that returns under an earlier name takes over from the one that the stack has now.
  const isOfOther = ({ service }: DroppedDirectory): boolean => service !== spec.name;
  const predecessors = stored ? [] : unused.filter(isOfOther);
  const candidates = [...predecessors, ...dropped, ...unused].filter((old) => !isOriginal(task, mount, old));
  // Two host folders may be two releases of code, unless a task has written to the first.
  const mayBeCode = (old: DroppedDirectory): boolean => isHostFolder(mount) && isHostFolder(old) && !old.hasChanged;
  const replaced = candidates.find(
    (old) => old.target === mount.target && (old.isDatabase || holdsData(task, mount.target, mayBeCode(old))),
  );
  if (replaced || !mayTakeAnyData(spec, mount)) return replaced;
  return candidates.find((old) => old.isDatabase || (old.isData && unused.includes(old)));
}

/** Says what the service finds in `mount` instead of the data in `left`. Returns undefined if that is no surprise. */
function classifyNewDirectory(
  view: StoreView,
  spec: ServiceSpec,
  mount: TrackedMount,
  left: DroppedDirectory,
): 'empty' | 'foreign' | undefined {
  const uses = listDirectoryWrites(view, mount).filter((record) => isSameDataFolder(record, mount));
  const writes = uses.filter(isWritten);
  const isOwn = ({ service }: NodeWriteRecord): boolean => service === spec.name;
  const isAtSameTarget = left.target === mount.target;
  const isFilled = hasOtherData(view, mount);

  // The service undoes a switch after which no data was written.
  if (uses.some(isOwn) && !(left.hasChanged && left.isData)) return undefined;
  // The files in an outer or inner folder are the very data that the service leaves.
  if (areNested(mount, left) && (left.isData || !isFilled)) return 'empty';
  // The rule about older data judges a return to what the service has written.
  if (writes.some(isOwn)) return undefined;
  // The service adds a directory that is already in use.
  if (uses.length > 0 && !isAtSameTarget) return undefined;
  if (writes.length === 0 && !isFilled) return 'empty';
  const isNextRelease = isHostFolder(mount) && !left.isData;
  return isAtSameTarget && !isNextRelease ? 'foreign' : undefined;
}

const areNested = (a: TrackedMount, b: TrackedMount): boolean =>
  containsLocation({ ...a, data_folder: '' }, b) || containsLocation({ ...b, data_folder: '' }, a);

/** Nodes record only that a directory was written, and not in which of its folders. */
export function findCoveredFolder(
  comparison: StackComparison,
  { spec, after }: MountChange,
  mount: TrackedMount,
  predecessors: readonly MountChange[],
): LeftData | undefined {
  const { view } = comparison;
  const outer = after.filter((other) => isBelow(mount, other)).sort((a, b) => b.target.length - a.target.length)[0];
  const task = buildFirstSlotTask(spec);
  if (!outer || !isDataMount(spec, outer) || isMarkedAsCache(spec, mount) || isSingleFile(view, mount))
    return undefined;
  if (!holdsData(task, mount.target, false) || isReproducibleVolume(task, spec, mount.volume)) return undefined;
  const folder = posix.relative(outer.target, mount.target);
  if (isSameLocation({ ...outer, path: posix.join(outer.path, folder) }, mount)) return undefined;
  const uses = predecessors.flatMap(({ spec: { name }, before }) => {
    // A read-only mount or a tmpfs has covered the folder too.
    const storedMounts = view.services.byName(name)?.spec.task_template.container_spec.mounts ?? [];
    const targets = [...before, ...storedMounts].map(({ target }) => cleanPath(target));
    return before
      .filter((old) => continuesDirectory(spec, outer, old))
      .map((old): OuterUse => ({ name, old, isCovered: targets.includes(posix.join(old.target, folder)) }));
  });
  const stack = readStackLabel(spec.labels);
  const [left] = uses
    .filter((use) => !use.isCovered && !uses.some((other) => other.isCovered && outranks(view, stack, other, use)))
    .flatMap(({ name, old }) => findWrittenDirectory(comparison, name, old) ?? []);
  return left && { kind: 'covered', spec, mount, left };
}

/** How a service has mounted the outer directory. `isCovered`: it had another mount at the folder in question. */
interface OuterUse {
  name: string;
  old: TrackedMount;
  isCovered: boolean;
}

/**
 * Whether `covered` tells where the folder's files are, rather than `open`: that is of an earlier version, or of a
 * helper that has only mounted the outer directory beside it.
 */
function outranks(view: StoreView, stack: string, covered: OuterUse, open: OuterUse): boolean {
  const names = [covered.name, open.name];
  const getLastEpoch = ({ name, old }: OuterUse): number =>
    Math.max(
      0,
      ...listDirectoryWrites(view, old).flatMap((each) => (each.service === name ? getStartEpoch(each) : [])),
    );
  return (
    covered.name !== open.name &&
    (getLastEpoch(covered) > getLastEpoch(open) ||
      names.every((name) => view.services.byName(name)) ||
      view.stackRevisions
        .byStack(stack)
        .some(({ services }) => names.every((name) => services.some((each) => each.name === name))))
  );
}
