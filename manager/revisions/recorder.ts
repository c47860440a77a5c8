/**
 * Keeps the history of each service.
 *
 * - Owns: the outcome of a service's present revision; which revisions of services are kept.
 * - Watches: services, their revisions, the states of tasks whose version has not run well yet, the feature level.
 * - Writes: the first revision of a service that has none, outcomes, removals.
 * - Never: changes a service, or makes the revision of a new version (its writer does, by `withRevision`).
 */
import type { Millis } from '../../lib/clock.js';
import type { ServiceRevision } from '../../proto/types.js';
import { KeyedLoop } from '../keyed-loop.js';
import type { Moment } from '../orchestrator/plan.js';
import type { StoreChange, StoreEvent } from '../store/types.js';
import { outcomeOf } from './outcome.js';
import { closing, keepsRevisions, surplusOf } from './service-history.js';

export class RevisionRecorder extends KeyedLoop {
  readonly name = 'revision-recorder';
  /** Each decision goes through all tasks of its service, and nothing waits for it. */
  protected override readonly rest = 1_000;

  protected async reconcile(serviceId: string): Promise<void> {
    const { store, clock } = this.options;
    let again: Millis | undefined;
    await store.update((view) => {
      const decision = decide({ view, now: clock.now() }, serviceId);
      again = decision.again;
      return decision.changes;
    });
    if (again !== undefined) this.markAfter(serviceId, again - clock.now());
  }

  protected markAll(): void {
    const { view } = this.options.store;
    if (!keepsRevisions(view)) return;
    for (const { id } of view.services.values()) this.mark(id);
    for (const { service_id } of view.serviceRevisions.values()) this.mark(service_id);
  }
  protected take(event: StoreEvent): void {
    const { view } = this.options.store;
    if (!keepsRevisions(view)) return;
    if (event.kind === 'service') this.mark(event.object.id);
    if (event.action !== 'update') return;
    if (event.kind === 'cluster' && event.old.feature_level !== event.object.feature_level) this.markAll();
    if (event.kind !== 'task') return;
    const { old, object: task } = event;
    if (old.status.state === task.status.state && old.desired_state === task.desired_state) return;
    if (view.serviceRevisions.byService(task.service_id).at(-1)?.outcome !== 'well') this.mark(task.service_id);
  }
}

function decide(moment: Moment, serviceId: string): { changes: StoreChange[]; again?: Millis | undefined } {
  const history = moment.view.serviceRevisions.byService(serviceId);
  const service = moment.view.services.get(serviceId);
  if (!service) return { changes: history.map(removal) };
  const changes = surplusOf(history).map(removal);
  if (history.at(-1)?.outcome === 'well') return { changes };
  const { outcome, again } = outcomeOf(moment, service);
  const judged = closing(service, history, outcome);
  return { changes: judged ? [...changes, judged] : changes, again };
}

const removal = (object: ServiceRevision): StoreChange => ({ action: 'remove', kind: 'service_revision', object });
