/**
 * Finds the data whose place no mount takes. The program then gets an empty folder of its container, or of an outer
 * mount. Pure.
 */
import { posix } from 'node:path';
import type { LeftData, WrittenDirectory } from '../../../model/directories/empty-data.js';
import { recognizeContainerServer } from '../../../model/directories/servers.js';
import { toWorkload } from '../../../model/directories/sharing.js';
import { holdsData } from '../../../model/directories/state.js';
import {
  isSameLocation,
  isWritten,
  listTrackedMounts,
  type TrackedMount,
} from '../../../model/directories/write-records.js';
import { withoutDigest } from '../../../model/image/reference.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { isMarkedAsCache } from './empty-data-settings.js';
import {
  continuesDirectory,
  isBelow,
  isDataMount,
  keepsFiles,
  mayTakeAnyData,
  type DroppedDirectory,
  type MountChange,
} from './mount-changes.js';
import { listSpecMounts } from './older-data.js';
import { findWrittenDirectory, listDirectoryWrites, type StackComparison } from './written-directories.js';

/** `predecessors` are the services whose place the changed one may take, and `unused` is what the stack leaves. */
export function findUnmountedData(
  comparison: StackComparison,
  change: MountChange,
  predecessors: readonly MountChange[],
  unused: readonly DroppedDirectory[],
): LeftData[] {
  const formers = [change, ...predecessors];
  const unmounted = [
    ...listDroppedData(change, unused),
    ...predecessors.flatMap((former) => listUncoveredData(comparison.view, change, former, unused)),
    ...formers.flatMap((former) => findMisplacedDatabase(comparison, change, former, unused) ?? []),
  ].filter((left, index, all) => all.findIndex((other) => isSameLocation(other, left)) === index);
  return [
    ...unmounted.map((left): LeftData => ({ kind: 'unmounted', spec: change.spec, left })),
    ...formers.flatMap((former) => findChangedTargets(comparison, change, former)),
  ];
}

/** Returns the directories that a service drops without a replacement. */
function listDroppedData(
  { spec, before, after, dropped }: MountChange,
  unused: readonly DroppedDirectory[],
): DroppedDirectory[] {
  const uncovers = (old: DroppedDirectory): boolean =>
    after.some((outer) => {
      const former = before.find((each) => continuesDirectory(spec, outer, each)) ?? outer;
      return isUncovered(old, former, outer, after);
    });
  const hasWrites = (old: DroppedDirectory): boolean =>
    old.isDatabase || (old.hasChanged && holdsData(buildFirstSlotTask(spec), old.target, false));
  const added = after.filter((mount) => !before.some((old) => isSameLocation(old, mount)));
  const isReplaced = (old: DroppedDirectory): boolean =>
    after.some(({ target }) => target === old.target) ||
    (old.isData && added.some((mount) => mayTakeAnyData(spec, mount)));
  return dropped.filter(
    (old) => (old.isData && uncovers(old)) || (hasWrites(old) && unused.includes(old) && !isReplaced(old)),
  );
}

/** Whether `old` was mounted below `former`, which is now `outer`, and none of `mounts` is in its place. */
function isUncovered(old: TrackedMount, former: TrackedMount, outer: TrackedMount, mounts: TrackedMount[]): boolean {
  const target = posix.join(outer.target, posix.relative(former.target, old.target));
  return isBelow(old, former) && !mounts.some((mount) => mount.target === target);
}

/** Returns the inner mounts that a new service lacks, although it continues the outer one of its predecessor. */
function listUncoveredData(
  view: StoreView,
  { spec, after }: MountChange,
  { before, dropped }: MountChange,
  unused: readonly DroppedDirectory[],
): DroppedDirectory[] {
  const mounts = listTrackedMounts(buildFirstSlotTask(spec));
  const uncovers = (old: DroppedDirectory): boolean =>
    after.some((outer) =>
      before.some((former) => continuesDirectory(spec, outer, former) && isUncovered(old, former, outer, after)),
    );
  return dropped
    .filter((old) => old.isData && (old.isDatabase || isDataMount(spec, old)) && unused.includes(old))
    .filter((old) => uncovers(old) && !mounts.some((mount) => keepsFiles(view, mount, old)));
}

