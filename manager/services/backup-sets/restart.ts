/** Starts the services that a restore of only their data has stopped. */
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { isJob } from '../../../model/service/mode.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { isRunningAndReady } from '../../../model/task/readiness.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Service } from '../../../proto/types.js';
import { setStopped } from '../requests/stop-start.js';
import type { StackOperationRun } from './stack-run.js';

/** Waits until they work again. Returns which do not, if any. */
export async function startStoppedServices(run: StackOperationRun): Promise<string | undefined> {
  const { view } = run;
  const listServices = (): Service[] =>
    run.operation.services.flatMap(({ id, stopped }) => (stopped ? [] : (view.services.get(id) ?? [])));
  const refs = listServices().map(({ id }) => id);
  await setStopped(run.options, { refs, stopped: false });
  const works = (service: Service): boolean => {
    if (isJob(service.spec) || shouldHaveNoTasks(service)) return true;
    const tasks = [...view.tasks.byService(service.id)].filter(({ run: oneOff }) => !oneOff);
    // A service that runs once, such as a migration, is done with its task.
    return tasks.some((task) => (isDesiredToRun(task) && isRunningAndReady(task)) || task.status.state === 'complete');
  };
  const listFailing = (): string[] =>
    refs.flatMap((id) => view.services.get(id) ?? []).flatMap((service) => (works(service) ? [] : service.spec.name));
  await run.waitUntil(() => listFailing().length === 0, limits.set_start_ms);
  return listFailing().length > 0 ? `no task of ${formatShortList(listFailing())} is ready` : undefined;
}
