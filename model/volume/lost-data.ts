/**
 * Decides what `swarm node restore` brings back after the loss of nodes, and what that gives up. The command, the
 * advice of `swarm status` and the web UI all ask here. Pure.
 */
import { MINUTE, parseTime, type Millis } from '../../lib/clock.js';
import { formatCount } from '../../lib/format.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { BackupStatus, Service, ServiceRevision, StackBackup, Task, Volume } from '../../proto/types.js';
import {
  holdsConvertibleData,
  isStatelessClient,
  listConvertibleData,
  type KeptVolumeView,
} from '../app-upgrade/definition.js';
import { findCurrentAppUpgrade } from '../app-upgrade/state.js';
import { STACK_LABEL } from '../labels.js';
import { formatNodeArgument } from '../node/name.js';
import { isMigration } from '../service/migration.js';
import { mayStillWrite } from '../task/writing.js';
import { isBeingRestored, isPromoting } from './activity.js';
import { computeBackupAge, describeLostWrites, findLatestBackupAge, type BackupAge } from './backup-age.js';
import { isBackupReachable, BUILT_IN_TARGET } from './built-in.js';
import type { DoubtView } from './doubts.js';
import { hasSurvivingMajority, listFallbacks } from './fallbacks.js';
import { findRecordLabel, formatRecordName } from './host-folder.js';
import { awaitsFolderOfVolumeNode } from './lost-folders.js';
import { findMembership, getDataStoreName } from './membership.js';
import { hasCurrentArchive } from './restorable.js';
import { isInSecondarySet, selectBackupsInTarget, selectNewestBackups } from './secondary-backups.js';

export interface LostDataView extends DoubtView {
  volumes: DoubtView['volumes'] & KeptVolumeView['volumes'] & { values(): Iterable<Volume> };
  tasks: { byService(serviceId: string): Iterable<Task>; byNode(nodeId: string): Iterable<Task> };
  serviceRevisions: { byService(serviceId: string): ServiceRevision[] };
  stackBackups: { get(stack: string): StackBackup | undefined };
}

export interface LostVolume {
  volume: Volume;
  age: BackupAge;
  /** For how long it was written after that backup. Infinity if that is unknown. */
  lostSpan: Millis;
  /** Its target may have later backups, which the restore then takes. */
  isUpperBound?: boolean;
}

/** A stack that returns to its last good set as a whole, since its lost volumes alone would not fit the rest. */
export interface LostStack extends Pick<LostVolume, 'age' | 'lostSpan'> {
  stack: string;
  set: string;
  /** Follows "since". */
  reason: string;
  lostVolumes: Volume[];
}

export interface LostDataPlan {
  volumes: LostVolume[];
  stacks: LostStack[];
  /** The volumes that have something better than a backup, or no backup, or that only a user can judge. */
  others: Volume[];
}

/** Returns the volumes of these nodes for which tasks wait. A host folder without a backup is left to `node rm`. */
export const listNodeVolumes = (nodeIds: readonly string[], { volumes }: LostDataView): Volume[] =>
  [...volumes.values()]
    .filter(
      ({ node_id, in_use, has_data, has_driver, services }) =>
        nodeIds.includes(node_id) && in_use && has_data && !has_driver && services.length > 0,
    )
    .filter((volume) => !volume.host_folder || findLatestBackupAge(volume));

export function planLostData(nodeIds: readonly string[], view: LostDataView, now: Millis): LostDataPlan {
  const all = listNodeVolumes(nodeIds, view);
  const candidates = all.flatMap((volume): LostVolume[] => {
    const [best] = listFallbacks(volume, view);
    if (best?.kind !== 'backup' || best.age.caveat === 'replaced') return [];
    if (isBeingRestored(volume) || isPromoting(volume) || awaitsFolderOfVolumeNode(volume, view)) return [];
    const lostSpan = findLastWriteTime(volume, view, now) - best.age.savedUntil;
    // The leader asks holders for later backups, but no target.
    const newest = selectNewestBackups(volume, view.nodes);
    const isUpperBound = newest.backup_status.holder_ids.length === 0 && predatesRecovery(newest, view);
    return [{ volume, age: best.age, lostSpan, isUpperBound }];
  });
  const stacks = [
    ...new Set(candidates.flatMap(({ volume }) => [...volume.stacks, ...(volume.secondary?.stacks ?? [])])),
  ].flatMap((stack) => planWholeRestore(stack, candidates, view, now) ?? []);
  const withStacks = stacks.flatMap(({ lostVolumes }) => lostVolumes);
  const volumes = candidates.filter(
    ({ volume }) => !withStacks.includes(volume) && !findMembership(volume, view.services),
  );
  const planned = [...withStacks, ...volumes.map(({ volume }) => volume)];
  return { volumes, stacks, others: all.filter((volume) => !planned.includes(volume)) };
}

