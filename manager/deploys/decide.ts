/** Decides the next write for a stack. Pure. */
import { nanosToMillis, rfc3339, type Millis } from '../../lib/clock.js';
import { cut } from '../../lib/cut.js';
import { SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { isUnderWay } from '../../model/revision/stack-history.js';
import type { StackRevision } from '../../proto/types.js';
import type { Moment } from '../orchestrator/plan.js';
import type { StoreChange } from '../store/types.js';
import { surplusOf } from './kept.js';
import type { Finding } from './observer.js';
import { ended, write, type End } from './revision.js';
import { rollbackOf } from './rollback.js';
import { nextSteps, type Occasion } from './steps.js';

export interface Decision {
  changes: StoreChange[];
  /** The decision may change at this time without any event. */
  again?: Millis | undefined;
}

/** `finding`: about the last revision, if that is under way. */
export function decide(occasion: Occasion, stack: string, finding: Finding): Decision {
  const history = occasion.view.stackRevisions.byStack(stack);
  const last = history.at(-1);
  const { surplus, again } = surplusOf(occasion, history);
  if (surplus.length > 0) return { changes: surplus.map((revision) => write('remove', revision)) };
  if (!last || !isUnderWay(last)) return { changes: [], again };
  if (finding.end) return { changes: ending(occasion, last, finding.end) };
  const revision = withDeadline(occasion, last, finding.isOnHold ?? false);
  try {
    const steps =
      last.state === 'applying' ? nextSteps(occasion, revision, finding.unsettled ?? new Set()) : { changes: [] };
    return steps.changes.length > 0 || revision === last ? steps : { changes: [write('update', revision)] };
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return { changes: ending(occasion, last, { state: 'failed', message: error.message }) };
  }
}

/** The leader sets the deadline, since it compares it with its own clock. After a hold, the time counts again. */
function withDeadline({ now }: Moment, revision: StackRevision, isOnHold: boolean): StackRevision {
  if (revision.timeout === 0 || isOnHold === (revision.deadline === '')) return revision;
  return { ...revision, deadline: isOnHold ? '' : rfc3339(now + nanosToMillis(revision.timeout)) };
}

/** A failure and its rollback are one transaction, so no change of leader can part them. */
function ending(moment: Moment, revision: StackRevision, { state, message }: End): StoreChange[] {
  const end = write('update', ended(moment, revision, { state, message: cut(message, limits.status_text_bytes_max) }));
  const goesBack = state === 'failed' && revision.rollback_on_failure;
  return goesBack ? [end, write('create', rollbackOf(moment, revision))] : [end];
}
