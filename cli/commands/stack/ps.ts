import { addPsOptions, printTasksOf, type PsOptions } from '../service/ps.js';
import type { AddCommand } from '../shared.js';
import { checkStackName } from '../../../model/stack/name.js';
import { existingStack } from './load.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<stack>');
  addPsOptions(command).action(
    app.action<PsOptions>(async ([operand = ''], options) =>
      printTasksOf(app, await existingStack(app, checkStackName(operand)), options),
    ),
  );
};
