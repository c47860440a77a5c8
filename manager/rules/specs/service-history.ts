/** Decides what the history of a service gains and loses. Pure. */
import { limits } from '../../../lib/limits.js';
import { confinementAfter } from '../../../model/access/confined-by.js';
import { unapprovedAfter } from '../../../model/access/unapproved-hosts.js';
import { REVISIONS_LEVEL, UNAPPROVED_HOSTS_LEVEL } from '../../../model/features/table.js';
import { lastGood } from '../../../model/revision/service-history.js';
import { isSameVersion, withLoginOf } from '../../../model/revision/version.js';
import { wantsNoTasks } from '../../../model/service/stopped.js';
import { makeServiceRevision, sameMessage } from '../../../proto/objects.js';
import type { Service, ServiceRevision, ServiceSpec } from '../../../proto/types.js';
import { findReservedRoute } from '../../store/routes.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import {
  checkNoOlderData,
  computeNextEpoch,
  findUnacceptedData,
  hasDirectories,
  hasSameDirectories,
} from '../directories/older-data.js';
import { clusterLevel } from '../objects/levels.js';
import type { Moment } from '../tasks/plan.js';
import { lastOutcomeOf } from './outcome.js';

/** Why a service gets another specification. Without `confinement`, the service's past decides on that. */
export interface Origin extends Partial<
  Pick<ServiceRevision, 'author' | 'stack_revision' | 'restores' | 'confinement'>
> {
  cause: ServiceRevision['cause'];
  /** The writer knows that the version before has failed. */
  hasFailed?: boolean;
  /** A user agrees that the service gets older data than it has last written. */
  acceptsOlderData?: boolean | undefined;
}

export const keepsRevisions = (view: StoreView): boolean => clusterLevel(view) >= REVISIONS_LEVEL;

/**
 * Returns the write of `next`, and that of its revision if it has a new version. They must be one transaction. Whoever
 * may change the version of a service writes it through here. `stored`: undefined for a new service. Throws OLDER_DATA
 * and ROUTE_RESERVED.
 */
export function withRevision(
  moment: Moment,
  stored: Service | undefined,
  wanted: Service,
  origin: Origin,
): StoreChange[] {
  const history = moment.view.serviceRevisions.byService(wanted.id);
  const next = withDataEpoch(moment, stored, withAuthority(moment.view, stored, wanted, origin), origin);
  const reserved = findReservedRoute(next, stored, moment.view.stackRevisions);
  if (reserved) throw reserved;
  const write = (object: Service): StoreChange => ({ action: stored ? 'update' : 'create', kind: 'service', object });
  const isNew = !stored || !isSameVersion(stored.spec, next.spec);
  // The tasks that show the outcome would be gone before the recorder looks.
  if (!keepsRevisions(moment.view) || (!isNew && !wantsNoTasks(next))) return [write(next)];
  const { cause, author = '', stack_revision = 0, hasFailed = false } = origin;
  const closed = stored && closing(stored, history, hasFailed ? 'failed' : lastOutcomeOf(moment, stored));
  if (!isNew) return closed ? [write(next), closed] : [write(next)];
  const before = closed?.action === 'create' ? [closed.object] : history;
  const restored = before.findLast(({ spec }) => cause === 'rolled_back' && isSameVersion(spec, next.spec));
  const revision = revisionOf(next, (before.at(-1)?.number ?? 0) + 1, {
    cause,
    author,
    stack_revision,
    restores: origin.restores ?? restored?.number ?? 0,
  });
  return [
    write({ ...next, stack_revision }),
    ...(closed ? [closed] : []),
    { action: 'create', kind: 'service_revision', object: revision },
  ];
}

/** A new epoch tells the scheduler that the service's directories were checked against all writes so far. */
function withDataEpoch(
  moment: Moment,
  stored: Service | undefined,
  next: Service,
  { acceptsOlderData }: Origin,
): Service {
  if (!acceptsOlderData) checkNoOlderData(moment, [next.spec]);
  const isChanged = stored ? !hasSameDirectories(stored.spec, next.spec) : hasDirectories(next.spec);
  const isRenewed = isChanged || (acceptsOlderData && findUnacceptedData(moment.view, next).length > 0);
  return isRenewed ? { ...next, data_epoch: computeNextEpoch(moment, stored, acceptsOlderData ?? false) } : next;
}

/** Returns `wanted` with the record of what in it the role `deploy` has caused. */
export function withAuthority(view: StoreView, stored: Service | undefined, wanted: Service, origin: Origin): Service {
  const isRollback = origin.cause === 'rolled_back';
  const restorable = isRollback ? view.serviceRevisions.byService(wanted.id) : [];
  const { confinement = confinementAfter(stored, wanted.spec, restorable) } = origin;
  const next = { ...wanted, confinement };
  if (!stored || clusterLevel(view) < UNAPPROVED_HOSTS_LEVEL) return next;
  const change = isRollback ? 'rollback' : origin.confinement === undefined ? 'update' : 'deploy';
  return { ...next, unapproved_hosts: unapprovedAfter(stored, next, change) };
}

type RevisionChange = StoreChange & { kind: 'service_revision' };

/**
 * Returns the write that gives the present version its outcome and its confinement, if these are news. It also begins
 * the history of a service that has none.
 */
export function closing(
  service: Service,
  history: readonly ServiceRevision[],
  outcome: ServiceRevision['outcome'],
): RevisionChange | undefined {
  const { spec_version, confinement } = service;
  const present = history.at(-1);
  if (!present) {
    const object = revisionOf(service, 1, { cause: 'found', spec_version, outcome, confinement });
    return { action: 'create', kind: 'service_revision', object };
  }
  const isNews = present.outcome !== 'well' && present.outcome !== outcome && outcome !== 'untried';
  if (!isNews && sameMessage(present.confinement, confinement)) return undefined;
  const object = { ...present, confinement, ...(isNews && { outcome }) };
  return { action: 'update', kind: 'service_revision', object };
}

const revisionOf = ({ id, spec }: Service, number: number, more: Partial<ServiceRevision>): ServiceRevision =>
  makeServiceRevision({ id: `${id}.${number}`, service_id: id, number, spec, ...more });

/** Returns `earlier` with the last login that the service has had for its registry. */
export function withLastLogin(view: StoreView, { id, spec }: Service, earlier: ServiceSpec): ServiceSpec {
  const sources = [...view.serviceRevisions.byService(id), { spec }].map(({ spec }) => spec.task_template);
  return {
    ...earlier,
    task_template: sources.reduce((task, source) => withLoginOf(source, task), earlier.task_template),
  };
}

/** Returns the revisions beyond the limit. The last good one stays, however many have failed since. */
export function surplusOf(history: readonly ServiceRevision[]): ServiceRevision[] {
  const good = lastGood(history);
  return history.slice(0, -limits.revisions_kept).filter((revision) => revision !== good);
}
