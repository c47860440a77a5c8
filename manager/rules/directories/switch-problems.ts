/** Tells a plan which data its services would leave behind: for older data, or for a new directory. Pure. */
import { mapInSteps, type PausableWork } from '../../../lib/slices.js';
import { arePathsNested, isHostFolder, resolveDevice } from '../../../model/directories/directory.js';
import { explainOlderData } from '../../../model/directories/older-data-text.js';
import {
  findLastUse,
  isOriginal,
  listLeftRecords,
  listUnmatchedRecords,
  type NodeWriteRecord,
} from '../../../model/directories/older-data.js';
import { holdsData } from '../../../model/directories/state.js';
import {
  compareByTime,
  findLatestWrite,
  formatLocation,
  isSameLocation,
  isWritten,
  listTrackedMounts,
  type TrackedMount,
} from '../../../model/directories/write-records.js';
import { getHostPathState, hasContent } from '../../../model/host-paths/entries.js';
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { DataProblem } from '../../../proto/gen/swarm/v1/DataProblem.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import type { ProposedServices } from './former-name.js';
import {
  describeUnacceptedData,
  findSwitchToOlderData,
  findUnacceptedData,
  isSwitch,
  listChangeWrites,
  listSpecMounts,
  needsConsent,
  resolveChanges,
  type ServiceChange,
} from './older-data.js';
import { describeOlderDatabase, findOlderDatabases, refusesOlderDatabases } from './older-databases.js';

export function* findSwitchProblems(
  { view: before, now }: StoreMoment,
  proposed: ProposedServices,
): PausableWork<DataProblem[]> {
  const { view, changes } = resolveChanges(before, proposed);
  const problems = yield* mapInSteps(changes, (change) => [
    ...findServiceProblems({ view, now }, change),
    ...findDatabaseProblems(before, change, proposed),
  ]);
  return problems.flat();
}

const findDatabaseProblems = (
  view: StoreView,
  { stored, spec }: ServiceChange,
  { specs }: ProposedServices,
): DataProblem[] =>
  (stored ? findOlderDatabases(view, stored, spec, specs) : []).map((database) => ({
    kind: refusesOlderDatabases(view) ? 'older_data' : 'warning',
    text: describeOlderDatabase(database),
  }));

const toWarning = (text: string): DataProblem => ({ kind: 'warning', text });

function findServiceProblems({ view, now }: StoreMoment, change: ServiceChange): DataProblem[] {
  const { stored, spec } = change;
  if (stored && !isSwitch(change))
    return findUnacceptedData(view, stored).map((olderData) => toWarning(describeUnacceptedData(olderData, spec)));
  const switches = findSwitchToOlderData(view, change);
  const currentMounts = stored ? listSpecMounts(stored.spec) : [];
  const newMounts = listSpecMounts(spec).filter(
    (mount) =>
      !currentMounts.some((current) => isSameLocation(current, mount)) &&
      !switches.some((olderData) => olderData.mount.target === mount.target),
  );
  return [
    ...newMounts.flatMap((mount) => warnAboutNewDirectory(view, change, mount)).map(toWarning),
    ...switches.map((olderData): DataProblem => ({
      kind: needsConsent(view, olderData) ? 'older_data' : 'warning',
      text: explainOlderData(olderData, now),
    })),
  ];
}

/** Warns if the mount takes the place of a directory with data, and the service has never written to it. */
function warnAboutNewDirectory(view: StoreView, change: ServiceChange, mount: TrackedMount): string[] {
  const { spec } = change;
  const task = buildFirstSlotTask(spec);
  const [records, mounts] = [listChangeWrites(view, change), listTrackedMounts(task)];
  const written = records.filter((record) => !record.isOutOfReach && (isWritten(record) || record.isStarting));
  const current = change.stored && listSpecMounts(change.stored.spec);
  const dropped = listUnmatchedRecords(mounts, written).filter(
    (record) => current?.some((other) => isSameLocation(other, record)) ?? true,
  );
  const left = findLatestWrite([...dropped, ...listLeftRecords(mount, mounts, written)], compareByTime);
  if (!left || findLastUse(written, mount) || isOriginal(task, mount, left)) return [];
  if (left.database === '' && !holdsData(task, mount.target, isHostFolder(mount) && isHostFolder(left))) return [];
  const hasData = hasKnownData(view, mount, left);
  if (!hasData && isRenamedVolume(change, mount, left)) return [];
  const state = hasData ? 'has data that it has not written' : 'starts empty, unless you have filled it';
  return [
    `${spec.name}: its new ${formatLocation(mount)} at ${mount.target} ${state}. Its last data stays in the ${formatLocation(left)} on ${left.node}`,
  ];
}

function hasKnownData(view: StoreView, mount: TrackedMount, left: NodeWriteRecord): boolean {
  if (isSameLocation({ ...mount, data_folder: '' }, left)) return false;
  const { volume, path } = resolveDevice(mount);
  return volume === ''
    ? [...view.nodes.values()].some((node) => hasContent(getHostPathState(node, path)))
    : [...view.volumes.byName(volume)].some(({ has_data }) => has_data);
}

/** model/warnings/renamed-volumes.ts reports these, with advice on how to keep the volume. */
function isRenamedVolume({ stored, spec }: ServiceChange, mount: TrackedMount, left: NodeWriteRecord): boolean {
  const isLocal = ({ task_template }: ServiceSpec, { source }: TrackedMount): boolean =>
    listLocalVolumes(task_template).includes(source);
  if (mount.volume === left.volume || !arePathsNested(mount.target, left.target) || !isLocal(spec, mount)) return false;
  if (!stored) return left.service !== spec.name && left.target === mount.target && !isHostFolder(left) && !left.device;
  return listSpecMounts(stored.spec).some((current) => isSameLocation(current, left) && isLocal(stored.spec, current));
}
