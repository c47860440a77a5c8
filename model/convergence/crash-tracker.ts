/**
 * Tracks the tasks that start while a command waits for services to converge, to detect a version that runs for a while
 * and then crashes. At most moments, such a version looks healthy.
 */
import { nanosToMillis, parseTime, type Clock, type Millis } from '../../lib/clock.js';
import { formatDuration } from '../../lib/units.js';
import type { Service, Task } from '../../proto/types.js';
import { DEFAULT_MONITOR_NANOS } from '../service/defaults.js';
import { wasNeverHealthy } from '../task/never-healthy.js';
import { isAfter, isDesiredToRun } from '../task/state.js';
import { hasCurrentContainerSpec } from '../task/up-to-date.js';
import { getSlotKey, type ObservedState } from './observed.js';

/**
 * The number of failures in one slot after which the wait gives up. The limit is lower for late failures (after
 * `LATE_FAILURE_MS` of running), since each of them takes long.
 */
const FAILURE_LIMITS = { any: 5, late: 3 };
const LATE_FAILURE_MS = 10_000;
/**
 * A task that is still unhealthy after its start period may get extra time to start (`extra_start_time`). The wait
 * gives up after an attempt that had this much extra time and still did not become healthy. That is usually the third
 * attempt.
 */
const AMPLE_EXTRA_START_NANOS = 120e9;
/** To count as stable, a task must run this much longer than the tasks that failed in its slot. */
const MARGIN_MS = 5_000;

export class CrashTracker {
  readonly #clock: Clock;
  /** When each task was first seen running, by id. */
  readonly #runningSince = new Map<string, Millis>();
  /** Tasks that ran and then failed, by id. They are remembered here because managers keep only the last few. */
  readonly #failed = new Map<string, Task>();
  /** Tasks that did not become healthy even with `AMPLE_EXTRA_START_NANOS`, by id. */
  readonly #neverHealthy = new Map<string, Task>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Must be called each time the cluster's state was fetched. Ignores tasks that were already running or terminated
   * when the wait began (`initialTaskStates`).
   */
  observe(observed: ObservedState, tasks: Iterable<Task>): void {
    for (const task of tasks) {
      const { id, status } = task;
      if (isAfter(observed.initialTaskStates.get(id) ?? 'new', 'starting')) continue;
      if (wasNeverHealthy(task) && task.extra_start_time >= AMPLE_EXTRA_START_NANOS) this.#neverHealthy.set(id, task);
      if (task.running_since === '') continue;
      // The loss of a node or an engine says nothing about the version, and the task's uptime would include the outage.
      if (status.state === 'failed' && !status.unheard && !this.#failed.has(id)) this.#failed.set(id, task);
      if (status.state === 'running' && !this.#runningSince.has(id))
        this.#runningSince.set(id, this.#clock.monotonic());
    }
  }

  /** Returns a message if a slot of the service has failed too often, and is currently down again. */
  findCrashLoop(service: Service, tasks: readonly Task[]): string | undefined {
    const { max_attempts = 0, window = 0 } = service.spec.task_template.restart_policy ?? {};
    if (max_attempts > 0 && !window) return undefined; // the restart policy limits the attempts itself
    const hasRunSince = (failed: Task): boolean =>
      tasks.some((task) => getSlotKey(task) === getSlotKey(failed) && task.running_since > failed.updated_at);
    for (const task of this.#neverHealthy.values()) {
      if (task.service_id === service.id && hasCurrentContainerSpec(task, service) && !hasRunSince(task))
        return `a task does not become healthy, even with more time: ${task.status.err}`;
    }
    const isUp = (task: Task): boolean =>
      task.status.state === 'complete' || (isDesiredToRun(task) && ['starting', 'running'].includes(task.status.state));
    const upSlots = new Set(
      tasks.filter((task) => isUp(task) && hasCurrentContainerSpec(task, service)).map(getSlotKey),
    );
    for (const [slot, failed] of this.#groupFailuresBySlot(service)) {
      const last = failed.at(-1);
      if (!last || upSlots.has(slot)) continue;
      const late = failed.filter((task) => computeUptime(task) >= LATE_FAILURE_MS);
      if (failed.length < FAILURE_LIMITS.any && late.length < FAILURE_LIMITS.late) continue;
      const uptime = formatDuration(Math.ceil(computeUptime(last) / 1000) * 1e9);
      return `a task fails again and again, last ${uptime} after its start: ${last.status.err || 'failed'}`;
    }
    return undefined;
  }

  /**
   * Returns how long the service's tasks must run to count as stable, and how much of that time is left. Returns
   * undefined if no time is left.
   */
  findMonitorPeriod(service: Service, tasks: readonly Task[]): { totalMs: Millis; leftMs: Millis } | undefined {
    const failures = this.#groupFailuresBySlot(service);
    const now = this.#clock.monotonic();
    const periods = tasks.flatMap((task) => {
      const since = this.#runningSince.get(task.id);
      if (since === undefined || task.status.state !== 'running' || !isDesiredToRun(task)) return [];
      const requiredUptimes = (failures.get(getSlotKey(task)) ?? []).map((failed) => computeUptime(failed) + MARGIN_MS);
      const totalMs = Math.max(getInitialMonitorMs(service), ...requiredUptimes);
      return since + totalMs > now ? [{ totalMs, leftMs: since + totalMs - now }] : [];
    });
    return periods.sort((a, b) => a.leftMs - b.leftMs).at(-1);
  }

  /** Returns the failed tasks of the service's current container specification, by slot. */
  #groupFailuresBySlot(service: Service): Map<string, Task[]> {
    const bySlot = new Map<string, Task[]>();
    for (const task of this.#failed.values()) {
      if (task.service_id !== service.id || !hasCurrentContainerSpec(task, service)) continue;
      bySlot.getOrInsert(getSlotKey(task), []).push(task);
    }
    return bySlot;
  }
}

const computeUptime = ({ running_since, updated_at }: Task): Millis => parseTime(updated_at) - parseTime(running_since);

/**
 * Returns how long the tasks of a new service must run, or 0. A new service has no update that would monitor its tasks.
 * So the waiting command monitors them, if `update_config.monitor` exceeds the default.
 */
function getInitialMonitorMs({ spec, previous_spec, update_status }: Service): Millis {
  const monitor = spec.update_config?.monitor ?? 0;
  return !previous_spec && !update_status && monitor > DEFAULT_MONITOR_NANOS ? nanosToMillis(monitor) : 0;
}
