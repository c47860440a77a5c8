/**
 * Finds the revisions of a service that were stable at first, and crash now. Such a revision keeps its outcome "well"
 * (it has run successfully), so that a rollback still finds it, but users must see that it crashes.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { ServiceRevision, Task } from '../../proto/types.js';
import { getSlotKey } from '../convergence/observed.js';
import { isSameTaskTemplate } from '../revision/version.js';
import { isJob } from '../service/mode.js';
import { endsInCrashLoop } from './tasks.js';

/** Returns the numbers of the revisions that were stable, and whose latest tasks are in a crash loop. */
export function findRelapsedRevisions(
  history: readonly ServiceRevision[],
  tasks: Iterable<Task>,
  now: Millis,
): Set<number> {
  const tasksByVersion = [...Map.groupBy(tasks, ({ spec_version }) => spec_version.index).values()];
  const hasRelapsed = ({ outcome, spec }: ServiceRevision): boolean => {
    if (outcome !== 'well' || isJob(spec)) return false;
    const revisionTasks = tasksByVersion
      .filter(([first]) => first && isSameTaskTemplate(first.spec, spec.task_template))
      .flat();
    revisionTasks.sort((a, b) => parseTime(a.created_at) - parseTime(b.created_at));
    return [...Map.groupBy(revisionTasks, getSlotKey).values()].some((slotTasks) => endsInCrashLoop(slotTasks, now));
  };
  return new Set(history.filter(hasRelapsed).map(({ number }) => number));
}