export const listRestoredVolumes = ({ volumes, stacks }: LostDataPlan): Volume[] => [
  ...volumes.map(({ volume }) => volume),
  ...stacks.flatMap(({ lostVolumes }) => lostVolumes),
];

/** Whether the managers were recovered since the last backup that they know, so that they may have missed later ones. */
export const predatesRecovery = ({ backup_status }: Volume, view: Pick<LostDataView, 'cluster'>): boolean =>
  parseTime(view.cluster()?.recovered_at ?? '') > parseTime(backup_status.last_good_at);

/** The time after which a lost host has lost nothing more. The store does not know it for a removed node. */
function findLastWriteTime({ node_id }: Volume, view: LostDataView, now: Millis): Millis {
  const node = view.nodes.get(node_id);
  if (node?.status.state !== 'down' || node.status.down_since === '') return now;
  const isWriting = [...view.tasks.byNode(node_id)].some((task) => mayStillWrite(task, node));
  return isWriting ? now : parseTime(node.status.down_since);
}

function planWholeRestore(
  stack: string,
  candidates: readonly LostVolume[],
  view: LostDataView,
  now: Millis,
): LostStack | undefined {
  const record = view.stackBackups.get(stack);
  // The newest set first.
  const [plan] = [record?.status, record?.secondary?.status]
    .flatMap((status) => (status?.last_good_at && isBackupReachable(status, view.nodes) ? status : []))
    .sort((a, b) => parseTime(b.last_good_at) - parseTime(a.last_good_at))
    .flatMap((status) => planSetRestore({ stack, status }, candidates, view, now) ?? []);
  return plan;
}

/** `status` names the set. */
function planSetRestore(
  { stack, status }: { stack: string; status: BackupStatus },
  candidates: readonly LostVolume[],
  view: LostDataView,
  now: Millis,
): LostStack | undefined {
  const takenAt = parseTime(status.last_good_at);
  const isInSet = (volume: Volume): boolean =>
    volume.stacks.includes(stack) || isInSecondarySet(volume, status.last_snapshot);
  const lost = candidates.filter(({ volume }) => isInSet(volume));
  // An older set would cost more than it mends. A volume's own time is when its part of the set began.
  const isSetAsNew = lost.every(({ age }) => age.takenAt < takenAt + MINUTE);
  const [reason] = lost.flatMap(
    ({ volume, age }) =>
      explainLostMajority(volume, view) ?? (isSetAsNew ? findLaterConversion(volume, age, view) : undefined) ?? [],
  );
  const members = [...view.volumes.values()].filter((volume) => volume.has_data && isInSet(volume));
  const isSecondary = status === view.stackBackups.get(stack)?.secondary?.status;
  // A secondary set has a database by its WAL archive.
  const isLeftOut = (volume: Volume): boolean =>
    !isInSecondarySet(volume, status.last_snapshot) && !hasCurrentArchive(volume);
  if (isSecondary && members.some(isLeftOut)) return undefined;
  const target = status.holder_ids.length > 0 ? BUILT_IN_TARGET : '';
  const volumes = members.map((volume) => selectBackupsInTarget(volume, { target }));
  // An earlier backup on a former holder is no part of the set.
  const isBeforeSet = ({ holder_ids, last_good_at }: Volume['backup_status']): boolean =>
    holder_ids.length > 0 && parseTime(last_good_at) < takenAt - MINUTE;
  const hasBackup = (volume: Volume): boolean =>
    !isBeforeSet(volume.backup_status) && listFallbacks(volume, view).some(({ kind }) => kind === 'backup');
  if (reason === undefined || !volumes.every(hasBackup)) return undefined;
  const age = computeBackupAge(volumes, takenAt);
  const lostSpan = Math.max(...volumes.map((volume) => findLastWriteTime(volume, view, now))) - age.savedUntil;
  return { stack, set: status.last_snapshot, reason, age, lostSpan, lostVolumes: lost.map(({ volume }) => volume) };
}

