/**
 * Records the removal of a stack as a revision without services, so that a rollback can undo it. Clients remove a stack
 * service by service, so each removed service is kept as a `RemovedObject`, and the last removal writes the revision.
 * Pure.
 */
import { rfc3339 } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { REMOVALS_LEVEL } from '../../../model/features/table.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isUnderWay, removalAfter, sinceRemoval } from '../../../model/revision/stack-history.js';
import { fitsRevision } from '../../../model/revision/stack-size.js';
import { makeService } from '../../../proto/objects.js';
import type { RemovedObject, Service, StackRevision } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { hasStack, keeping, unrecordedServices } from '../../rules/objects/removed.js';
import type { Moment } from '../../rules/tasks/plan.js';
import type { StoreChange } from '../../store/types.js';
import { foundState, runsWell } from './found.js';
import { ended, revisionOf, write } from './revision.js';
import { loginsFor } from './rollback.js';
import { servicesOf, withLogin } from './stack.js';

/**
 * Returns the transaction that removes a service for a user. For the last service of a stack, it also records the
 * stack's removal.
 */
export function serviceRemoval(moment: Moment, object: Service, author: string): StoreChange[] {
  const { view } = moment;
  const { id, spec, stopped, confinement } = object;
  const stack = spec.labels[STACK_LABEL] ?? '';
  const removal: StoreChange = { action: 'remove', kind: 'service', object };
  if (stack === '' || clusterLevel(view) < REMOVALS_LEVEL) return [removal];
  // The leader may autoscale a service or start a scheduled run while its stack is being removed, which must not count
  // as a user's change.
  const changesItself = spec.autoscale !== null || spec.schedule !== '';
  const { spec_version } = changesItself ? (view.serviceRevisions.byService(id).at(-1) ?? object) : object;
  const content = {
    service: makeService({ id, spec, spec_version, stopped, confinement }),
    ran_well: runsWell(moment, object),
  };
  const all = [...unrecordedServices(view, stack), { ...content, version: { index: Infinity } }];
  const record = servicesOf(view, stack).length === 1 ? recordOf(moment, stack, all, author) : [];
  return [removal, ...(record.length > 0 ? record : keeping(view, content))];
}

/**
 * Records a stack's removal that no request has recorded, because its last services were removed concurrently or a
 * deploy was in progress.
 */
export function missingRecord(moment: Moment, stack: string): StoreChange[] {
  const removed = unrecordedServices(moment.view, stack);
  return removed.length === 0 || hasStack(moment.view, stack) ? [] : recordOf(moment, stack, removed, '');
}

type Removed = Pick<RemovedObject, 'version' | 'ran_well'> & { service: Service };

function recordOf(moment: Moment, stack: string, removed: readonly Removed[], author: string): StoreChange[] {
  const { view, now } = moment;
  const stored = view.stackRevisions.byStack(stack);
  const last = stored.at(-1);
  if (last?.state === 'applying') return [];
  // Services that were removed before the stack's last change are not part of this removal.
  const changedAt = Math.max(...removed.map(({ service }) => service.spec_version.index));
  const services = removed.filter(({ version }) => version.index > changedAt).map(({ service }) => service);
  const history = sinceRemoval(stored);
  const next = (last?.number ?? 0) + 1;
  const state = foundState(moment, history, services, (one) =>
    removed.some(({ service, ran_well }) => service === one && ran_well),
  );
  const found = state ? [revisionOf(stack, next, state)] : [];
  const awaitsStart = last?.state === 'untried' && services.every(({ stopped }) => stopped);
  const target =
    found[0] ??
    (awaitsStart ? last : undefined) ??
    history.findLast((one) => one.state === 'succeeded' && (!one.fault || one === last) && one.services.length > 0) ??
    history.at(-1);
  if (!target || !found.every(fitsRevision)) return [];
  const record = revisionOf(stack, next + found.length, {
    cause: 'found',
    state: 'succeeded',
    author,
    ended_at: rfc3339(now),
    logins: loginsFor(target, services),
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
  const end = { state: 'superseded', message: 'the stack was removed' } as const;
  const before = last && isUnderWay(last) ? [write('update', ended(moment, last, end))] : [];
  return [...before, ...[...found, record].map((one) => write('create', one))];
}

/**
 * If a rollback returns to a time before the stack's removal, adds what the plan lacks: the registry logins, and which
 * services were stopped. Other revisions are returned unchanged.
 */
export function undoing(history: readonly StackRevision[], rollback: StackRevision): StackRevision {
  const record = removalAfter(history, rollback.restores);
  if (!record?.removal) return rollback;
  const { removal } = record;
  const served = history.find(({ number }) => number === removal.target)?.services ?? [];
  const logins = loginsFor(
    rollback,
    served.map((spec) => ({ spec: withLogin(spec, record.logins[spec.name] ?? '') })),
  );
  // Stopped services come last, since a new service is created stopped if all others in its stack are.
  const steps = rollback.steps
    .map((step) => ({ ...step, stopped: step.service_id === '' && removal.stopped.includes(step.service) }))
    .sort((a, b) => Number(a.stopped) - Number(b.stopped));
  return { ...rollback, steps, logins: { ...logins, ...rollback.logins } };
}
