/**
 * Finds what happened to a service's data before a problem, so that alerts can mention it: a restore, a move, the
 * promotion of a standby, or a user's `volume use` (kind `choice`) or `volume cp` (kind `copy`).
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { Service, Volume, VolumeCopy, VolumeOperation } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { nodeArgument } from '../node/name.js';
import { lastTaskChange } from '../revision/service-history.js';
import { isWanted } from '../task/state.js';
import { admits } from '../volume/arbiter.js';
import { isUsedBy } from '../volume/copies.js';
import { volumeNamesOf } from '../volume/names.js';
import { copyRef, namesIn, volumeRef } from '../volume/refs.js';
import { isClone } from '../volume/standby.js';
import type { Facts, Problem } from './problem.js';
import { hasEndedByItself } from './slots.js';
import { RECENT } from './way-back.js';

/** After a database's data was replaced, its clients fail within this time. */
const CLIENTS_FAIL_WITHIN: Millis = 10 * 60_000;
/** The restore of a stack restores the services' specifications within this time after their data. */
const RESTORE_DEPLOYS_WITHIN: Millis = 60_000;
/** The topics of the health rules whose problems replaced data can cause. */
const TOPICS = ['failures', 'tasks', 'requests'];

export interface DataChange {
  kind: 'restore' | 'stack_restore' | 'move' | 'promotion' | 'choice' | 'copy';
  volume: Volume;
  /** When the change began (`from`) and ended (`at`). The volume copies that it left behind date from this span. */
  from: Millis;
  at: Millis;
}

/** Returns the last change of a service's data before its problem, unless its tasks were changed even later. */
export function findDataChange({ subject, since, rule }: Problem, { view }: Facts): DataChange | undefined {
  const service = subject.kind === 'service' ? view.services.get(subject.id) : undefined;
  if (!service || !TOPICS.includes(rule.topic)) return undefined;
  const tasks = [...view.tasks.byService(service.id)];
  // The restore of one replica's volume does not explain the failure of another replica.
  const failed = tasks.filter((task) => hasEndedByItself(task) && parseTime(task.updated_at) >= since);
  const names = new Set((failed.length > 0 ? failed : tasks.filter(isWanted)).flatMap(volumeNamesOf));
  const stack = service.spec.labels[STACK_LABEL];
  const isInStack = (name: string): boolean =>
    stack !== undefined && view.services.byName(name)?.spec.labels[STACK_LABEL] === stack;
  const isRelevant = ({ kind, volume, at }: DataChange): boolean => {
    if (at > since) return false;
    if (isUsedBy(volume, service.spec.name)) return names.has(volume.name) && since - at <= RECENT;
    return !keepsData(kind) && since - at <= CLIENTS_FAIL_WITHIN && volume.services.some(isInStack);
  };
  const [last] = [...view.volumes.values()]
    .flatMap(listDataChanges)
    .filter(isRelevant)
    .sort((a, b) => b.at - a.at);
  const revision = lastTaskChange(
    view.serviceRevisions.byService(service.id).filter(({ created_at }) => parseTime(created_at) <= since),
  );
  if (!last || !revision || revision.cause === 'found') return last;
  // A move does not excuse a version that has never worked.
  if (keepsData(last.kind) && revision.outcome === 'failed') return undefined;
  const isOfRestore = last.kind === 'stack_restore' && revision.cause !== 'auto_updated';
  return parseTime(revision.created_at) <= last.at + (isOfRestore ? RESTORE_DEPLOYS_WITHIN : 0) ? last : undefined;
}

const keepsData = (kind: DataChange['kind']): boolean => kind === 'move' || kind === 'promotion';

function listDataChanges(volume: Volume): DataChange[] {
  const changes = volume.history.flatMap((operation): DataChange[] => {
    const kind = classifyOperation(operation);
    return kind ? [{ kind, volume, from: parseTime(operation.requested_at), at: parseTime(operation.ended_at) }] : [];
  });
  if (!volume.replacement) return changes;
  const at = parseTime(volume.replacement.at);
  return [...changes, { kind: volume.replacement.kind, volume, from: at, at }];
}

function classifyOperation({ kind, state, stack, promotion }: VolumeOperation): DataChange['kind'] | undefined {
  if (state !== 'succeeded') return undefined;
  if (kind === 'restore') return stack === '' ? 'restore' : 'stack_restore';
  if (kind === 'move') return promotion === 'none' ? 'move' : 'promotion';
  return undefined;
}

/** Returns a clause such as "volume db was restored from a backup". */
export function describeDataChange({ kind, volume }: DataChange): string {
  const what: Record<DataChange['kind'], string> = {
    restore: 'was restored from a backup',
    stack_restore: 'was restored from a backup set',
    move: 'was moved to another node',
    promotion: 'was taken over by its standby',
    choice: 'was given other data by "volume use"',
    copy: 'was overwritten by "volume cp"',
  };
  return `volume ${volume.name} ${what[kind]}`;
}

/**
 * Returns sentences on where the replaced data is kept. Empty if no copy was kept, or the change did not alter the
 * data.
 */
export function describeFormerData({ kind, volume, from, at }: DataChange, { view }: Facts): string[] {
  if (keepsData(kind)) return [];
  const isLeft = (copy: VolumeCopy): boolean =>
    !isClone(copy) && parseTime(copy.since) >= from && parseTime(copy.since) <= at && copy.state !== 'copied';
  const copies = volume.copies.filter((copy) => isLeft(copy) && view.nodes.get(copy.node_id));
  const refs = copies.map(({ node_id, name, state }) =>
    copyRef({ volume, nodeId: node_id, name: name || volume.name, state }, namesIn(view)),
  );
  const [copy, another] = copies;
  if (!copy) return [];
  // Reverting one volume of a stack restore would make it inconsistent with the other volumes.
  const way = kind === 'stack_restore' || another ? undefined : describeReturn(volume, copy, view);
  return [`The data from before is kept in ${someOf(refs)}`, ...(way ? [way] : [])];
}

/**
 * Returns how to go back to a copy. Returns undefined if that is not possible now, or would stop other replicas, which
 * may be the only ones that still serve.
 */
function describeReturn(volume: Volume, copy: VolumeCopy, view: Facts['view']): string | undefined {
  const node = view.nodes.get(copy.node_id);
  if (node?.status.state !== 'ready' || node.spec.availability !== 'active') return undefined;
  if (!admits(view, volume, 'choice of another copy')) return undefined;
  const host = nodeArgument(node, view.nodes);
  const ref = shellQuote(volumeRef(volume, [...view.volumes.byName(volume.name)], namesIn(view)));
  if (copy.name === '') return `To return to it, use "swarm volume use ${ref} ${host}"`;
  const users = volume.services.flatMap((name) => view.services.byName(name) ?? []);
  const isSingle = ({ spec }: Service): boolean => spec.mode.replicated?.replicas === 1;
  if (copy.node_id !== volume.node_id || users.length === 0 || !users.every(isSingle)) return undefined;
  const services = users.map(({ spec }) => spec.name).join(' ');
  const steps = [
    `service stop ${services}`,
    `volume cp --replace ${host}:${copy.name} ${host}:${volume.name}`,
    `service start ${services}`,
  ];
  return `To return to it, ${steps.map((step) => `use "swarm ${step}"`).join(', then ')}`;
}
