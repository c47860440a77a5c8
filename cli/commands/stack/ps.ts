/**
 * `swarm stack ps`: lists the tasks of a stack's services. Without an argument, the stack is that of the Compose
 * project in the current folder.
 */
import { addPsOptions, printServiceTasks, type PsOptions } from '../service/ps.js';
import type { AddCommand } from '../shared.js';
import { requireStackServices } from './load.js';
import { PROJECT_STACK_HELP, resolveStackName } from './project-name.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[stack]', PROJECT_STACK_HELP);
  addPsOptions(command).action(
    app.action<PsOptions>(async ([operand], options) =>
      printServiceTasks(app, await requireStackServices(app, resolveStackName(app.io, operand)), options),
    ),
  );
};
