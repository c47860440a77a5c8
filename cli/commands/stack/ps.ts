import { addPsOptions, printTasksOf, type PsOptions } from '../service/ps.js';
import type { AddCommand } from '../shared.js';
import { existingStack } from './load.js';
import { PROJECT_STACK, stackOrProject } from './project-name.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[stack]', PROJECT_STACK);
  addPsOptions(command).action(
    app.action<PsOptions>(async ([operand], options) =>
      printTasksOf(app, await existingStack(app, stackOrProject(app.io, operand)), options),
    ),
  );
};
