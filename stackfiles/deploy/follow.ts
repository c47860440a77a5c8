/** Watches a stack revision (one stored deploy) while the leader applies it. Changes nothing. */
import { nanosToMillis, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { Judge } from '../../model/convergence/judge.js';
import type { Observed, Verdict } from '../../model/convergence/observed.js';
import { changedBy, isUnderWay, needsProgress } from '../../model/revision/stack-history.js';
import type { ServiceSpec, StackRevision } from '../../proto/types.js';
import type { Context } from './context.js';
import type { Obstacle } from './obstacle.js';
import { WaitNotes } from './wait-notes.js';
import type { Waited } from './wait.js';
import { watchUntil } from './watch.js';

/** The progress of a revision. */
export interface DeployState {
  /** Undefined: the stack was removed, and its history with it. */
  revision: StackRevision | undefined;
  /** The revision that rolls this revision back, if it has failed. */
  rollback: StackRevision | undefined;
  /**
   * The names of the services that the revision has changed so far, and their convergence verdicts in the same order.
   */
  names: string[];
  verdicts: Verdict[];
}

/** `standing`: the revision's current state. `reconnecting`: the watch is disconnected, and the wait continues. */
export type FollowProgress = ({ type: 'standing' } & DeployState) | { type: 'reconnecting'; obstacle: Obstacle };

interface Following {
  revision: StackRevision;
  /**
   * When to stop waiting:
   * - `stored`: when all services have their specifications.
   * - `ended`: when the revision has ended, or its canaries wait for a promotion.
   * - `over`: only when the revision has ended.
   */
  until: 'stored' | 'ended' | 'over';
  /** The specifications that the deploy wants. A rollback that leads to one of them counts as a success. */
  deployed?: readonly ServiceSpec[];
}

/** Waits for the revision. The leader decides whether it succeeds; the verdicts only show why. */
export async function followRevision(
  context: Context<'watch'>,
  { revision: started, until, deployed = [] }: Following,
  report: (progress: FollowProgress) => void,
): Promise<Waited & DeployState> {
  const { stack, number, created_at, timeout } = started;
  let standing: DeployState = { revision: undefined, rollback: undefined, names: [], verdicts: [] };
  const notes = new WaitNotes();
  let judging: { key: string; judge: Judge } | undefined;
  const judge = (seen: Observed): Millis | undefined => {
    notes.see(seen);
    // Revision numbers restart at 1 if a stack is removed and deployed again, so the creation time is compared too.
    const stored = seen.revisions.get(number);
    const revision = stored?.created_at === created_at ? stored : undefined;
    const next = seen.revisions.get(number + 1);
    const ids = new Map([...seen.services.values()].map(({ id, spec }) => [spec.name, id]));
    const names = revision ? changedBy(revision) : [];
    const serviceIds = names.map((name) => ids.get(name) ?? '');
    const key = serviceIds.join();
    const rollback = revision?.cause === 'rolled_back';
    if (judging?.key !== key)
      judging = {
        key,
        judge: new Judge(context.clock, { serviceIds, rollback, deployed, endsEarly: !started.rollback_on_failure }),
      };
    const { verdicts, holdMs } = judging.judge.judge(seen);
    const isUndone = revision?.state === 'failed' && revision.rollback_on_failure;
    standing = { revision, rollback: isUndone ? next : undefined, names, verdicts };
    report({ type: 'standing', ...standing });
    if (isUndone && !next) return undefined; // the rollback is in the same commit
    if (!revision || !isUnderWay(revision) || (until === 'stored' && revision.state !== 'applying')) return 0;
    const phases = new Set(verdicts.map(({ phase }) => phase));
    return until !== 'over' && phases.has('awaits_promotion') && !phases.has('failed') ? holdMs : undefined;
  };
  const onBreak = (obstacle: Obstacle): void => report({ type: 'reconnecting', obstacle });
  // Without a leader, nobody enforces the revision's time limit.
  const outageMs = needsProgress(started) ? limits.deploy_progress_ms : nanosToMillis(timeout) || Infinity;
  const end = await watchUntil(context, { serviceIds: [], stack, judge, onBreak, outageMs });
  return { ...standing, interrupted: end === 'interrupted', warnings: notes.warnings() };
}
