import { localVolumes } from '../../../model/service/local-volumes.js';
import { isPutOff, isUpdatePaused } from '../../../model/service/update-state.js';
import { isWanted } from '../../../model/task/state.js';
import type { App } from '../../app.js';
import { naturalOrder } from '../../../lib/human.js';
import { renderList } from '../../render/list.js';
import { runningImageLines, serviceColumns, type ServiceRow } from '../../render/service.js';
import { asLines, exact } from '../../render/visible.js';
import {
  addListOptions,
  isForPeople,
  listFormat,
  listRequest,
  listTasks,
  noteProblems,
  type AddCommand,
  type ListOptions,
} from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  addListOptions(command).action(
    app.action<ListOptions>(async (_, options) => {
      const rows = await serviceRows(app, listRequest(options));
      app.io.out(exact(renderList(rows, serviceColumns, listFormat(options))));
      await noteServices(app, rows, options);
    }),
  );
};

/** Prints notes on stderr about what the table does not show. */
export async function noteServices(app: App, rows: readonly ServiceRow[], options: ListOptions): Promise<void> {
  const services = rows.map(({ service }) => service);
  noteProblems(app, services, options);
  if (isForPeople(options)) app.io.err(asLines(runningImageLines(rows)));
  const withData = rows.filter(({ service }) => localVolumes(service.spec.task_template).length > 0);
  if (withData.length > 0) await (await import('../volume/notes.js')).noteVolumes(app, withData, options);
}

/** Returns services with their task counts, sorted by name. */
export async function serviceRows(app: App, request: ReturnType<typeof listRequest>): Promise<ServiceRow[]> {
  const { services } = await app.cluster.listServices(request);
  const rows = services.map(({ service, running_tasks, desired_tasks, completed_tasks }) => ({
    service,
    running: running_tasks,
    desired: desired_tasks,
    completed: completed_tasks,
  }));
  rows.sort((a, b) => naturalOrder(a.service.spec.name, b.service.spec.name));
  return withRunningImages(app, rows);
}

/**
 * For services whose update is deferred or paused: adds the image that their tasks actually run, if no task runs the
 * specified image.
 */
async function withRunningImages(app: App, rows: ServiceRow[]): Promise<ServiceRow[]> {
  const blocked = rows.filter(({ service }) => isPutOff(service) || isUpdatePaused(service));
  if (blocked.length === 0) return rows;
  const tasks = await listTasks(app, listRequest({}, { service: blocked.map(({ service }) => service.id) }));
  const running = tasks.filter((task) => isWanted(task) && task.status.state === 'running');
  return rows.map((row) => {
    const { id, spec } = row.service;
    const images = running.filter((task) => task.service_id === id).map((task) => task.spec.container_spec.image);
    const runningImage = images.includes(spec.task_template.container_spec.image) ? undefined : images.at(-1);
    return runningImage === undefined ? row : { ...row, runningImage };
  });
}
