/**
 * Maintains the revision history of a service: which revisions are added, updated and pruned. Each revision records an
 * outcome (whether that version ran stably) and a confinement (which parts of the service come from a user with the
 * restricted role `deploy`). Pure.
 */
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

/**
 * Who changes a service's specification, and why. If `confinement` is unset, it is derived from the service's history.
 */
export interface Origin extends Partial<
  Pick<ServiceRevision, 'author' | 'stack_revision' | 'restores' | 'confinement'>
> {
  cause: ServiceRevision['cause'];
  /** The caller knows that the version being replaced has failed. */
  hasFailed?: boolean;
  /** The user accepts that the service starts on older data than it last wrote. */
  acceptsOlderData?: boolean | undefined;
}

export const keepsRevisions = (view: StoreView): boolean => clusterLevel(view) >= REVISIONS_LEVEL;

/**
 * Returns the write of `desired`, and the write of its revision if the version is new. They must be committed in one
 * transaction. All code that may change a service's version must use this function. `stored` is undefined for a new
 * service. Throws OLDER_DATA and ROUTE_RESERVED.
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
  // A service that needs no more tasks gets its outcome recorded now: its tasks would be gone before the background
  // recorder checks them.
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

/**
 * Raises the service's data epoch if its directories change, or if the user accepts older data. A new epoch tells the
 * scheduler that the directories were checked against all writes so far.
 */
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

/** Returns `desired` with the record of which of its settings come from a user with the role `deploy`. */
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
 * Returns the write that records the outcome and the confinement in the current revision, or undefined if neither has
 * changed. For a service without history, the write creates the first revision.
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

/** Returns `earlier` with the most recent credentials that the service has had for its registry. */
export function withLastLogin(view: StoreView, { id, spec }: Service, earlier: ServiceSpec): ServiceSpec {
  const sources = [...view.serviceRevisions.byService(id), { spec }].map(({ spec }) => spec.task_template);
  return {
    ...earlier,
    task_template: sources.reduce((task, source) => withLoginOf(source, task), earlier.task_template),
  };
}

/**
 * Returns the revisions that exceed the retention limit. The last good revision is kept, however many have failed
 * since.
 */
export function surplusOf(history: readonly ServiceRevision[]): ServiceRevision[] {
  const good = lastGood(history);
  return history.slice(0, -limits.revisions_kept).filter((revision) => revision !== good);
}
