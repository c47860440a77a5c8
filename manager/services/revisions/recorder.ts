/**
 * Maintains the revision history of each service. Its outcome says whether its version has run stably (`well`), has
 * `failed`, or is `untried`.
 *
 * - Owns: the outcome and the registry login of a service's current revision; which revisions of services are kept.
 * - Watches: services, their revisions, and the states of tasks whose version is not `well` yet.
 * - Writes: the first revision of a service that has none, outcomes, logins, removals.
 * - Never: changes a service, or creates the revision of a new version (the code that changes the service does that).
 */
import type { Millis } from '../../../lib/clock.js';
import { withCurrentRegistryLogin } from '../../../model/revision/version.js';
import { isDraining } from '../../../model/route/drain.js';
import { getApparentState } from '../../../model/task/readiness.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Service, ServiceRevision } from '../../../proto/types.js';
import { KeyedLoop, CONCURRENT_KEYS } from '../../loops/keyed-loop.js';
import { computeCurrentOutcome } from '../../rules/specs/outcome.js';
import { buildOutcomeWrite, listSurplusRevisions } from '../../rules/specs/service-history.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';

export class RevisionRecorder extends KeyedLoop {
  readonly name = 'revision-recorder';
  /** A long debounce: each reconciliation goes through all tasks of its service, and nothing waits for it. */
  protected override readonly debounce = 1_000;
  protected override readonly concurrency = CONCURRENT_KEYS;

  protected async reconcile(serviceId: string): Promise<void> {
    const { store, clock } = this.options;
    let recheckAt: Millis | undefined;
    await store.update((view) => {
      const decision = decideHistoryChanges({ view, now: clock.now() }, serviceId);
      recheckAt = decision.recheckAt;
      return decision.changes;
    });
    if (recheckAt !== undefined) this.enqueueAfter(serviceId, recheckAt - clock.now());
  }

  protected enqueueAll(): void {
    const { view } = this.options.store;
    this.enqueueEach(view.services.values(), ({ id }) => this.enqueue(id));
    this.enqueueEach(view.serviceRevisions.values(), ({ service_id }) => this.enqueue(service_id));
  }
  protected readonly watches: StoreEventHandlers = {
    service: ({ object }) => this.enqueue(object.id),
    task: (event) => {
      const { view } = this.options.store;
      if (event.action !== 'update') return;
      const { old, object: task } = event;
      const isSameState = getApparentState(old) === getApparentState(task) && isDraining(old) === isDraining(task);
      if (isSameState && old.desired_state === task.desired_state) return;
      if (view.serviceRevisions.byService(task.service_id).at(-1)?.outcome !== 'well') this.enqueue(task.service_id);
    },
  };
}

/** Returns the changes to the service's revisions, and in `recheckAt` the time of the next check, if one is needed. */
function decideHistoryChanges(
  moment: StoreMoment,
  serviceId: string,
): { changes: StoreChange[]; recheckAt?: Millis | undefined } {
  const history = moment.view.serviceRevisions.byService(serviceId);
  const service = moment.view.services.get(serviceId);
  if (!service) return { changes: history.map(toRemoval) };
  const changes = listSurplusRevisions(history).map(toRemoval);
  const current = history.at(-1);
  const refreshed = current && withNewLogin(current, service);
  if (refreshed)
    return {
      changes: [...changes, { action: 'update', kind: 'service_revision', object: refreshed }],
      recheckAt: moment.now,
    };
  if (current?.outcome === 'well') return { changes };
  const { outcome, recheckAt } = computeCurrentOutcome(moment, service);
  const outcomeWrite = buildOutcomeWrite(service, history, outcome);
  return { changes: outcomeWrite ? [...changes, outcomeWrite] : changes, recheckAt };
}

/**
 * Returns the revision with the service's current registry login, or undefined if that is unchanged. So the history
 * keeps the last login for each registry, even after the service has moved to another one.
 */
function withNewLogin(revision: ServiceRevision, { spec }: Service): ServiceRevision | undefined {
  const { task_template: recorded } = revision.spec;
  const task_template = withCurrentRegistryLogin(spec.task_template, recorded);
  if (isSameMessage(task_template.container_spec.pull_options, recorded.container_spec.pull_options)) return undefined;
  return { ...revision, spec: { ...revision.spec, task_template } };
}

const toRemoval = (object: ServiceRevision): StoreChange => ({ action: 'remove', kind: 'service_revision', object });
