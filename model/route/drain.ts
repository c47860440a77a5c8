/**
 * The drain timeout: how long a task that is about to be stopped may finish the requests that the HTTP reverse proxy
 * has already sent to it. Pure.
 */
import { nanosToMillis, type Millis, type Nanos } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { ServiceSpec, Task } from '../../proto/types.js';
import { isTerminal } from '../task/state.js';
import { getMaxStopGracePeriod } from '../service/defaults.js';

/** A long stop grace period suggests that requests may take long, so it extends the drain timeout. */
const computeDrainTimeout = (gracePeriod: Millis): Millis => Math.max(limits.route_drain_ms, gracePeriod);

export const getServiceDrainTimeout = ({ task_template }: ServiceSpec): Millis =>
  computeDrainTimeout(getMaxStopGracePeriod([task_template]));

/** Reads the drain timeout from the route record that a manager sends to a node's proxy. */
export const decodeDrainTimeout = ({ drain }: { drain: Nanos }): Millis => computeDrainTimeout(nanosToMillis(drain));

/**
 * Whether the task was replaced, and runs on for the sake of its open requests. Whatever waits for old tasks to stop
 * must leave it out, or be a reason for the leader to end its draining.
 */
export const isDraining = ({ draining, status }: Pick<Task, 'draining' | 'status'>): boolean =>
  draining !== null && !draining.has_ended && !isTerminal(status.state);

/**
 * Returns the longest time that one of these tasks may need to stop: its grace period, plus the time by which that
 * extends the default drain timeout. Only tasks with `route_ports` get requests from the proxy. A task's own
 * `stop_grace_period` overrides that of its spec.
 */
export function computeMaxStopTime(tasks: readonly Task[]): Millis {
  const times = tasks.map(({ spec, stop_grace_period: taskGracePeriod, route_ports }) => {
    const gracePeriod = taskGracePeriod === undefined ? getMaxStopGracePeriod([spec]) : nanosToMillis(taskGracePeriod);
    return gracePeriod + (route_ports.length > 0 ? computeDrainTimeout(gracePeriod) - limits.route_drain_ms : 0);
  });
  return Math.max(0, ...times);
}
