/**
 * `swarm service ls`: lists services with their task counts, followed by notes on problems with their updates and
 * volumes.
 */
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { isUpdateDeferred, isUpdatePaused } from '../../../model/service/update-state.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { App } from '../../app.js';
import { compareNaturally } from '../../../lib/human.js';
import { renderList } from '../../render/list.js';
import { listRunningImageNotes, serviceColumns, type ServiceRow } from '../../render/service.js';
import { joinLines, toRawOutput } from '../../render/escape.js';
import {
  addListOptions,
  isHumanOutput,
  getListFormat,
  buildListRequest,
  listTasks,
  printUpdateProblems,
  type AddCommand,
  type ListOptions,
} from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  addListOptions(command).action(
    app.action<ListOptions>(async (_, options) => {
      const rows = await listServiceRows(app, buildListRequest(options));
      app.io.out(toRawOutput(renderList(rows, serviceColumns, getListFormat(options))));
      await printServiceNotes(app, rows, options);
    }),
  );
};

/** Prints notes on stderr about what the table does not show. */
export async function printServiceNotes(app: App, rows: readonly ServiceRow[], options: ListOptions): Promise<void> {
  const services = rows.map(({ service }) => service);
  printUpdateProblems(app, services, options);
  if (isHumanOutput(options)) app.io.err(joinLines(listRunningImageNotes(rows)));
  const rowsWithVolumes = rows.filter(({ service }) => listLocalVolumes(service.spec.task_template).length > 0);
  if (rowsWithVolumes.length > 0)
    await (await import('../volume/notes.js')).printVolumeNotes(app, rowsWithVolumes, options);
}

/** Returns services with their task counts, sorted by name. */
export async function listServiceRows(app: App, request: ReturnType<typeof buildListRequest>): Promise<ServiceRow[]> {
  const { services } = await app.cluster.listServices(request);
  const rows = services.map(({ service, running_tasks, desired_tasks, completed_tasks }) => ({
    service,
    running: running_tasks,
    desired: desired_tasks,
    completed: completed_tasks,
  }));
  rows.sort((a, b) => compareNaturally(a.service.spec.name, b.service.spec.name));
  return addRunningImages(app, rows);
}

/**
 * For services whose update is paused, or is deferred because it waits for other services: adds the image that their
 * tasks actually run, if no task runs the specified image.
 */
async function addRunningImages(app: App, rows: ServiceRow[]): Promise<ServiceRow[]> {
  const stalledUpdateRows = rows.filter(({ service }) => isUpdateDeferred(service) || isUpdatePaused(service));
  if (stalledUpdateRows.length === 0) return rows;
  const tasks = await listTasks(
    app,
    buildListRequest({}, { service: stalledUpdateRows.map(({ service }) => service.id) }),
  );
  const running = tasks.filter((task) => isDesiredToRun(task) && task.status.state === 'running');
  return rows.map((row) => {
    const { id, spec } = row.service;
    const images = running.filter((task) => task.service_id === id).map((task) => task.spec.container_spec.image);
    const runningImage = images.includes(spec.task_template.container_spec.image) ? undefined : images.at(-1);
    return runningImage === undefined ? row : { ...row, runningImage };
  });
}
