/**
 * Finds what happened to a service's data before a problem, so that alerts can mention it: a restore, a move, the
 * promotion of a standby database, a user's choice of another copy of the volume (`swarm volume use`, kind `choice`),
 * or a user's overwriting of it (`swarm volume cp`, kind `copy`).
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Service, ServiceRevision, Volume, VolumeCopy, VolumeOperation } from '../../proto/types.js';
import { findObstacle } from '../advice/trials.js';
import { STACK_LABEL } from '../labels.js';
import { formatNodeArgument } from '../node/name.js';
import { isSchedulable } from '../node/schedulable.js';
import { findLastTaskChange } from '../revision/service-history.js';
import { isSameTaskTemplate } from '../revision/version.js';
import { isDesiredToRun } from '../task/state.js';
import { volumeAllows } from '../volume/arbiter.js';
import { isServiceBoundTo } from '../volume/copies.js';
import { listNodeIndependentVolumeNames } from '../volume/names.js';
import { formatCopyRef, createNodeNameLookup, formatVolumeRef } from '../volume/refs.js';
import { isClone } from '../volume/standby.js';
import type { HealthContext, HealthProblem } from './problem.js';
import { hasExitedOnItsOwn } from './slots.js';
import { RECENT_CHANGE_MS } from './rollback-advice.js';

/** After a database's data was replaced, its clients fail within this time. */
const CLIENTS_FAIL_WITHIN_MS: Millis = 10 * 60_000;
/** The restore of a whole stack restores the data first, and the services' specifications within this time after it. */
const RESTORE_DEPLOYS_WITHIN_MS: Millis = 60_000;
/** The topics of the health rules whose problems replaced data can cause. */
const DATA_RELATED_TOPICS = ['failures', 'tasks', 'requests'];

export interface DataChange {
  kind: 'restore' | 'stack_restore' | 'move' | 'promotion' | 'choice' | 'copy';
  volume: Volume;
  /** When the change began (`from`) and ended (`at`). The volume copies that it left behind date from this span. */
  from: Millis;
  at: Millis;
}

/**
 * Returns the last change of a service's data before its problem began. Returns undefined if the service's task
 * template had not run well before that change. The template is then as likely the cause, and a return to the former
 * data would give up writes for nothing. A revision with the cause "found" only records the state in which its history
 * began, and is no change.
 */
export function findDataChange(
  { subject, since, rule }: HealthProblem,
  { view }: HealthContext,
): DataChange | undefined {
  const service = subject.kind === 'service' ? view.services.get(subject.id) : undefined;
  if (!service || !DATA_RELATED_TOPICS.includes(rule.topic)) return undefined;
  const tasks = [...view.tasks.byService(service.id)];
  // Only the volumes of the failed tasks count, if there are any: the restore of one replica's volume does not explain
  // the failure of another replica.
  const failed = tasks.filter((task) => hasExitedOnItsOwn(task) && parseTime(task.updated_at) >= since);
  const names = new Set(
    (failed.length > 0 ? failed : tasks.filter(isDesiredToRun)).flatMap(listNodeIndependentVolumeNames),
  );
  const stack = service.spec.labels[STACK_LABEL];
  /** Whether the service of this name is in the same stack. */
  const isInStack = (name: string): boolean =>
    stack !== undefined && view.services.byName(name)?.spec.labels[STACK_LABEL] === stack;
  const isRelevant = ({ kind, volume, from, at }: DataChange): boolean => {
    // Errors that begin while a restore has stopped the tasks may go on because of the restored data.
    if ((preservesData(kind) ? at : from) > since) return false;
    if (isServiceBoundTo(volume, service.spec.name)) return names.has(volume.name) && since - at <= RECENT_CHANGE_MS;
    return !preservesData(kind) && since - at <= CLIENTS_FAIL_WITHIN_MS && volume.services.some(isInStack);
  };
  const [last] = [...view.volumes.values()]
    .flatMap(listDataChanges)
    .filter(isRelevant)
    .sort((a, b) => b.at - a.at);
  const history = view.serviceRevisions
    .byService(service.id)
    .filter(({ created_at }) => parseTime(created_at) <= since);
  const revision = findLastTaskChange(history);
  if (!last || !revision || revision.cause === 'found') return last;
  const isPartOfRestore = last.kind === 'stack_restore' && revision.cause !== 'auto_updated';
  const createdAt = parseTime(revision.created_at);
  if (isPartOfRestore) return createdAt <= last.at + RESTORE_DEPLOYS_WITHIN_MS ? last : undefined;
  return createdAt <= last.at && hasRunWellBefore(history, revision, last.at) ? last : undefined;
}

/**
 * Whether the task template of `revision` had run well by that time. A revision is updated when it gets its outcome. It
 * may be updated again, such as for a new login, so an old one counts regardless.
 */
