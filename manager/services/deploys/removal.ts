/** Records the removal of a stack as a revision without services, and lets a rollback undo it. Pure. */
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

/** Returns the transaction in which a user removes a service. That of a stack's last service records the removal. */
export function serviceRemoval(moment: Moment, object: Service, author: string): StoreChange[] {
  const { view } = moment;
  const { id, spec, stopped, confinement } = object;
  const stack = spec.labels[STACK_LABEL] ?? '';
  const removal: StoreChange = { action: 'remove', kind: 'service', object };
  if (stack === '' || clusterLevel(view) < REMOVALS_LEVEL) return [removal];
  // The leader may scale a service or begin a run in the middle of a removal.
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

/** If the last services were removed at the same time, or a deploy was under way, none of the requests has recorded it. */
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
  // The stack has gone on without the services that were removed before its last change.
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

/** Completes a rollback to a time before a removal with what no plan has. Other revisions stay as they are. */
export function undoing(history: readonly StackRevision[], rollback: StackRevision): StackRevision {
  const record = removalAfter(history, rollback.restores);
  if (!record?.removal) return rollback;
  const { removal } = record;
  const served = history.find(({ number }) => number === removal.target)?.services ?? [];
  const logins = loginsFor(
    rollback,
    served.map((spec) => ({ spec: withLogin(spec, record.logins[spec.name] ?? '') })),
  );
  // A new service is stopped if all others of its stack are, so the stopped ones come last.
  const steps = rollback.steps
    .map((step) => ({ ...step, stopped: step.service_id === '' && removal.stopped.includes(step.service) }))
    .sort((a, b) => Number(a.stopped) - Number(b.stopped));
  return { ...rollback, steps, logins: { ...logins, ...rollback.logins } };
}
