/**
 * Maintains the revision history of each service. A revision's outcome says whether its version has run stably
 * (`well`), has `failed`, or is `untried`.
 *
 * - Owns: the outcome and the registry login of a service's current revision; which revisions of services are kept.
 * - Watches: services, their revisions, the states of tasks whose version is not `well` yet, the feature level.
 * - Writes: the first revision of a service that has none, outcomes, logins, removals.
 * - Never: changes a service, or creates the revision of a new version (the version's writer does, through
 *   `withRevision`).
 */
import type { Millis } from '../../../lib/clock.js';
import { withLoginOf } from '../../../model/revision/version.js';
import { apparentState } from '../../../model/task/readiness.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Service, ServiceRevision } from '../../../proto/types.js';
import { KeyedLoop, CONCURRENT_KEYS } from '../../loops/keyed-loop.js';
import { outcomeOf } from '../../rules/specs/outcome.js';
import { closing, keepsRevisions, surplusOf } from '../../rules/specs/service-history.js';
import type { Moment } from '../../rules/tasks/plan.js';
import type { StoreChange } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';

export class RevisionRecorder extends KeyedLoop {
  readonly name = 'revision-recorder';
  /** A long debounce: each reconciliation goes through all tasks of its service, and nothing waits for it. */
  protected override readonly debounce = 1_000;
  protected override readonly concurrency = CONCURRENT_KEYS;

  protected async reconcile(serviceId: string): Promise<void> {
    const { store, clock } = this.options;
    let again: Millis | undefined;
    await store.update((view) => {
      const decision = decide({ view, now: clock.now() }, serviceId);
      again = decision.again;
      return decision.changes;
    });
    if (again !== undefined) this.enqueueAfter(serviceId, again - clock.now());
  }

  protected enqueueAll(): void {
    const { view } = this.options.store;
    if (!keepsRevisions(view)) return;
    this.enqueueEach(view.services.values(), ({ id }) => this.enqueue(id));
    this.enqueueEach(view.serviceRevisions.values(), ({ service_id }) => this.enqueue(service_id));
  }
  protected readonly watches: Watches = {
    service: ({ object }) => keepsRevisions(this.options.store.view) && this.enqueue(object.id),
    cluster: (event) => {
      const hasNewLevel = event.action === 'update' && event.old.feature_level !== event.object.feature_level;
      if (hasNewLevel && keepsRevisions(this.options.store.view)) this.enqueueAll();
    },
    task: (event) => {
      const { view } = this.options.store;
      if (event.action !== 'update' || !keepsRevisions(view)) return;
      const { old, object: task } = event;
      if (apparentState(old) === apparentState(task) && old.desired_state === task.desired_state) return;
      if (view.serviceRevisions.byService(task.service_id).at(-1)?.outcome !== 'well') this.enqueue(task.service_id);
    },
  };
}

function decide(moment: Moment, serviceId: string): { changes: StoreChange[]; again?: Millis | undefined } {
  const history = moment.view.serviceRevisions.byService(serviceId);
  const service = moment.view.services.get(serviceId);
  if (!service) return { changes: history.map(removal) };
  const changes = surplusOf(history).map(removal);
  const present = history.at(-1);
  const renewed = present && withNewLogin(present, service);
  if (renewed)
    return {
      changes: [...changes, { action: 'update', kind: 'service_revision', object: renewed }],
      again: moment.now,
    };
  if (present?.outcome === 'well') return { changes };
  const { outcome, again } = outcomeOf(moment, service);
  const judged = closing(service, history, outcome);
  return { changes: judged ? [...changes, judged] : changes, again };
}

/**
 * Returns the revision with the service's current registry login, or undefined if that is unchanged. So the history
 * keeps the last login for each registry, even after the service has moved to another one.
 */
function withNewLogin(revision: ServiceRevision, { spec }: Service): ServiceRevision | undefined {
  const { task_template: known } = revision.spec;
  const task_template = withLoginOf(spec.task_template, known);
  if (sameMessage(task_template.container_spec.pull_options, known.container_spec.pull_options)) return undefined;
  return { ...revision, spec: { ...revision.spec, task_template } };
}

const removal = (object: ServiceRevision): StoreChange => ({ action: 'remove', kind: 'service_revision', object });
