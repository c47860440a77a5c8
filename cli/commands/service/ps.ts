import type { Command } from 'commander';
import { stoppedNote } from '../../../model/service/stopped.js';
import { engineWarnings } from '../../../model/warnings/engine.js';
import { readinessWarnings } from '../../../model/warnings/readiness.js';
import type { Service, Task } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { renderList } from '../../render/list.js';
import { taskColumns, taskRows } from '../../render/task.js';
import { asLines, exact } from '../../render/visible.js';
import {
  addListOptions,
  forEach,
  listFormat,
  listRequest,
  listTasks,
  nodeNames,
  noteProblems,
  type AddCommand,
  type ListOptions,
} from '../shared.js';

export interface PsOptions extends ListOptions {
  resolve: boolean;
  trunc: boolean;
}

export function addPsOptions(command: Command): Command {
  const says = { format: 'Pretty-print tasks using a Go template', quiet: 'Only display task IDs' };
  return addListOptions(command, says)
    .option('--no-resolve', 'Do not map IDs to Names')
    .option('--no-trunc', 'Do not truncate output');
}

export const addCommand: AddCommand = (command, app) => {
  command.argument('<service...>', 'names, ids or beginnings of ids');
  addPsOptions(command).action(
    app.action<PsOptions>(async (refs, options) => {
      const services: Service[] = [];
      const code = await forEach(app, refs, async (ref) => {
        services.push(await app.cluster.getService({ ref }));
      });
      if (services.length > 0) {
        await printTasksOf(app, services, options);
      }
      return code;
    }),
  );
};

/** Prints the tasks of the services, followed by notes about the services that the table does not show. */
export async function printTasksOf(app: App, services: readonly Service[], options: PsOptions): Promise<void> {
  const service = services.map(({ id }) => id);
  await printTasks(app, await listTasks(app, listRequest(options, { service })), options, !options.filter?.length);
  noteProblems(app, services, options);
  const stopped = services.filter(({ stopped }) => stopped).map(({ spec }) => spec.name);
  if (stopped.length > 0 && options.format === undefined && !options.quiet) app.io.err(`${stoppedNote(stopped)}.\n`);
}

/** `hasAllTasks`: whether `tasks` contains every task of their services, rather than a filtered subset. */
export async function printTasks(app: App, tasks: readonly Task[], options: PsOptions, isAll = false): Promise<void> {
  const nodes = await nodeNames(app, options.resolve);
  const rows = taskRows(tasks, { resolve: options.resolve, nodes });
  const columns = taskColumns({ now: app.io.clock.now(), trunc: options.trunc && !options.quiet });
  app.io.out(exact(renderList(rows, columns, listFormat(options))));
  if (options.format !== undefined || options.quiet) return;
  const warnings = [...engineWarnings(tasks, (id) => nodes.get(id) ?? id), ...readinessWarnings(tasks, isAll)];
  app.io.err(asLines(warnings.map((line) => `Warning: ${line}`)));
}
