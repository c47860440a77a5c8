/**
 * Attributes a service's HTTP errors to a volume move. A database is unavailable while its volume moves or switches
 * over, so the other services of its stack respond with errors.
 */
import { nanosToMillis, parseTime, type Millis } from '../../lib/clock.js';
import type { Service, VolumeOperation } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { combineVersions, type RequestPeriod } from '../usage/requests.js';
import type { HealthContext, HealthFinding } from './problem.js';

/** The time for the database to start on its new node, and for the errors to be reported. */
const STARTUP_GRACE_MS: Millis = 60_000;

/**
 * If a service's errors began with a move, returns the fields that say so in the finding. Fewer than `minErrors` errors
 * before the move are ignored as noise. If the service was changed since the move, that change remains the suspect.
 */
export function attributeErrorsToMove(
  service: Service,
  periods: readonly RequestPeriod[],
  minErrors: number,
  { view }: HealthContext,
): Pick<HealthFinding, 'since' | 'advice' | 'isUnrelatedToChange'> | undefined {
  const stack = service.spec.labels[STACK_LABEL];
  if (stack === undefined) return undefined;
  const isInStack = (name: string): boolean => view.services.byName(name)?.spec.labels[STACK_LABEL] === stack;
  const changeTimes = view.serviceRevisions.byService(service.id).map(({ created_at }) => parseTime(created_at));
  const failing = periods.filter((period) => combineVersions(period).errors > 0);
  for (const { id, services, history } of view.volumes.values()) {
    const move = history.findLast(({ kind, state }) => kind === 'move' && state === 'succeeded');
    if (!move || !services.some(isInStack)) continue;
    const [from, until] = [computeDowntimeStart(move), parseTime(move.ended_at) + STARTUP_GRACE_MS];
    const first = failing.find(({ at }) => at >= from && at <= until);
    const earlierErrors = failing
      .filter(({ at }) => at < from)
      .reduce((sum, period) => sum + combineVersions(period).errors, 0);
    if (!first || earlierErrors >= minErrors || changeTimes.some((at) => at >= from)) continue;
    const advice = `The errors began when volume ${id} moved to another node. If they go on, use "swarm service logs ${service.spec.name}" to see why`;
    return { since: first.at, advice, isUnrelatedToChange: true };
  }
  return undefined;
}

/** A move that copies files stops the volume's tasks only at its end. */
const computeDowntimeStart = ({ promotion, requested_at, ended_at, paused }: VolumeOperation): Millis =>
  promotion === 'none' ? parseTime(ended_at) - nanosToMillis(paused) : parseTime(requested_at);
