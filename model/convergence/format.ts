/** Formats for users how far a service has come toward its desired state, as during a deploy. */
import { listSlotErrors } from './converge.js';
import type { ConvergenceVerdict } from './observed.js';

/**
 * Returns a summary such as "2 out of 3 tasks". These fields of the verdict are set only in special cases:
 * - `stopped`: a user has stopped the service.
 * - `isSkipped`: a rollback has restored a job without running it.
 * - `scheduleNote`: a job waits for its cron schedule.
 * - `ofCanaries`: the numbers count canaries, the tasks that try a new version beside the old tasks.
 * - `active`: the service is a job. `running` then counts its completed tasks.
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
