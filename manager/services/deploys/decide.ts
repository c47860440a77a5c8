/**
 * Decides the deployer's next write for a stack. A deploy is a stored revision that goes from `applying` (its steps are
 * being written) through `converging` (its tasks are starting) to an end state. Between deploys, this also prunes the
 * history, and watches the last release for faults. Pure.
 */
import { nanosToMillis, parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isUnderWay } from '../../../model/revision/stack-history.js';
import type { StackRevision } from '../../../proto/types.js';
import type { Moment } from '../../rules/tasks/plan.js';
import type { StoreChange } from '../../store/types.js';
import { awaitsCopy, resuming } from './conversion.js';
import { firstAnswersOf, servicesToAsk, withAnswersBefore, type Evidence } from './faults.js';
import { withRevertedFolders } from './folders.js';
import { surplusOf } from './kept.js';
import { awaitedWatch, lateFailure } from './late-failure.js';
import type { Finding } from './observer.js';
import { missingRecord } from './removal.js';
import { ended, write, type End } from './revision.js';
import { rollbackOf } from './rollback.js';
import { routeMoves } from './route-moves.js';
import { nextSteps, type Occasion } from './steps.js';
import { watch } from './watch.js';

/**
 * Request metrics do not pass through the store, so no event triggers the next decision while a deploy waits for them.
 */
const LOOK_EVERY: Millis = 1_000;

export interface Decision {
  changes: StoreChange[];
  /** Decide again at this time, even if no event occurs. */
  again?: Millis | undefined;
  /** The ids of the services for which the proxies' latest request counts may let the deploy end early. */
  asks?: string[] | undefined;
  /** The revision whose folders must be copied now. */
  converts?: StackRevision;
}

/** `observation` describes the stack's last revision, if that is in progress. */
export function decide(occasion: Occasion & Evidence, stack: string, finding: Finding): Decision {
  const history = occasion.view.stackRevisions.byStack(stack);
  const last = history.at(-1);
  const resumed = history.map((revision) => resuming(occasion.view, revision)).find(({ length }) => length > 0);
  if (resumed) return { changes: resumed };
  const record = missingRecord(occasion, stack);
  if (record.length > 0) return { changes: record };
  const { surplus, again } = surplusOf(occasion, history);
  if (surplus.length > 0) return { changes: surplus.map((revision) => write('remove', revision)) };
  if (!last) return { changes: [] };
  const moves = routeMoves(occasion.view, last);
  if (moves.length > 0) return { changes: [...moves], again: occasion.now };
  const late = lateFailure(occasion.view, history);
  if (late) return { changes: [late] };
  if (!isUnderWay(last)) {
    const reverted = withRevertedFolders(occasion, last);
    if (reverted) return { changes: [write('update', reverted)] };
    const watched = watch(occasion, history);
    return { changes: watched.changes, again: watched.again ?? again };
  }
  const noted = withAnswersBefore(occasion, last);
  if (finding.end?.state === 'succeeded') return settling(occasion, last, noted ?? last, finding.end);
  if (finding.end) return { changes: ending(occasion, last, finding.end) };
  const awaited = awaitedWatch(occasion, history);
  const message = awaited ? `waiting until revision ${awaited.number} is no longer watched for late failures` : '';
  if (last.cause === 'deployed' && last.message !== message)
    return { changes: [write('update', { ...last, message })] };
  if (awaited) return { changes: [], again: occasion.now + LOOK_EVERY };
  if (awaitsCopy(last)) return { changes: noted && noted !== last ? [write('update', noted)] : [], converts: last };
  const revision = withDeadline(occasion, noted ?? last, finding.isOnHold ?? false);
  try {
    const steps =
      last.state === 'applying' ? nextSteps(occasion, revision, finding.unsettled ?? new Set()) : { changes: [] };
    if (steps.changes.length > 0) return steps;
    if (revision !== last) return { changes: [write('update', revision)] };
    return noted ? steps : { changes: [], again: occasion.now + LOOK_EVERY };
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return { changes: ending(occasion, last, { state: 'failed', message: error.message }) };
  }
}

/**
 * Decides while all tasks run. The deploy ends when the responses of its routes are conclusive, or when the wait for
 * them times out.
 */
function settling(evidence: Evidence, stored: StackRevision, noted: StackRevision, end: End): Decision {
  const { now } = evidence;
  const revision = { ...noted, settled_at: noted.settled_at || rfc3339(now) };
  const found = firstAnswersOf(evidence, revision);
  if (found === 'open' && now < parseTime(revision.settled_at) + limits.deploy_answers_ms) {
    const isNews = noted !== stored || stored.settled_at === '';
    const changes = isNews ? [write('update', revision)] : [];
    return { changes, again: now + LOOK_EVERY, asks: servicesToAsk(evidence, revision) };
  }
  const fault = found === 'open' ? null : found;
  if (fault?.kind === 'answers_worse' && revision.rollback_on_failure)
    return { changes: ending(evidence, noted, { state: 'failed', message: fault.text, fault }) };
  return { changes: ending(evidence, noted, { ...end, fault }) };
}

/**
 * The leader sets the deadline, since it compares it with its own clock. While canaries wait for a manual promotion
 * there is no deadline, and afterwards the timeout starts again.
 */
function withDeadline({ now }: Moment, revision: StackRevision, isOnHold: boolean): StackRevision {
  if (revision.timeout === 0 || isOnHold === (revision.deadline === '')) return revision;
  return { ...revision, deadline: isOnHold ? '' : rfc3339(now + nanosToMillis(revision.timeout)) };
}

/** A failure and its rollback are one transaction, so a change of leader cannot separate them. */
function ending(moment: Moment, revision: StackRevision, end: End): StoreChange[] {
  const message = cut(end.message, limits.status_text_bytes_max);
  const over = ended(moment, revision, { ...end, message });
  const change = write('update', withRevertedFolders(moment, over) ?? over);
  const goesBack = end.state === 'failed' && revision.rollback_on_failure;
  return goesBack ? [change, write('create', rollbackOf(moment, revision))] : [change];
}
