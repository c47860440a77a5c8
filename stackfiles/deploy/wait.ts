/**
 * Waits until services have converged to their desired state, by the rules in model/convergence. A verdict (the result
 * for one service) must stay the same for a while, because a task may exit right after its start. (Docker waits for the
 * update's monitor time, 5 s.)
 */
import { nanosToMillis, type Millis, type Nanos } from '../../lib/clock.js';
import { failLate, Judge, timeoutText, type Case } from '../../model/convergence/judge.js';
import { emptyObserved, hasEnded, type Observed, type Verdict } from '../../model/convergence/observed.js';
import { LEAST_MS } from '../../model/convergence/steadiness.js';
import type { Context } from './context.js';
import type { Obstacle } from './obstacle.js';
import { WaitNotes } from './wait-notes.js';
import { watchUntil } from './watch.js';

export type WaitProgress =
  /** The observed state has changed. The verdicts are in the order of `serviceIds`. */
  | { type: 'verdicts'; verdicts: readonly Verdict[] }
  /** The watch is disconnected, so the last verdicts may be out of date. The wait continues. */
  | { type: 'reconnecting'; obstacle: Obstacle };

export interface Waited {
  interrupted: boolean;
  /** The last verdicts. Empty if the wait was interrupted before there were any. */
  verdicts: Verdict[];
  /** The warnings that managers and engines have recorded about the services and their tasks. */
  warnings: string[];
}

export interface Wait extends Case {
  /** Services that have not converged after this time count as failed. 0: no limit. */
  timeout?: Nanos;
}

/** Waits until each service has converged or failed. */
export async function waitForServices(
  context: Context<'watch'>,
  { timeout = 0, ...which }: Wait,
  report?: (progress: WaitProgress) => void,
): Promise<Waited> {
  const ofServices = new Judge(context.clock, which);
  let verdicts: Verdict[] = [];
  const notes = new WaitNotes();
  let last = emptyObserved();
  const judge = (seen: Observed): Millis | undefined => {
    last = seen;
    notes.see(seen);
    const judgement = ofServices.judge(seen);
    ({ verdicts } = judgement);
    report?.({ type: 'verdicts', verdicts });
    return judgement.holdMs;
  };
  const onBreak = (obstacle: Obstacle): void => report?.({ type: 'reconnecting', obstacle });
  const limit = timeout > 0 && { timeoutMs: nanosToMillis(timeout) };
  const end = await watchUntil(context, { serviceIds: which.serviceIds, judge, onBreak, ...limit });
  if (end === 'late') verdicts = failLate(ofServices.judge(last).verdicts, timeoutText(timeout));
  return { interrupted: end === 'interrupted', verdicts, warnings: notes.warnings() };
}

/** Waits until no task of the removed services runs any more, or until the timeout. */
export async function waitForEnd(
  context: Context<'watch'>,
  wait: { serviceIds: readonly string[]; timeoutMs?: Millis },
): Promise<{ interrupted: boolean }> {
  const judge = (seen: Observed): Millis | undefined =>
    wait.serviceIds.every((id) => hasEnded(seen, id)) ? LEAST_MS : undefined;
  return { interrupted: (await watchUntil(context, { ...wait, judge })) === 'interrupted' };
}