function explainLostMajority(volume: Volume, view: LostDataView): string | undefined {
  const membership = findMembership(volume, view.services);
  return membership && !membership.isGuessed && !hasSurvivingMajority(membership, volume, view)
    ? `most members of ${getDataStoreName(membership.service.spec)} have lost their data`
    : undefined;
}

/** Describes a migration or an app upgrade that the volume's backup lacks, although the services count on it. */
export function findLaterConversion(volume: Volume, { takenAt }: BackupAge, view: LostDataView): string | undefined {
  const stacks = volume.services.map((name) => view.services.byName(name)?.spec.labels[STACK_LABEL]);
  const services = [...view.services.values()].filter(
    ({ spec: { labels } }) => STACK_LABEL in labels && stacks.includes(labels[STACK_LABEL]),
  );
  const specs = services.map(({ spec }) => spec);
  const hasMigrated = ({ id, spec }: Service): boolean =>
    spec.schedule === '' &&
    isMigration(specs, spec.name) &&
    [...view.tasks.byService(id)].some(
      ({ status, updated_at }) => status.state === 'complete' && parseTime(updated_at) > takenAt,
    );
  const wasUpgraded = (service: Service): boolean => {
    const upgrade = findCurrentAppUpgrade(service);
    // An app that only calls a database converts the restored one again. Files of its own may not fit that.
    if (!upgrade?.has_started || isStatelessClient(view, service.spec)) return false;
    const change = view.serviceRevisions.byService(service.id).find(({ number }) => number > upgrade.former_revision);
    const lastSet = view.stackBackups.get(service.spec.labels[STACK_LABEL] ?? '')?.status;
    // `service update` stores its change before the set is made.
    const isSetFromBefore =
      upgrade.backup_set === lastSet?.last_snapshot && takenAt < parseTime(lastSet.last_good_at) + MINUTE;
    return isSetFromBefore || (change !== undefined && parseTime(change.created_at) > takenAt);
  };
  const usesVolume = ({ spec }: Service): boolean =>
    listConvertibleData(view, spec, specs).some((data) => holdsConvertibleData(volume, data));
  const converter = services.find((service) => (hasMigrated(service) || wasUpgraded(service)) && usesVolume(service));
  return (
    converter &&
    `${converter.spec.name} may have converted the data in ${formatRecordName(volume)} after its last backup`
  );
}

/** Returns what the worst of these restores gives up, as in "12 minutes of writes". */
export function describeWorstLoss(restores: readonly Omit<LostVolume, 'volume'>[]): string {
  const { age, lostSpan, isUpperBound } = restores.reduce((worst, each) =>
    each.lostSpan > worst.lostSpan ? each : worst,
  );
  const bound = isUpperBound && lostSpan >= MINUTE && lostSpan < Infinity ? 'at most ' : '';
  return bound + describeLostWrites({ ...age, savedUntil: 0 }, lostSpan);
}

/** Returns "volume NAME" or "folder PATH". */
export const describeLostRecord = (record: Volume): string =>
  `${record.host_folder ? 'folder' : 'volume'} ${findRecordLabel(record) ?? record.id}`;

/** Returns the step of advice that offers the command, or undefined if that would restore nothing. */
export function adviseOnNodeRestore(plan: LostDataPlan, view: LostDataView): string | undefined {
  const [{ volumes, stacks }, restored] = [plan, listRestoredVolumes(plan)];
  const [first] = restored;
  if (!first) return undefined;
  const nodeIds = [...new Set(restored.map(({ node_id }) => node_id))];
  const refs = nodeIds.map((id) => {
    const node = view.nodes.get(id);
    return node ? formatNodeArgument(node, view.nodes) : id;
  });
  const command = ['swarm node restore', ...(nodeIds.some((id) => view.nodes.get(id)) ? refs.sort() : [])].join(' ');
  const folders = restored.filter(({ host_folder }) => host_folder).length;
  const counts = [
    ...(folders < restored.length ? [formatCount(restored.length - folders, 'volume')] : []),
    ...(folders > 0 ? [formatCount(folders, 'folder')] : []),
  ];
  const subject = restored.length === 1 ? describeLostRecord(first) : counts.join(' and ');
  const notes = stacks.map(
    ({ stack, reason }) => ` (stack ${shellQuote(stack)} goes back as a whole, since ${reason})`,
  );
  return `restore ${subject} with "${command}", which gives up ${describeWorstLoss([...volumes, ...stacks])}${notes.join('')}`;
}
