/** `swarm service ps`: lists the tasks of services. Other `ps` commands share its options and its table. */
import type { Command } from 'commander';
import { describeStoppedServices } from '../../../model/service/stopped.js';
import { listEngineWarnings } from '../../../model/warnings/engine.js';
import { listReadinessWarnings } from '../../../model/warnings/readiness.js';
import type { Service, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { renderList } from '../../render/list.js';
import { buildTaskColumns, toTaskRows } from '../../render/task.js';
import { joinLines, toRawOutput } from '../../render/escape.js';
import {
  addListOptions,
  runForEach,
  getListFormat,
  buildListRequest,
  listTasks,
  fetchNodeNames,
  printUpdateProblems,
  type AddCommand,
  type ListOptions,
} from '../shared.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning } from '../../render/warning.js';

export interface PsOptions extends ListOptions {
  resolve: boolean;
  trunc: boolean;
}

export function addPsOptions(command: Command): Command {
  const descriptions = { format: 'Pretty-print tasks using a Go template', quiet: 'Only display task IDs' };
  return addListOptions(command, descriptions)
    .option('--no-resolve', 'Do not map IDs to Names')
    .option('--no-trunc', 'Do not truncate output');
}

export const addCommand: AddCommand = (command, app) => {
  command.argument('<service...>', 'names, ids or beginnings of ids');
  addPsOptions(command).action(
    app.action<PsOptions>(async (refs, options) => {
      const services: Service[] = [];
      const code = await runForEach(app, refs, async (ref) => {
        services.push(await app.cluster.getService({ ref }));
      });
      if (services.length > 0) {
        await printServiceTasks(app, services, options);
      }
      return code;
    }),
  );
};

/**
 * Prints the table of the services' tasks. Then prints what the table does not show: problems of updates, and which
 * services are stopped.
 */
export async function printServiceTasks(app: App, services: readonly Service[], options: PsOptions): Promise<void> {
  const serviceIds = services.map(({ id }) => id);
  await printTasks(
    app,
    await listTasks(app, buildListRequest(options, { service: serviceIds })),
    options,
    !options.filter?.length,
  );
  printUpdateProblems(app, services, options);
  const stopped = services.filter(({ stopped }) => stopped).map(({ spec }) => spec.name);
  if (stopped.length > 0 && options.format === undefined && !options.quiet)
    app.io.err(`${describeStoppedServices(stopped)}.\n`);
}

/** `hasAllTasks`: whether `tasks` contains every task of their services, rather than a filtered subset. */
export async function printTasks(
  app: App,
  tasks: readonly Task[],
  options: PsOptions,
  hasAllTasks = false,
): Promise<void> {
  const nodes = await fetchNodeNames(app, options.resolve);
  const rows = toTaskRows(tasks, { resolve: options.resolve, nodes });
  const columns = buildTaskColumns({ now: app.io.clock.now(), trunc: options.trunc && !options.quiet });
  app.io.out(toRawOutput(renderList(rows, columns, getListFormat(options))));
  if (options.format !== undefined || options.quiet) return;
  const warnings = [
    ...listEngineWarnings(tasks, (id) => nodes.get(id) ?? id),
    ...listReadinessWarnings(tasks, hasAllTasks),
  ];
  app.io.err(joinLines(warnings.map((line) => formatWarning(createWarning('task_report', line)))));
}
