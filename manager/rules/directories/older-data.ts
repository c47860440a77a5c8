/** Decides whether a change of a service, or its next task, may switch to older data, and stores the consent. Pure. */
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { isHostFolder } from '../../../model/directories/directory.js';
import { buildGivenUp, namesRecord } from '../../../model/directories/given-up.js';
import { describeOlderData, explainOlderData } from '../../../model/directories/older-data-text.js';
import {
  findOlderData,
  hasLastTaskServed,
  isConvertedOriginal,
  isEnoughToStop,
  isGivenUp,
  isMounted,
  listFirstPerMount,
  listUnaccepted,
  type NodeWriteRecord,
  type OlderDataMount,
  type SwitchActor,
} from '../../../model/directories/older-data.js';
import {
  formatLocation,
  hasSameDirectories,
  isSameLocation,
  isWritten,
  listWritableMounts,
  type TrackedMount,
} from '../../../model/directories/write-records.js';
import { findHostPathEntry } from '../../../model/host-paths/entries.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { isServiceBoundTo } from '../../../model/volume/copies.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { DataSwitch, Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { findConvertedOriginals } from './conversions.js';
import { isMarkedAsCache } from './empty-data-settings.js';
import { findFormerName, withoutServices, type FormerName, type ProposedServices } from './former-name.js';
import {
  findHighestEpoch,
  findOwningNode,
  inferWrites,
  leadsToRecordedFolder,
  listOwnWrites,
  listWritesOfUsers,
} from './node-writes.js';
import { describeOlderDatabase, findOlderDatabases } from './older-databases.js';

/** One service of a change. */
export interface ServiceChange {
  /** Undefined for a new service. */
  stored: Service | undefined;
  spec: ServiceSpec;
  /** The service that this one continues, if the change shows that. */
  former?: FormerName | undefined;
}

export const listSpecMounts = (spec: ServiceSpec): TrackedMount[] => listWritableMounts(buildFirstSlotTask(spec));

const getFormerName = ({ stored, former }: ServiceChange): string =>
  former && !former.isGuess ? former.name : (stored?.data_switch?.former_name ?? '');

function listChangeWrites(view: StoreView, change: ServiceChange): NodeWriteRecord[] {
  const { stored, spec, former } = change;
  const own = listOwnWrites(view, spec, getFormerName(change));
  const isNew = ({ service }: NodeWriteRecord): boolean => !own.some((record) => record.service === service);
  const guessed = former?.isGuess ? listOwnWrites(view, spec, former.name).filter(isNew) : [];
  return [
    ...own,
    ...guessed.map((record) => ({ ...record, isGuessed: true })),
    ...(stored && stored.spec !== spec ? listUnreportedWrites(view, stored, spec) : []),
  ];
}

function listUnreportedWrites(view: StoreView, stored: Service, next: ServiceSpec): NodeWriteRecord[] {
  const mounts = listSpecMounts(next);
  return inferWrites(view, stored).filter((record) => !mounts.some((mount) => isSameLocation(mount, record)));
}

/** Returns all findings for the specification, whatever their evidence, and whether or not they were accepted. */
function findInSpec(view: StoreView, change: ServiceChange): OlderDataMount[] {
  const { spec, stored } = change;
  const mounts = listSpecMounts(spec);
  if (mounts.length === 0) return [];
  const own = listChangeWrites(view, change);
  // The records of other services give only guesses, which matter only to a change.
  const names = new Set(own.map(({ service }) => service));
  const others =
    stored?.spec === spec ? [] : listWritesOfUsers(view, mounts).filter(({ service }) => !names.has(service));
  const hasUsed = (mount: TrackedMount, newer: NodeWriteRecord): boolean =>
    !isSameLocation({ ...mount, data_folder: '' }, newer) && wasUsed(view, spec.name, mount, newer);
  const writes = { own, others, hasUsed, dataEpoch: stored?.data_epoch, givenUp: stored?.data_switch?.given_up };
  const recorded = findOlderData(buildFirstSlotTask(spec, stored?.id), writes).filter(
    ({ mount, newer }) => !leadsToRecordedFolder(view, mount, newer),
  );
  const isRecorded = ({ mount }: OlderDataMount): boolean =>
    recorded.some((other) => other.mount.target === mount.target && other.evidence === 'served');
  return [...findConvertedOriginals(view, spec).filter((finding) => !isRecorded(finding)), ...recorded];
}

function wasUsed(view: StoreView, name: string, mount: TrackedMount, newer: NodeWriteRecord): boolean {
  if (!isHostFolder(mount)) {
    // A volume's record does not tell which of its folders a service has had.
    const isWholeVolume = mount.path === '/' && mount.volume !== newer.volume;
    const volumes = isWholeVolume ? [...view.volumes.byName(mount.volume)] : [];
    return volumes.some((volume) => volume.has_data && isServiceBoundTo(volume, name));
  }
  if (!newer.is_project_folder) return false;
  const stored = view.services.byName(name);
  const versions = stored ? [stored, ...view.serviceRevisions.byService(stored.id)] : [];
  return (
    versions.some(({ spec }) => listSpecMounts(spec).some((other) => isSameLocation(other, mount))) ||
    [...view.nodes.values()].some((node) => findHostPathEntry(node, mount.path)?.written)
  );
}

/**
 * Returns the older data that keeps the tasks of a stored service from starting: the managers were restored from a
 * backup, or a directory was written after the check of the service's last switch.
 */
export const findUnacceptedData = (view: StoreView, stored: Service): OlderDataMount[] =>
  listFirstPerMount(listUnaccepted(findInSpec(view, { stored, spec: stored.spec }), stored));

/**
 * Returns the older data of a switch that was accepted only because the last writes of the previous version were not
 * known yet. That version can go on without any loss.
 */
export function findOvertakenSwitch(view: StoreView, stored: Service): OlderDataMount | undefined {
  const { spec, previous_spec: previous } = stored;
  if (!previous || hasSameDirectories(previous, spec)) return undefined;
  return findUnacceptedData(view, stored).find(({ newer }) => isMounted(newer, listSpecMounts(previous)));
}

export function describeUnacceptedData(olderData: OlderDataMount, { name, labels }: ServiceSpec): string {
  const stack = labels[STACK_LABEL];
  const place = olderData.isLostMount ? `at ${olderData.newer.target}` : 'in its place';
  const keepNewerAdvice =
    stack === undefined
      ? `mount the ${formatLocation(olderData.newer)} ${place}`
      : `deploy the current file of stack ${stack} again`;
  const acceptOlderAdvice = `use "swarm service update --accept-older-data ${shellQuote(name)}"`;
  return `${describeOlderData(olderData)}. To go on with the newer data, ${keepNewerAdvice}. To go on without it, ${acceptOlderAdvice}`;
}

export const isSwitch = ({ stored, spec, former }: ServiceChange): boolean =>
  !stored || former !== undefined || !hasSameDirectories(stored.spec, spec);

/** Returns the older data to which the change would switch, if the evidence is enough to stop `actor`. */
export function findSwitchToOlderData(
  view: StoreView,
  change: ServiceChange,
  actor: SwitchActor = 'user',
): OlderDataMount[] {
  if (!isSwitch(change)) return [];
  const { stored } = change;
  const isNew = (finding: OlderDataMount): boolean =>
    !stored ||
    !isStillMounted(stored, finding) ||
    (isEnoughToStop('task', finding) ? !isGivenUp(finding, stored) : finding.newer.isGuessed === true);
  return listFirstPerMount(findInSpec(view, change).filter((each) => isEnoughToStop(actor, each) && isNew(each)));
}

const isStillMounted = ({ spec }: Service, { mount, newer }: OlderDataMount): boolean =>
  !newer.isOutOfReach && listSpecMounts(spec).some((other) => isSameLocation(other, mount));

export const needsConsent = (olderData: OlderDataMount): boolean => olderData.isData || isConvertedOriginal(olderData);

const listRefusals = (view: StoreView, change: ServiceChange, actor: SwitchActor): OlderDataMount[] =>
  findSwitchToOlderData(view, change, actor).filter(needsConsent);

/** Describes each return to an earlier database that needs consent. A release that was never ready must still roll back. */
function explainDatabaseRefusals(
  view: StoreView,
  { stored, spec }: ServiceChange,
  actor: SwitchActor,
  others?: readonly ServiceSpec[],
): string[] {
  if (!stored) return [];
  return findOlderDatabases(view, stored, spec, others)
    .filter(({ hasServed }) => hasServed || actor === 'user')
    .map(describeOlderDatabase);
}

export const keepsNewestData = (view: StoreView, stored: Service, spec: ServiceSpec): boolean =>
  listRefusals(view, { stored, spec }, 'rollback').length === 0 &&
  explainDatabaseRefusals(view, { stored, spec }, 'rollback').length === 0;

/** A slot may also continue with an earlier version as long as other tasks still use that version's data. */
export function mayContinueWith(view: StoreView, stored: Service, spec: ServiceSpec): boolean {
  const runsVersion = (task: Task): boolean =>
    task.status.state === 'running' && isDesiredToRun(task) && isSameTaskTemplate(task.spec, spec.task_template);
  return (
    listRefusals(view, { stored, spec }, 'rollback').every(({ older }) => older?.in_use) &&
    (explainDatabaseRefusals(view, { stored, spec }, 'rollback').length === 0 ||
      [...view.tasks.byService(stored.id)].some(runsVersion))
  );
}

/** Returns the directory of `old` that the service leaves for one that it has used before. */
export function findLeftDirectory(view: StoreView, stored: Service, old: Task): OlderDataMount['newer'] | undefined {
  if (hasSameDirectories(stored.spec, { ...stored.spec, task_template: old.spec })) return undefined;
  const mounts = listWritableMounts(old);
  return findInSpec(view, { stored, spec: stored.spec }).find(
    ({ older, newer, isData }) => isData && older && mounts.some((mount) => isSameLocation(mount, newer)),
  )?.newer;
}

/** Returns the services of a change, and the store without those that it removes. */
export function resolveChanges(
  before: StoreView,
  proposed: ProposedServices,
): { view: StoreView; changes: ServiceChange[] } {
  const view = withoutServices(before, proposed.remove_services);
  const changes = proposed.specs.map((spec) => {
    const stored = view.services.byName(spec.name);
    const former = !stored || proposed.remove_services.length > 0 ? findFormerName(view, spec, proposed) : undefined;
    // After a rename without --prune, both services exist until a deploy or a rollback removes one.
    return {
      stored,
      spec,
      former: !stored || proposed.remove_services.includes(former?.name ?? '') ? former : undefined,
    };
  });
  return { view, changes };
}

/** Says which of the specifications need a user's consent, and why. Returns "" if none does. */
export function explainRefusals(
  { view: before, now }: StoreMoment,
  proposed: ProposedServices,
  actor: SwitchActor,
): string {
  const { view, changes } = resolveChanges(before, proposed);
  return [
    ...changes.flatMap((change) => explainMountRefusals({ view, now }, change, actor)),
    ...changes.flatMap((change) => explainDatabaseRefusals(before, change, actor, proposed.specs)),
  ].join('. ');
}

const explainMountRefusals = ({ view, now }: StoreMoment, change: ServiceChange, actor: SwitchActor): string[] =>
  listRefusals(view, change, actor).map((each) => explainOlderData(each, now));

/** Throws OLDER_DATA unless `changes` is "". */
export function checkNoRefusals(changes: string): void {
  if (changes !== '') throw swarmError('OLDER_DATA', { changes });
}

export interface SwitchOrigin {
  /** The user accepts that the service starts on older data than it last wrote. */
  acceptsOlderData?: boolean | undefined;
  /** The leader rolls back without a user's request. */
  isAutomatic?: boolean | undefined;
  former?: FormerName | undefined;
  /** The revision of the stack of which the change is a step. */
  stack_revision?: number;
}

/** Returns `next` with a new data epoch and switch, if its directories change or it gets consent. Throws OLDER_DATA. */
export function withDataSwitch(
  moment: StoreMoment,
  stored: Service | undefined,
  next: Service,
  origin: SwitchOrigin,
): Service {
  const { acceptsOlderData = false, isAutomatic = false, former } = origin;
  // A deploy may create a service before it has removed the former one.
  const view = withoutServices(moment.view, former ? [former.name] : []);
  const change = { stored, spec: next.spec, former };
  if (!acceptsOlderData) {
    const actor = isAutomatic ? 'rollback' : 'user';
    // A revision was checked as a whole. Between its steps, a database may still have the directory that it is to leave.
    const databases = origin.stack_revision ? [] : explainDatabaseRefusals(view, change, actor);
    checkNoRefusals([...explainMountRefusals({ view, now: moment.now }, change, actor), ...databases].join('. '));
  }
  const isChanged = stored
    ? !hasSameDirectories(stored.spec, next.spec) || resumesSwitch(view, stored, next.spec)
    : listSpecMounts(next.spec).length > 0;
  if (!isChanged && !(acceptsOlderData && hasDataToAccept(view, next))) return next;

  const data_epoch = computeNextEpoch(moment, stored, acceptsOlderData);
  const data_switch = { former_name: getFormerName(change), given_up: listGivenUp(view, change, origin) };
  return { ...next, data_epoch, data_switch };
}

/** In a paused update, tasks of the earlier version get the current epoch. Those of the next version must follow them. */
function resumesSwitch(view: StoreView, stored: Service, { task_template }: ServiceSpec): boolean {
  if (task_template.container_spec.mounts.length === 0 || isSameMessage(task_template, stored.spec.task_template))
    return false;
  return [...view.tasks.byService(stored.id)].some(
    ({ data_epoch, spec }) =>
      data_epoch > 0 &&
      data_epoch >= stored.data_epoch &&
      !hasSameDirectories(stored.spec, { ...stored.spec, task_template: spec }),
  );
}

/** Each node checks a start with its own records alone, and so may find what the records of all nodes do not show. */
export function hasDataToAccept(view: StoreView, stored: Service): boolean {
  const task = buildFirstSlotTask(stored.spec, stored.id);
  // Only the managers know which directories are expendable.
  const records = listOwnWrites(view, stored.spec, '').map((record) => ({ ...record, isExpendable: false }));
  const byNode = Map.groupBy(records, ({ node }) => node);
  const lastSwitch = { dataEpoch: stored.data_epoch, givenUp: stored.data_switch?.given_up };
  return (
    findUnacceptedData(view, stored).length > 0 ||
    [...byNode.values()].some((own) => listUnaccepted(findOlderData(task, { own, ...lastSwitch }), stored).length > 0)
  );
}

/**
 * Returns all directories with data that the service no longer has at their targets. That leaves out those which it may
 * only leave because nothing was written there, or, in an automatic rollback, because no task there was ready.
 */
function listGivenUp(
  view: StoreView,
  change: ServiceChange,
  { acceptsOlderData, isAutomatic }: SwitchOrigin,
): DataSwitch['given_up'] {
  const { stored, spec } = change;
  const isAccepted = (finding: OlderDataMount): boolean =>
    Boolean(acceptsOlderData) || !needsConsent(finding) || (stored !== undefined && isStillGivenUp(stored, finding));
  const findings = findInSpec(view, change);
  const mounts = listSpecMounts(spec);
  const left = listChangeWrites(view, change).filter(
    (record) =>
      (isWritten(record) || record.in_use) &&
      !isMounted(
        record,
        mounts.filter(({ target }) => target === record.target),
      ),
  );
  const open = [
    ...findings.flatMap((finding) => (isAccepted(finding) ? [] : finding.newer)),
    ...(isAutomatic ? listStillWritable(view, change, left, findings) : []),
  ];
  const entries = left
    .map((record) => buildGivenUp(record, findOwningNode(view, spec, record)))
    .map((entry) => ({ ...entry, unless_ready: open.some((record) => namesRecord(entry, record)) }));
  return entries.filter(
    (entry, index) =>
      (isAutomatic || !entry.unless_ready) && entries.findIndex((other) => isSameMessage(other, entry)) === index,
  );
}

/**
 * Returns the records of mounts that a rollback drops while their tasks may yet turn out to have served from them. It
 * leaves out those that the rollback could drop even if it knew of the writes.
 */
function listStillWritable(
  view: StoreView,
  { stored, spec }: ServiceChange,
  left: readonly NodeWriteRecord[],
  findings: readonly OlderDataMount[],
): NodeWriteRecord[] {
  if (!stored) return [];
  const stack = spec.labels[STACK_LABEL];
  const others = [...(stack === undefined ? [] : view.services.byStack(stack))].filter(({ id }) => id !== stored.id);
  const harmless = [
    ...listSpecMounts(stored.spec).filter((mount) => isMarkedAsCache(stored.spec, mount)),
    ...others.flatMap((other) => listSpecMounts(other.spec)),
  ];
  const isDecided = (record: NodeWriteRecord): boolean =>
    findings.some(({ newer }) => isSameLocation(newer, record)) ||
    left.some((other) => isSameLocation(other, record) && hasLastTaskServed(other));
  return left.filter(
    (record) => record.in_use && !record.isExpendable && !isMounted(record, harmless) && !isDecided(record),
  );
}

const isStillGivenUp = (stored: Service, finding: OlderDataMount): boolean =>
  isStillMounted(stored, finding) && isGivenUp(finding, stored);

/**
 * Returns an epoch above those of all known records, even if the leader's clock has gone back. After a restore of the
 * managers, nodes that have not been asked yet may still report later records. A jump to the current time would
 * override those, so it then needs consent.
 */
function computeNextEpoch({ view, now }: StoreMoment, stored: Service | undefined, hasConsent: boolean): number {
  const mayMissRecords = Boolean(view.cluster()?.unsurveyed_nodes.length) && !hasConsent;
  const next = Math.max(
    mayMissRecords ? 0 : Math.floor(now),
    (stored?.data_epoch ?? 0) + 1,
    findHighestEpoch(view) + 1,
  );
  return Math.min(next, limits.data_epoch_max);
}
