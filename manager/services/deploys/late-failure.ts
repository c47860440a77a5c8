/**
 * A deploy (stored as a revision of its stack) may succeed while the updates of its services are still monitoring their
 * new tasks (`watched_services`). If such an update is then paused or rolled back, the deploy has failed after all, and
 * no rollback may return to it. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { limits } from '../../../lib/limits.js';
import { hasTaskTemplate, isRevisionInProgress } from '../../../model/revision/stack-history.js';
import type { StackRevision } from '../../../proto/types.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { writeRevision } from './revision.js';
import { findStackService } from './stack.js';

/**
 * Returns the write that marks a succeeded revision as failed, or undefined if there is none to mark. `history` has the
 * stack's revisions, oldest first. Handles one revision per call, since revisions are large, and a transaction's size
 * is limited.
 */
export function recordLateFailure(view: StoreView, history: readonly StackRevision[]): StoreChange | undefined {
  const last = history.at(-1);
  // Wait while a deploy with an automatic rollback is in progress, if it may come from a user with a restricted role
  // (it has `confinements`). The revision that it would roll back to was authorized for that role. Marking that
  // revision as failed would change the rollback's target.
  if (last && isRevisionInProgress(last) && last.rollback_on_failure && Object.keys(last.confinements).length > 0)
    return undefined;
  for (const revision of history) {
    if (revision.state !== 'succeeded') continue;
    const [reason] = revision.watched_services.flatMap((name) => describeUpdateFailure(view, revision, name) ?? []);
    if (reason === undefined) continue;
    const message = truncateToBytes(reason, limits.status_text_bytes_max);
    return writeRevision('update', { ...revision, state: 'failed', fault: null, message });
  }
  return undefined;
}

function describeUpdateFailure(view: StoreView, revision: StackRevision, name: string): string | undefined {
  const service = findStackService(view, revision.stack, name);
  if (!service) return undefined;
  // The service's version at the end of the deploy. A version whose update has completed keeps the outcome `well` (it
  // ran stably) even if its tasks fail later. So `failed` means that the update itself has failed.
  const version = view.serviceRevisions
    .byService(service.id)
    .findLast((candidate) => candidate.created_at <= revision.ended_at);
  if (version?.outcome !== 'failed' || !hasTaskTemplate(revision, version.spec)) return undefined;
  const { state = 'none', message = '' } = service.update_status ?? {};
  if (state.startsWith('rollback_')) return `service ${name}: it was rolled back (${message})`;
  return `service ${name}: ${state === 'paused' ? message : 'its tasks have failed'}`;
}

/**
 * Returns the earlier revision whose monitoring must end before the latest deploy may begin. Otherwise, the latest
 * deploy's new tasks would cut that monitoring short. A bad deploy would then never be marked as failed, and would
 * remain the target for rollbacks. Only a deploy that has not begun its steps waits; a rollback never does.
 */
export function findMonitoredRevisionToAwait(
  { view, now }: StoreMoment,
  history: readonly StackRevision[],
): StackRevision | undefined {
  const last = history.at(-1);
  if (last?.state !== 'applying' || last.cause !== 'deployed' || last.steps_done > 0) return undefined;
  const previous = history.findLast(({ state }) => state === 'succeeded');
  if (!previous || Math.abs(now - parseTime(previous.ended_at)) >= limits.deploy_watch_wait_ms) return undefined;
  const wouldInterruptMonitoring = (name: string): boolean => {
    const service = findStackService(view, last.stack, name);
    return (
      service?.update_status?.state === 'updating' &&
      hasTaskTemplate(previous, service.spec) &&
      !hasTaskTemplate(last, service.spec)
    );
  };
  return previous.watched_services.some(wouldInterruptMonitoring) ? previous : undefined;
}
