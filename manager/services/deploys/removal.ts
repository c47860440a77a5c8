/**
 * Records the removal of a stack, so that a rollback can undo it. A stack's history is a list of revisions, normally
 * one for each deploy, and its removal is a revision without services. Clients remove a stack service by service. Each
 * removed service is therefore kept as a tombstone (`RemovedObject`), and the removal of the last one writes the
 * revision.
 *
 * A revision with the cause `found` records a state that no deploy has made, such as after manual changes.
 * `moment` is the cluster store's state together with the current time. Pure.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { deriveFolderVersions } from '../../../model/project/folder-versions.js';
import { listDockerServices } from '../../../model/revision/docker-services.js';
import {
  isRevisionInProgress,
  findRemovalAfter,
  listRevisionsSinceRemoval,
} from '../../../model/revision/stack-history.js';
import { fitsRevisionSizeLimit } from '../../../model/revision/stack-size.js';
import { makeService } from '../../../proto/objects.js';
import type { RemovedObject, Service, StackRevision } from '../../../proto/types.js';
import { hasStack, buildTombstoneWrites, listUnrecordedRemovals } from '../../rules/objects/tombstones.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { captureFoundState, isServiceStable } from './found-revision.js';
import { endRevision, createStackRevision, writeRevision } from './revision.js';
import { collectLogins } from './rollback.js';
import { listStackServices, withLogin } from './stack.js';

/**
 * Returns the transaction that removes a service for a user. For the last service of a stack, it also records the
 * stack's removal.
 */
export function planServiceRemoval(moment: StoreMoment, object: Service, author: string): StoreChange[] {
  const { view } = moment;
  const { id, spec, stopped, confinement, docker_semantics } = object;
  const stack = spec.labels[STACK_LABEL] ?? '';
  const removal: StoreChange = { action: 'remove', kind: 'service', object };
  if (stack === '') return [removal];
  // The leader changes autoscaled and scheduled services by itself, even while their stack is being removed. That must
  // not count as a user's change, so such a service keeps the `spec_version` of its last stored revision.
  const isChangedByLeader = spec.autoscale !== null || spec.schedule !== '';
  const { spec_version } = isChangedByLeader ? (view.serviceRevisions.byService(id).at(-1) ?? object) : object;
  /**
   * What is kept of the service. `ran_well` says whether it was running stably, and `confinement` has the restrictions
   * for a service that a non-admin user has deployed.
   */
  const content = {
    service: makeService({ id, spec, spec_version, stopped, confinement, docker_semantics }),
    ran_well: isServiceStable(moment, object),
  };
  /**
   * Includes this service. Its removal is not stored yet, and is newer than all others, hence the store index Infinity.
   */
  const allRemoved = [...listUnrecordedRemovals(view, stack), { ...content, version: { index: Infinity } }];
  const stackRemovalWrites =
    listStackServices(view, stack).length === 1 ? recordStackRemoval(moment, stack, allRemoved, author) : [];
  return [removal, ...(stackRemovalWrites.length > 0 ? stackRemovalWrites : buildTombstoneWrites(view, content))];
}

/**
 * Records a stack's removal that no request has recorded, because its last services were removed concurrently or a
 * deploy was in progress.
 */
export function recordMissedRemoval(moment: StoreMoment, stack: string): StoreChange[] {
  const removed = listUnrecordedRemovals(moment.view, stack);
  return removed.length === 0 || hasStack(moment.view, stack) ? [] : recordStackRemoval(moment, stack, removed, '');
}

type RemovedService = Pick<RemovedObject, 'version' | 'ran_well'> & { service: Service };

function recordStackRemoval(
  moment: StoreMoment,
  stack: string,
  removed: readonly RemovedService[],
  author: string,
): StoreChange[] {
  const { view, now } = moment;
  const stored = view.stackRevisions.byStack(stack);
  const last = stored.at(-1);
  if (last?.state === 'applying') return [];
  // Services that were removed before the stack's last change are not part of this removal.
  const lastChangeIndex = Math.max(...removed.map(({ service }) => service.spec_version.index));
  const services = removed.filter(({ version }) => version.index > lastChangeIndex).map(({ service }) => service);
  const history = listRevisionsSinceRemoval(stored);
  const nextNumber = (last?.number ?? 0) + 1;
  const foundState = captureFoundState(moment, history, services, (candidate) =>
    removed.some(({ service, ran_well }) => service === candidate && ran_well),
  );
  const folders = deriveFolderVersions(foundState?.services ?? [], formatRfc3339(moment.now));
  const foundStateRevisions = foundState ? [createStackRevision(stack, nextNumber, { ...foundState, folders })] : [];
  /** The last deploy has only stopped services (`untried`), and none was started since. */
  const awaitsStart = last?.state === 'untried' && services.every(({ stopped }) => stopped);
  /**
   * The revision to which an undo of the removal returns. A successful revision with a `fault` (a problem that appeared
   * after its deploy) qualifies only if it is the last one.
   */
  const target =
    foundStateRevisions[0] ??
    (awaitsStart ? last : undefined) ??
    history.findLast(
      (candidate) =>
        candidate.state === 'succeeded' && (!candidate.fault || candidate === last) && candidate.services.length > 0,
    ) ??
    history.at(-1);
  if (!target || !foundStateRevisions.every(fitsRevisionSizeLimit)) return [];
  const removalRevision = createStackRevision(stack, nextNumber + foundStateRevisions.length, {
    cause: 'found',
    state: 'succeeded',
    author,
    ended_at: formatRfc3339(now),
    logins: collectLogins(target, services),
    docker_services: listDockerServices(services),
    removal: {
      target: target.number,
      replicas: Object.fromEntries(
        services.flatMap(({ spec: { name, mode } }) => (mode.replicated ? [[name, mode.replicated.replicas]] : [])),
      ),
      stopped: services.filter(({ stopped }) => stopped).map(({ spec }) => spec.name),
      index: view.index,
      hours_left: limits.removal_kept_hours,
      is_undone: false,
    },
  });
  const result = { state: 'superseded', message: 'the stack was removed' } as const;
  const supersession =
    last && isRevisionInProgress(last) ? [writeRevision('update', endRevision(moment, last, result))] : [];
  return [
    ...supersession,
    ...[...foundStateRevisions, removalRevision].map((candidate) => writeRevision('create', candidate)),
  ];
}

/**
 * If a rollback returns to a time before the stack's removal, adds what the plan lacks: the registry logins, and which
 * services were stopped. Other revisions are returned unchanged.
 */
export function withRemovalUndone(history: readonly StackRevision[], rollback: StackRevision): StackRevision {
  const removalRevision = findRemovalAfter(history, rollback.restores);
  if (!removalRevision?.removal) return rollback;
  const { removal } = removalRevision;
  const removedSpecs = history.find(({ number }) => number === removal.target)?.services ?? [];
  const logins = collectLogins(
    rollback,
    removedSpecs.map((spec) => ({ spec: withLogin(spec, removalRevision.logins[spec.name] ?? '') })),
  );
  // A step without a `service_id` creates its service. The steps of stopped services come last, because a new service
  // is created stopped if all other services of its stack are stopped.
  const steps = rollback.steps
    .map((step) => ({ ...step, stopped: step.service_id === '' && removal.stopped.includes(step.service) }))
    .sort((a, b) => Number(a.stopped) - Number(b.stopped));
  return { ...rollback, steps, logins: { ...logins, ...rollback.logins } };
}
