/** A service with one task has none for a moment while an update, a move or a backup restarts it. That is as planned. */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { Service } from '../../proto/types.js';
import { wantedReplicas } from '../service/stopped.js';
import { isTerminal, isWanted } from '../task/state.js';
import type { Period, Span } from '../usage/requests.js';
import { SAMPLE_EVERY } from '../usage/use.js';
import type { Facts } from './problem.js';
import { hasEndedByItself, isOnLostNode } from './slots.js';

/** The errors of a longer restart are a problem, planned or not. */
const RESTART_MAX: Millis = 60_000;

/** Leaves out the bad periods of planned restarts, unless the errors began before one or go on after it. */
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

/** Returns for each restart when the periods with its errors can have ended. */
function restartsOf({ id }: Service, facts: Facts): Span[] {
  const tasks = [...facts.view.tasks.byService(id)].filter(({ running_since }) => running_since !== '');
  return tasks
    .sort((a, b) => a.running_since.localeCompare(b.running_since))
    .flatMap((old, at) => {
      if (isWanted(old) || hasEndedByItself(old) || isOnLostNode(old, facts)) return [];
      const next = tasks[at + 1];
      const [stopped, started] = [parseTime(old.updated_at), next ? parseTime(next.running_since) : facts.now];
      if (started < stopped || started - stopped > RESTART_MAX) return [];
      // It was withdrawn from the proxies before it was told to stop.
      const from = stopped - (isTerminal(old.status.state) ? 2 : 1) * SAMPLE_EVERY;
      return [{ from, until: started + 2 * SAMPLE_EVERY }];
    });
}
