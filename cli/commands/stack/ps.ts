import { addPsOptions, printTasks, type PsOptions } from '../service/ps.js';
import { listRequest, listTasks, noteProblems, type AddCommand } from '../shared.js';
import { checkStackName, existingStack } from './load.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<stack>');
  addPsOptions(command).action(
    app.action<PsOptions>(async ([operand = ''], options) => {
      const services = await existingStack(app, checkStackName(operand));
      const service = services.map(({ id }) => id);
      await printTasks(app, await listTasks(app, listRequest(options, { service })), options);
      noteProblems(app, services, options);
    }),
  );
};