const hasRunWellBefore = (history: readonly ServiceRevision[], revision: ServiceRevision, time: Millis): boolean =>
  history.some(
    ({ outcome, spec, created_at, updated_at }) =>
      outcome === 'well' &&
      isSameTaskTemplate(spec.task_template, revision.spec.task_template) &&
      Math.min(parseTime(updated_at), parseTime(created_at) + RECENT_CHANGE_MS) <= time,
  );

const preservesData = (kind: DataChange['kind']): boolean => kind === 'move' || kind === 'promotion';

function listDataChanges(volume: Volume): DataChange[] {
  const changes = volume.history.flatMap((operation): DataChange[] => {
    const kind = classifyOperation(operation);
    return kind ? [{ kind, volume, from: parseTime(operation.requested_at), at: parseTime(operation.ended_at) }] : [];
  });
  if (!volume.replacement) return changes;
  const at = parseTime(volume.replacement.at);
  return [...changes, { kind: volume.replacement.kind, volume, from: at, at }];
}

/**
 * An operation with a `stack` is part of the restore of that whole stack. A move with a `promotion` copies nothing, but
 * promotes the database's standby.
 */
function classifyOperation({ kind, state, stack, promotion }: VolumeOperation): DataChange['kind'] | undefined {
  if (state !== 'succeeded') return undefined;
  if (kind === 'restore') return stack === '' ? 'restore' : 'stack_restore';
  if (kind === 'move') return promotion === 'none' ? 'move' : 'promotion';
  return undefined;
}

/** Returns a clause such as "volume db was restored from a backup". */
export function describeDataChange({ kind, volume }: DataChange): string {
  const descriptions: Record<DataChange['kind'], string> = {
    restore: 'was restored from a backup',
    stack_restore: 'was restored from a backup set',
    move: 'was moved to another node',
    promotion: 'was taken over by its standby',
    choice: 'was given other data by "volume use"',
    copy: 'was overwritten by "volume cp"',
  };
  return `volume ${volume.name} ${descriptions[kind]}`;
}

/**
 * Returns sentences on where the replaced data is kept. Empty if no copy was kept, or the change did not alter the
 * data.
 */
export function describeFormerData({ kind, volume, from, at }: DataChange, context: HealthContext): string[] {
  const { view } = context;
  if (preservesData(kind)) return [];
  /**
   * Whether the change has left this copy of the old data behind. Skips the data of a standby database (`isClone`), and
   * a copy that a user has put there (the state "copied").
   */
  const isLeftByChange = (copy: VolumeCopy): boolean =>
    !isClone(copy) && parseTime(copy.since) >= from && parseTime(copy.since) <= at && copy.state !== 'copied';
  const copies = volume.copies.filter((copy) => isLeftByChange(copy) && view.nodes.get(copy.node_id));
  const refs = copies.map(({ node_id, name, state }) =>
    formatCopyRef({ volume, nodeId: node_id, name: name || volume.name, state }, createNodeNameLookup(view)),
  );
  const [copy, another] = copies;
  if (!copy) return [];
  // Reverting one volume of a stack restore would make it inconsistent with the other volumes.
  const revertAdvice = kind === 'stack_restore' || another ? undefined : adviseOnRevertingData(volume, copy, context);
  return [`The data from before is kept in ${formatShortList(refs)}`, ...(revertAdvice ? [revertAdvice] : [])];
}

/**
 * Returns how to go back to a copy. Returns undefined if that is not possible now, or would stop other replicas, which
 * may be the only ones that still serve. A copy's `name` is "" if it has the volume's own name, and otherwise the name
 * under which it was set aside.
 */
function adviseOnRevertingData(volume: Volume, copy: VolumeCopy, context: HealthContext): string | undefined {
  const { view } = context;
  const node = view.nodes.get(copy.node_id);
  if (!node) return undefined;
  const host = formatNodeArgument(node, view.nodes);
  const ref = shellQuote(formatVolumeRef(volume, [...view.volumes.byName(volume.name)], createNodeNameLookup(view)));
  const intro = 'To return to it without the later writes';
  if (copy.name === '') {
    const choice = { kind: 'volume use', volumeId: volume.id, nodeId: node.id } as const;
    return findObstacle(context, [choice], { volumeId: volume.id })
      ? undefined
      : `${intro}, use "swarm volume use ${ref} ${host}"`;
  }
  if (!isSchedulable(node) || !volumeAllows(view, volume, 'choice of another copy')) return undefined;
  const users = volume.services.flatMap((name) => view.services.byName(name) ?? []);
  const isSingle = ({ spec }: Service): boolean => spec.mode.replicated?.replicas === 1;
  if (copy.node_id !== volume.node_id || users.length === 0 || !users.every(isSingle)) return undefined;
  const services = users.map(({ spec }) => spec.name).join(' ');
  const steps = [
    `service stop ${services}`,
    `volume cp --replace ${host}:${copy.name} ${host}:${volume.name}`,
    `service start ${services}`,
  ];
  return `${intro}, ${steps.map((step) => `use "swarm ${step}"`).join(', then ')}`;
}
