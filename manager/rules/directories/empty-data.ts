/**
 * Compares the directories of a whole stack before and after a change, and finds the data that it would leave behind.
 * It needs no guess about renames: it is enough that the stack gives up one directory, and begins another. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { explainLeftData, isDoubt, type LeftData } from '../../../model/directories/empty-data.js';
import { hasSameDirectories, isSameLocation, type TrackedMount } from '../../../model/directories/write-records.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { ProposedServices } from './former-name.js';
import {
  compareMounts,
  compareWithRemoval,
  listUnused,
  type DroppedDirectory,
  type MountChange,
} from './mount-changes.js';
import { findCoveredFolder, findNewDirectory } from './new-directories.js';
import { findSwitchToOlderData, listSpecMounts, resolveChanges } from './older-data.js';
import { listRemovedServices } from './removed-services.js';
import { findUnmountedData, isKnownDatabase } from './unmounted-data.js';
import type { LeavingActor, StackComparison } from './written-directories.js';

/** What a stack has given up, and a service may have been meant to continue. */
interface StackRemains {
  /** The services whose place it may take. */
  predecessors: MountChange[];
  /** The directories that the change leaves unused. */
  unused: DroppedDirectory[];
  /** Those of the services that were removed since the last deploy. */
  recentlyUnused: DroppedDirectory[];
  /** Those of all services that were removed before the change. */
  alreadyUnused: DroppedDirectory[];
}

export function findLeftData(view: StoreView, proposed: ProposedServices, actor: LeavingActor): LeftData[] {
  const comparison = { view, proposed, actor };
  const changes = proposed.specs
    .filter((spec) => changesMounts(view, spec))
    .map((spec) => compareMounts(comparison, spec));
  if (changes.length === 0) return [];
  const removed = compareMissing(comparison, proposed.remove_services);
  const unused = listUnused(comparison, [...changes, ...removed]);
  const forStored = { predecessors: [], unused, recentlyUnused: [], alreadyUnused: [] };
  const added = changes.find(({ stored }) => !stored);
  const forNew = added ? collectRemains(comparison, added.spec, removed, unused) : forStored;
  return changes.flatMap((change) =>
    withoutReturns(comparison, change.spec, findInService(comparison, change, change.stored ? forStored : forNew)),
  );
}

function changesMounts(view: StoreView, spec: ServiceSpec): boolean {
  const stored = view.services.byName(spec.name)?.spec;
  const listTargets = (each: ServiceSpec): string[] => listSpecMounts(each).map(({ target }) => target);
  if (!stored) return listTargets(spec).length > 0 || isKnownDatabase(spec);
  return !hasSameDirectories(stored, spec) || !isSameMessage(listTargets(stored), listTargets(spec));
}

const isProposed = ({ specs }: ProposedServices, name: string): boolean => specs.some((spec) => spec.name === name);

const compareMissing = (comparison: StackComparison, names: readonly string[]): MountChange[] =>
  names
    .filter((name) => !isProposed(comparison.proposed, name))
    .flatMap((name) => comparison.view.services.byName(name) ?? [])
    .map(({ spec }) => compareWithRemoval(comparison, spec));

/** Only a new service can take the place of one that is gone, or that the file lacks. */
function collectRemains(
  comparison: StackComparison,
  added: ServiceSpec,
  removed: readonly MountChange[],
  unused: readonly DroppedDirectory[],
): StackRemains {
  const { view, proposed } = comparison;
  const orphans = compareMissing(comparison, proposed.orphans ?? []);
  const earlier = listRemovedServices(view, added.labels[STACK_LABEL] ?? '')
    .filter(({ spec }) => !isProposed(proposed, spec.name))
    .map(({ spec, isRecent }) => ({ ...compareWithRemoval(comparison, spec), isRecent }));
  const recent = earlier.filter(({ isRecent }) => isRecent);
  return {
    predecessors: [...removed, ...orphans, ...recent],
    unused: [...unused, ...listUnused(comparison, orphans)],
    recentlyUnused: listUnused(comparison, recent),
    alreadyUnused: listUnused(comparison, earlier),
  };
}

function findInService(
  comparison: StackComparison,
  change: MountChange,
  { predecessors, unused, recentlyUnused, alreadyUnused }: StackRemains,
): LeftData[] {
  const findAtMount = (mount: TrackedMount): LeftData | undefined => {
    // A recent removal may have been a change of its own, so its data counts only where the mount takes its place.
    const replaced = recentlyUnused.filter(({ target }) => target === mount.target);
    const finding =
      findNewDirectory(comparison, change, mount, [...unused, ...replaced]) ??
      findCoveredFolder(comparison, change, mount, [change, ...predecessors]);
    if (finding) return finding;
    const doubt = findNewDirectory(comparison, change, mount, alreadyUnused);
    return doubt?.kind === 'empty' ? { ...doubt, kind: 'unused' } : undefined;
  };
  return [
    ...change.after.flatMap((mount) => findAtMount(mount) ?? []),
    ...findUnmountedData(comparison, change, predecessors, [...unused, ...recentlyUnused]),
  ];
}

/** A return to a directory that the service has had before is reported as older data. */
function withoutReturns(
  { view: before, proposed, actor }: StackComparison,
  spec: ServiceSpec,
  findings: LeftData[],
): LeftData[] {
  if (findings.length === 0) return [];
  const { view, changes } = resolveChanges(before, proposed);
  const returns = changes.flatMap((change) => (change.spec === spec ? findSwitchToOlderData(view, change, actor) : []));
  return findings.filter(
    (finding) =>
      !returns.some(
        ({ mount, newer, isData }) =>
          isData &&
          (finding.kind === 'unmounted' ? isSameLocation(newer, finding.left) : mount.target === finding.mount.target),
      ),
  );
}

/** Outside of a stack, nothing but the name connects a new service with a removed one. So that only warns. */
export function needsEmptyDataConsent(view: StoreView, { kind, spec }: LeftData): boolean {
  if (isDoubt(kind)) return false;
  return STACK_LABEL in spec.labels || view.services.byName(spec.name) !== undefined;
}

/** Says what the change would leave behind without the consent that it needs. Returns "" if it needs none. */
export const explainEmptyDataRefusals = (view: StoreView, proposed: ProposedServices, actor: LeavingActor): string =>
  findLeftData(view, proposed, actor)
    .filter((finding) => needsEmptyDataConsent(view, finding))
    .map(explainLeftData)
    .join('. ');

/** Throws EMPTY_DATA. */
export function checkNoDataLeft(view: StoreView, proposed: ProposedServices): void {
  const changes = explainEmptyDataRefusals(view, proposed, 'user');
  if (changes !== '') throw swarmError('EMPTY_DATA', { changes });
}