/** Returns the former database's directory if the service is a database, and none of its mounts has its files. */
function findMisplacedDatabase(
  comparison: StackComparison,
  change: MountChange,
  former: MountChange,
  unused: readonly DroppedDirectory[],
): WrittenDirectory | undefined {
  const { stored, before } = former;
  if (!stored || listServerTargets(change.spec)?.length !== 0) return undefined;
  const [serverTarget] = listServerTargets(stored) ?? [];
  const old = before.find(({ target }) => target === serverTarget);
  if (!old || isMarkedAsCache(stored, old)) return undefined;
  const isTakenOver = former !== change && ![...unused, ...change.after].some((each) => isSameLocation(each, old));
  return isTakenOver ? undefined : findWrittenDirectory(comparison, stored.name, old);
}

export const isKnownDatabase = (spec: ServiceSpec): boolean => listServerTargets(spec) !== undefined;

/** Returns the targets of the mounts with a database's data, or undefined if the service is no known database. */
function listServerTargets(spec: ServiceSpec): string[] | undefined {
  const task = buildFirstSlotTask(spec);
  const server = recognizeContainerServer(task.spec.container_spec);
  if (!server || server.isGuess || server.kind.mayBeCache) return undefined;
  return toWorkload(task, { spec }).mounts.flatMap(({ target, dataPath }) => (dataPath === undefined ? [] : target));
}

/**
 * Finds the written directories that a program gets at another target, if it is not known where it keeps its data. With
 * the same image and settings, it still uses the former target. Otherwise it may have been told of the new one.
 */
function findChangedTargets(
  comparison: StackComparison,
  { spec, after }: MountChange,
  { spec: { name }, stored, before }: MountChange,
): LeftData[] {
  const { view } = comparison;
  const task = buildFirstSlotTask(spec);
  return before.flatMap((old): LeftData | [] => {
    const mount = after.find((each) => isSameLocation(each, old));
    if (!mount || after.some(({ target }) => target === old.target) || isKnownDatabase(spec)) return [];
    if (isMarkedAsCache(spec, mount) || !holdsData(task, old.target, false) || hasHadMount(view, spec, mount))
      return [];
    const writers = listDirectoryWrites(view, old).flatMap((record) => (isWritten(record) ? record.service : []));
    const left = writers.includes(name) ? findWrittenDirectory(comparison, name, old) : undefined;
    if (!left) return [];
    // A node cannot tell which of the services that share a directory has changed a file.
    const isOnlyWriter = writers.every((writer) => writer === name || !view.services.byName(writer));
    return isOnlyWriter && stored && haveSameSettings(stored, spec)
      ? { kind: 'unmounted', spec, left }
      : { kind: 'retargeted', spec, mount, left };
  });
}

/** A return to an earlier target corrects a slip, or rolls back. */
const hasHadMount = (view: StoreView, { name }: ServiceSpec, mount: TrackedMount): boolean =>
  view.serviceRevisions
    .byService(view.services.byName(name)?.id ?? '')
    .flatMap(({ spec }) => listSpecMounts(spec))
    .some((earlier) => earlier.target === mount.target && isSameLocation(earlier, mount));

/** Compares all that could tell a program where its data is. */
function haveSameSettings(a: ServiceSpec, b: ServiceSpec): boolean {
  const listSettings = ({ task_template: { container_spec: container } }: ServiceSpec): unknown[] => {
    const { image, command, args, dir, env, variables, configs, secrets, project_mounts } = container;
    return [withoutDigest(image), command, args, dir, env, variables, configs, secrets, project_mounts];
  };
  return isSameMessage(listSettings(a), listSettings(b));
}
