/**
 * Handles the requests to stop services and to start them again, by setting their `stopped` flag. The orchestrator then
 * stops or starts their tasks (orchestrator/stopped.ts).
 */
import type { Clock } from '../../../lib/clock.js';
import type { SetStoppedRequest } from '../../../proto/gen/swarm/v1/SetStoppedRequest.js';
import type { Service } from '../../../proto/types.js';
import { resolveService } from '../../rules/objects/resolve.js';
import { createUpdateStatus } from '../../rules/specs/service-changes.js';
import { fitTransaction } from '../../store/transaction.js';
import type { Store, StoreMoment } from '../../store/types.js';
import { withCanaryPhase, hasMissedCanaries } from '../orchestrator/canary.js';

/** Uses as few transactions as possible. Throws NOT_FOUND before it changes anything. */
export async function setStopped(
  { store, clock }: { store: Store; clock: Clock },
  { refs, stopped }: SetStoppedRequest,
): Promise<void> {
  let remainingIds = [...new Set(refs.map((ref) => resolveService(store.view, ref).id))];
  while (remainingIds.length > 0) {
    let unwritten: string[] = [];
    await store.update((view) => {
      const changing = remainingIds
        .flatMap((id) => view.services.get(id) ?? [])
        .filter((service) => service.stopped !== stopped);
      const next = changing.map((service) =>
        stopped ? { ...service, stopped } : toStarted({ view, now: clock.now() }, service),
      );
      const changes = fitTransaction(next.map((object) => ({ action: 'update', kind: 'service', object })));
      unwritten = changing.slice(changes.length).map(({ id }) => id);
      return changes;
    });
    remainingIds = unwritten;
  }
}

/**
 * Returns the service as started. A service may have been changed while it was stopped. If it uses canaries, its start
 * then begins a canary update. Otherwise it starts in the new version without an update, and is only monitored: an
 * update could pause after a failure, and the remaining tasks would then start in the old version, perhaps on data that
 * the new version has already upgraded.
 */
function toStarted(moment: StoreMoment, stored: Service): Service {
  const service = { ...stored, stopped: false };
  if (!hasMissedCanaries(service, moment.view)) return service;
  return withCanaryPhase(
    { ...service, update_status: createUpdateStatus(moment, 'updating', '') },
    'starting',
    moment.now,
  );
}
