/** Formats for users how far a service has come toward its desired state, as during a deploy. */
import { listSlotErrors } from './converge.js';
import type { ConvergenceVerdict } from './observed.js';

/**
 * Returns a summary such as "2 out of 3 tasks". `active` is set only for a job, and `running` then counts its completed
 * tasks. `scheduleNote` is set for a job that waits for its cron schedule, `isSkipped` for a job that a rollback has
 * restored without running it, and `ofCanaries` if the numbers count canary tasks.
 */
export function formatProgressSummary(
  { running, wanted, rollingBack, active, scheduleNote, isSkipped, ofCanaries, stopped }: ConvergenceVerdict,
  noun = 'tasks',
): string {
  if (stopped) return running === 0 ? 'stopped' : `stopping, ${running} left`;
  if (isSkipped) return 'does not run again';
  if (scheduleNote !== undefined) return 'waits for its schedule';
  if (ofCanaries) return `${running} out of ${wanted} canaries`;
  if (active) return `${running} out of ${wanted} complete`;
  return `${rollingBack ? 'rolling back update: ' : ''}${running} out of ${wanted} ${noun}`;
}

/**
 * Returns what keeps the tasks from running. `noNode` is set for a global service or job that has no task on any node
 * yet.
 */
export function listProgressBlockers(verdict: ConvergenceVerdict): string[] {
  if (verdict.noNode && verdict.phase === 'waiting')
    return ['waiting for new tasks, one for each node that meets its constraints'];
  return listSlotErrors(verdict);
}
