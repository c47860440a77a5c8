/**
 * Excludes planned restarts from the HTTP error rate. A service with one task is briefly down while an update, a move
 * or a backup restarts that task.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { Service } from '../../proto/types.js';
import { getDesiredReplicas } from '../service/stopped.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import type { RequestPeriod, RequestTimeSpan } from '../usage/requests.js';
import { SAMPLE_INTERVAL } from '../usage/use.js';
import type { HealthContext } from './problem.js';
import { hasExitedOnItsOwn, isOnLostNode } from './slots.js';

/** The errors of a longer restart count as a problem, even if it was planned. */
const RESTART_MAX_MS: Millis = 60_000;

/**
 * Omits the periods in which a planned restart caused errors, unless the errors began before the restart or continue
 * after it. A period has the request counts of one sampling interval, which ends at `at`. Its `stable` counts are those
 * of the tasks that are not canaries (trial tasks of a new version).
 */
export function excludePlannedRestarts(
  periods: readonly RequestPeriod[],
  hasManyErrors: (period: RequestPeriod | undefined) => boolean,
  service: Service,
  context: HealthContext,
): readonly RequestPeriod[] {
  if (getDesiredReplicas(service) !== 1 || !periods.some(hasManyErrors)) return periods;
  const restarts = listPlannedRestarts(service, context);
  const isWithinSpan = ({ at }: RequestPeriod, { from, until }: RequestTimeSpan): boolean => at >= from && at <= until;
  const otherPeriods = periods.filter(
    (period) => period.stable.requests > 0 && !restarts.some((restart) => isWithinSpan(period, restart)),
  );
  const harmlessRestarts = restarts.filter(
    ({ from, until }) =>
      !hasManyErrors(otherPeriods.findLast(({ at }) => at < from)) &&
      !hasManyErrors(otherPeriods.find(({ at }) => at > until)),
  );
  return periods.filter(
    (period) => !(hasManyErrors(period) && harmlessRestarts.some((restart) => isWithinSpan(period, restart))),
  );
}

/** Returns for each planned restart the time span in which the periods with its errors can end. */
function listPlannedRestarts({ id }: Service, context: HealthContext): RequestTimeSpan[] {
  const tasks = [...context.view.tasks.byService(id)].filter(({ running_since }) => running_since !== '');
  return tasks
    .sort((a, b) => a.running_since.localeCompare(b.running_since))
    .flatMap((old, index) => {
      if (isDesiredToRun(old) || hasExitedOnItsOwn(old) || isOnLostNode(old, context)) return [];
      const next = tasks[index + 1];
      const [stopped, started] = [parseTime(old.updated_at), next ? parseTime(next.running_since) : context.now];
      if (started < stopped || started - stopped > RESTART_MAX_MS) return [];
      // A running task's `stopped` is when it was told to stop. Its errors begin earlier, when it was removed from the
      // reverse proxies, so the span begins one interval before that. A terminal task's `stopped` is the still later
      // time of its exit, so the span begins two intervals before it.
      const from = stopped - (isTerminal(old.status.state) ? 2 : 1) * SAMPLE_INTERVAL;
      return [{ from, until: started + 2 * SAMPLE_INTERVAL }];
    });
}
