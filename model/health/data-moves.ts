/**
 * Attributes a service's HTTP errors to a volume move. A database is unavailable while its volume moves or switches
 * over, so the other services of its stack respond with errors.
 */
import { nanosToMillis, parseTime, type Millis } from '../../lib/clock.js';
import type { Service, VolumeOperation } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { bothSides, type Period } from '../usage/requests.js';
import type { Facts, Finding } from './problem.js';

/** The time for the database to start on its new node, and for the errors to be reported. */
const START_TAKES: Millis = 60_000;

/**
 * If a service's errors began with a move, returns the fields that say so in the finding. Fewer than `minErrors` errors
 * before the move are ignored as noise. If the service was changed since the move, that change remains the suspect.
 */
export function blameOnMove(
  service: Service,
  periods: readonly Period[],
  leastErrors: number,
  { view }: Facts,
): Pick<Finding, 'since' | 'advice' | 'clearsChange'> | undefined {
  const stack = service.spec.labels[STACK_LABEL];
  if (stack === undefined) return undefined;
  const isOfStack = (name: string): boolean => view.services.byName(name)?.spec.labels[STACK_LABEL] === stack;
  const changes = view.serviceRevisions.byService(service.id).map(({ created_at }) => parseTime(created_at));
  const failing = periods.filter((period) => bothSides(period).errors > 0);
  for (const { id, services, history } of view.volumes.values()) {
    const move = history.findLast(({ kind, state }) => kind === 'move' && state === 'succeeded');
    if (!move || !services.some(isOfStack)) continue;
    const [from, until] = [pauseStartOf(move), parseTime(move.ended_at) + START_TAKES];
    const first = failing.find(({ at }) => at >= from && at <= until);
    const earlier = failing.filter(({ at }) => at < from).reduce((sum, period) => sum + bothSides(period).errors, 0);
    if (!first || earlier >= leastErrors || changes.some((at) => at >= from)) continue;
    const advice = `The errors began when volume ${id} moved to another node. If they go on, use "swarm service logs ${service.spec.name}" to see why`;
    return { since: first.at, advice, clearsChange: true };
  }
  return undefined;
}

/** A move that copies files stops the volume's tasks only at its end. */
const pauseStartOf = ({ promotion, requested_at, ended_at, paused }: VolumeOperation): Millis =>
  promotion === 'none' ? parseTime(ended_at) - nanosToMillis(paused) : parseTime(requested_at);
