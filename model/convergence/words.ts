/** Formats the progress of a service for users. */
import { slotErrors } from './converge.js';
import type { Verdict } from './observed.js';

/** Returns a summary such as "2 out of 3 tasks". */
export function overall(
  { running, wanted, rollingBack, active, outlook, isSkipped, ofCanaries, stopped }: Verdict,
  tasks = 'tasks',
): string {
  if (stopped) return running === 0 ? 'stopped' : `stopping, ${running} left`;
  if (isSkipped) return 'does not run again';
  if (outlook !== undefined) return 'waits for its schedule';
  if (ofCanaries) return `${running} out of ${wanted} canaries`;
  if (active) return `${running} out of ${wanted} complete`;
  return `${rollingBack ? 'rolling back update: ' : ''}${running} out of ${wanted} ${tasks}`;
}

/** Returns what keeps the tasks from running. */
export function hindrances(verdict: Verdict): string[] {
  if (verdict.noNode && verdict.phase === 'waiting')
    return ['waiting for new tasks, one for each node that meets its constraints'];
  return slotErrors(verdict);
}
