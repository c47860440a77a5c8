/**
 * Finds revisions that were stable at first, and crash now. Such a revision keeps its outcome `well`, so that a
 * rollback still finds it, but users must see that it crashes.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import type { ServiceRevision, Task } from '../../proto/types.js';
import { slotOf } from '../convergence/observed.js';
import { isSameTask } from '../revision/version.js';
import { isJob } from '../service/mode.js';
import { endsInLoop } from './tasks.js';

/** Returns the numbers of the revisions that were stable, and whose latest tasks are in a crash loop. */
export function relapsesOf(history: readonly ServiceRevision[], tasks: Iterable<Task>, now: Millis): Set<number> {
  const versions = [...groupBy(tasks, ({ spec_version }) => spec_version.index).values()];
  const hasRelapsed = ({ outcome, spec }: ServiceRevision): boolean => {
    if (outcome !== 'well' || isJob(spec)) return false;
    const own = versions.filter(([first]) => first && isSameTask(first.spec, spec.task_template)).flat();
    own.sort((a, b) => parseTime(a.created_at) - parseTime(b.created_at));
    return [...groupBy(own, slotOf).values()].some((slot) => endsInLoop(slot, now));
  };
  return new Set(history.filter(hasRelapsed).map(({ number }) => number));
}
