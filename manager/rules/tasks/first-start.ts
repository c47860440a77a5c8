/** Finds the services that are in the first start of an upgrade (model/task/first-start.ts). Pure. */
import { nanosToMillis, parseTime } from '../../../lib/clock.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isFirstStartPending, isInFirstStart } from '../../../model/task/first-start.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';

/** True already while the old task stops, so that the proxies know it for each request that they hold. */
export function awaitsFirstStart({ id }: Service, view: StoreView): boolean {
  for (const task of view.tasks.byService(id)) if (isFirstStartPending(task)) return true;
  return false;
}

/**
 * Whether the service, or another of its stack, may be converting data. A scheduled backup waits for that: it would
 * store half-converted data, and its pause could end the conversion. Some apps pass their checks while they convert, so
 * a backup that `stopsTasks` waits for as long as a first start may take.
 */
export function mayBeConvertingData(service: Service, { view, now }: StoreMoment, stopsTasks: boolean): boolean {
  const stack = service.spec.labels[STACK_LABEL];
  const services = stack === undefined ? [service] : [...view.services.byStack(stack)];
  const hasJustStarted = (task: Task): boolean =>
    stopsTasks &&
    task.first_start_time > 0 &&
    isDesiredToRun(task) &&
    task.status.state === 'running' &&
    now < parseTime(task.created_at) + nanosToMillis(task.first_start_time);
  return services.some(({ id }) => [...view.tasks.byService(id)].some((t) => isInFirstStart(t) || hasJustStarted(t)));
}
