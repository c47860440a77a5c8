/**
 * A deploy may succeed while the updates of its services are still monitoring their new tasks (`watched_services`). If
 * such an update is then paused or rolled back, the deploy has failed after all, and no rollback may return to it.
 * Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { limits } from '../../../lib/limits.js';
import { hasTasks, isUnderWay } from '../../../model/revision/stack-history.js';
import type { StackRevision } from '../../../proto/types.js';
import type { Moment } from '../../rules/tasks/plan.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { write } from './revision.js';
import { serviceOf } from './stack.js';

/**
 * Returns the write that marks a succeeded revision as failed. Handles one revision per call, since few fit into a
 * transaction.
 */
export function lateFailure(view: StoreView, history: readonly StackRevision[]): StoreChange | undefined {
  const last = history.at(-1);
  // The target of this deploy's automatic rollback was authorized for the requesting user's role, so it must not change
  // now.
  if (last && isUnderWay(last) && last.rollback_on_failure && Object.keys(last.confinements).length > 0)
    return undefined;
  for (const revision of history) {
    if (revision.state !== 'succeeded') continue;
    const [why] = revision.watched_services.flatMap((name) => failureOf(view, revision, name) ?? []);
    if (why === undefined) continue;
    const message = cut(why, limits.status_text_bytes_max);
    return write('update', { ...revision, state: 'failed', fault: null, message });
  }
  return undefined;
}

function failureOf(view: StoreView, revision: StackRevision, name: string): string | undefined {
  const service = serviceOf(view, revision.stack, name);
  if (!service) return undefined;
  // A version that has completed its update keeps the outcome `well` permanently.
  const version = view.serviceRevisions.byService(service.id).findLast((one) => one.created_at <= revision.ended_at);
  if (version?.outcome !== 'failed' || !hasTasks(revision, version.spec)) return undefined;
  const { state = 'none', message = '' } = service.update_status ?? {};
  if (state.startsWith('rollback_')) return `service ${name}: it was rolled back (${message})`;
  return `service ${name}: ${state === 'paused' ? message : 'its tasks have failed'}`;
}

/**
 * Returns the earlier revision whose monitoring must end before the latest deploy may begin. New tasks would end that
 * monitoring, and a bad release would remain the target for rollbacks. A rollback never waits.
 */
export function awaitedWatch({ view, now }: Moment, history: readonly StackRevision[]): StackRevision | undefined {
  const last = history.at(-1);
  if (last?.state !== 'applying' || last.cause !== 'deployed' || last.steps_done > 0) return undefined;
  const before = history.findLast(({ state }) => state === 'succeeded');
  if (!before || Math.abs(now - parseTime(before.ended_at)) >= limits.deploy_watch_wait_ms) return undefined;
  const isCutShort = (name: string): boolean => {
    const service = serviceOf(view, last.stack, name);
    return (
      service?.update_status?.state === 'updating' && hasTasks(before, service.spec) && !hasTasks(last, service.spec)
    );
  };
  return before.watched_services.some(isCutShort) ? before : undefined;
}
