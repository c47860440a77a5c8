/**
 * Excludes planned restarts from the HTTP error rate. A service with one task is briefly down while an update, a move
 * or a backup restarts that task.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { Service } from '../../proto/types.js';
import { wantedReplicas } from '../service/stopped.js';
import { isTerminal, isWanted } from '../task/state.js';
import type { Period, Span } from '../usage/requests.js';
import { SAMPLE_EVERY } from '../usage/use.js';
import type { Facts } from './problem.js';
import { hasEndedByItself, isOnLostNode } from './slots.js';

/** The errors of a longer restart count as a problem, even if it was planned. */
const RESTART_MAX: Millis = 60_000;

/**
 * Omits the bad sample periods of planned restarts, unless the errors began before the restart or continue after it.
 */
export function withoutRestarts(
  periods: readonly Period[],
  isBad: (period: Period | undefined) => boolean,
  service: Service,
  facts: Facts,
): readonly Period[] {
  if (wantedReplicas(service) !== 1 || !periods.some(isBad)) return periods;
  const restarts = restartsOf(service, facts);
  const isIn = ({ at }: Period, { from, until }: Span): boolean => at >= from && at <= until;
  const others = periods.filter((period) => period.stable.requests > 0 && !restarts.some((one) => isIn(period, one)));
  const harmless = restarts.filter(
    ({ from, until }) => !isBad(others.findLast(({ at }) => at < from)) && !isBad(others.find(({ at }) => at > until)),
  );
  return periods.filter((period) => !(isBad(period) && harmless.some((one) => isIn(period, one))));
}

/** Returns for each planned restart the time span in which the periods with its errors can end. */
function restartsOf({ id }: Service, facts: Facts): Span[] {
  const tasks = [...facts.view.tasks.byService(id)].filter(({ running_since }) => running_since !== '');
  return tasks
    .sort((a, b) => a.running_since.localeCompare(b.running_since))
    .flatMap((old, at) => {
      if (isWanted(old) || hasEndedByItself(old) || isOnLostNode(old, facts)) return [];
      const next = tasks[at + 1];
      const [stopped, started] = [parseTime(old.updated_at), next ? parseTime(next.running_since) : facts.now];
      if (started < stopped || started - stopped > RESTART_MAX) return [];
      // The old task was removed from the proxies before it was told to stop.
      const from = stopped - (isTerminal(old.status.state) ? 2 : 1) * SAMPLE_EVERY;
      return [{ from, until: started + 2 * SAMPLE_EVERY }];
    });
}
