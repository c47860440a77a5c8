/**
 * Maintains the revisions of a service (its stored versions, to which a rollback can return): which are added, updated
 * and pruned. Each revision records an outcome (whether that version ran stably) and a confinement (which parts of the
 * service come from a user with the restricted role `deploy`). Pure.
 */
import { limits } from '../../../lib/limits.js';
import { computeNextConfinement } from '../../../model/access/confinement-update.js';
import { computeNextUnapprovedHosts } from '../../../model/access/unapproved-hosts.js';
import { findLastGoodServiceRevision } from '../../../model/revision/service-history.js';
import { isSameVersion, withCurrentRegistryLogin } from '../../../model/revision/version.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { withSharing } from '../../../model/volume/default-sharing.js';
import { makeServiceRevision, isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceRevision, ServiceSpec } from '../../../proto/types.js';
import { findReservedRoute } from '../../store/routes.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { withDataBinding, type DataOrigin } from '../datasets/changes.js';
import { withAppUpgrade, type AppUpgradeOrigin } from './app-upgrades.js';
import { computeFinalOutcome } from './outcome.js';

/**
 * Who changes a service's specification, and why. If `confinement` is unset, it is derived from the service's history.
 */
export interface ChangeOrigin
  extends
    DataOrigin,
    AppUpgradeOrigin,
    Partial<Pick<ServiceRevision, 'author' | 'stack_revision' | 'restores' | 'confinement'>> {
  cause: ServiceRevision['cause'];
  /** The caller knows that the version being replaced has failed. */
  hasFailed?: boolean;
}

/**
 * Returns the write of `desired`, and the write of its revision if the version is new. They must be committed in one
 * transaction. All code that may change a service's version must use this function. `snapshot` is a view of the cluster
 * store with the current time. `stored` is undefined for a new service. Throws open questions and ROUTE_RESERVED.
 */
export function buildRevisionedWrites(
  snapshot: StoreMoment,
  stored: Service | undefined,
  desired: Service,
  origin: ChangeOrigin,
): StoreChange[] {
  const history = snapshot.view.serviceRevisions.byService(desired.id);
  const confined = withConfinement(snapshot.view, stored, withSharing(snapshot.view, stored, desired), origin);
  const next = withAppUpgrade(snapshot, stored, withDataBinding(snapshot, stored, confined, origin), origin);
  const reservedRouteError = findReservedRoute(next, stored, snapshot.view.stackRevisions);
  if (reservedRouteError) throw reservedRouteError;
  const buildWrite = (object: Service): StoreChange => ({
    action: stored ? 'update' : 'create',
    kind: 'service',
    object,
  });
  const isNewVersion = !stored || !isSameVersion(stored.spec, next.spec);
  // If the service needs no more tasks (as when it is stopped or scaled to zero), the outcome of its version is
  // recorded now, even if the version stays the same. Its tasks would be gone before the background loop that records
  // outcomes checks them.
  if (!isNewVersion && !shouldHaveNoTasks(next)) return [buildWrite(next)];
  const { cause, author = '', stack_revision = 0, hasFailed = false } = origin;
  const outcomeWrite =
    stored && buildOutcomeWrite(stored, history, hasFailed ? 'failed' : computeFinalOutcome(snapshot, stored));
  if (!isNewVersion) return outcomeWrite ? [buildWrite(next), outcomeWrite] : [buildWrite(next)];
  const earlierRevisions = outcomeWrite?.action === 'create' ? [outcomeWrite.object] : history;
  const restored = earlierRevisions.findLast(({ spec }) => cause === 'rolled_back' && isSameVersion(spec, next.spec));
  const revision = createRevision(next, (earlierRevisions.at(-1)?.number ?? 0) + 1, {
    cause,
    author,
    stack_revision,
    restores: origin.restores ?? restored?.number ?? 0,
  });
  return [
    buildWrite({ ...next, stack_revision }),
    ...(outcomeWrite ? [outcomeWrite] : []),
    { action: 'create', kind: 'service_revision', object: revision },
  ];
}

/**
 * Returns `desired` with the record of which of its settings come from a user with the role `deploy`.
 * `unapproved_hosts` are host names in its routes that no administrator has asked for.
 */
export function withConfinement(
  view: StoreView,
  stored: Service | undefined,
  desired: Service,
  origin: ChangeOrigin,
): Service {
  const isRollback = origin.cause === 'rolled_back';
  const restorable = isRollback ? view.serviceRevisions.byService(desired.id) : [];
  const { confinement = computeNextConfinement(stored, desired.spec, restorable) } = origin;
  const next = { ...desired, confinement };
  if (!stored) return next;
  const change = isRollback ? 'rollback' : origin.confinement === undefined ? 'update' : 'deploy';
  return { ...next, unapproved_hosts: computeNextUnapprovedHosts(stored, next, change) };
}

type RevisionChange = StoreChange & { kind: 'service_revision' };

/**
 * Returns the write that records the outcome and the confinement in the current revision, or undefined if neither has
 * changed. For a service without history, the write creates the first revision, with the cause `found` (the service
 * existed before its history). The outcome `well` (has run stably) is final, and `untried` (not known yet) never
 * replaces another outcome.
 */
export function buildOutcomeWrite(
  service: Service,
  history: readonly ServiceRevision[],
  outcome: ServiceRevision['outcome'],
): RevisionChange | undefined {
  const { spec_version, confinement } = service;
  const current = history.at(-1);
  if (!current) {
    const object = createRevision(service, 1, { cause: 'found', spec_version, outcome, confinement });
    return { action: 'create', kind: 'service_revision', object };
  }
  const isOutcomeChanged = current.outcome !== 'well' && current.outcome !== outcome && outcome !== 'untried';
  if (!isOutcomeChanged && isSameMessage(current.confinement, confinement)) return undefined;
  const object = { ...current, confinement, ...(isOutcomeChanged && { outcome }) };
  return { action: 'update', kind: 'service_revision', object };
}

const createRevision = ({ id, spec }: Service, number: number, fields: Partial<ServiceRevision>): ServiceRevision =>
  makeServiceRevision({ id: `${id}.${number}`, service_id: id, number, spec, ...fields });

/** Returns `earlier` with the most recent credentials that the service has had for its registry. */
export function withLatestCredentials(view: StoreView, { id, spec }: Service, earlier: ServiceSpec): ServiceSpec {
  const sources = [...view.serviceRevisions.byService(id), { spec }].map(({ spec }) => spec.task_template);
  return {
    ...earlier,
    task_template: sources.reduce((task, source) => withCurrentRegistryLogin(source, task), earlier.task_template),
  };
}

/**
 * Returns the revisions that exceed the retention limit. The last good revision is kept, however many have failed
 * since.
 */
export function listSurplusRevisions(history: readonly ServiceRevision[]): ServiceRevision[] {
  const good = findLastGoodServiceRevision(history);
  return history.slice(0, -limits.revisions_kept).filter((revision) => revision !== good);
}
