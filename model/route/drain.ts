/** How long a task that is to stop may work on the requests that it has. Pure. */
import { nanosToMillis, type Millis, type Nanos } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { ServiceSpec, Task } from '../../proto/types.js';
import { graceOf } from '../service/defaults.js';

/** A longer grace period says that requests may take longer. */
const drainFor = (grace: Millis): Millis => Math.max(limits.route_drain_ms, grace);

export const drainOf = ({ task_template }: ServiceSpec): Millis => drainFor(graceOf([task_template]));

/** Reads the field `drain` of a message. Versions before 0.17.0 leave it out. */
export const drainIn = ({ drain }: { drain: Nanos }): Millis => drainFor(nanosToMillis(drain));

/** Returns the longest grace period of these tasks, with the time that it adds to their drain. */
export function stopTimeOf(tasks: readonly Task[]): Millis {
  const times = tasks.map(({ spec, stop_grace_period: own, route_ports }) => {
    const grace = own === undefined ? graceOf([spec]) : nanosToMillis(own);
    return grace + (route_ports.length > 0 ? drainFor(grace) - limits.route_drain_ms : 0);
  });
  return Math.max(0, ...times);
}
