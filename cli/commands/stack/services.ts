import { renderList } from '../../render/list.js';
import { serviceColumns } from '../../render/service.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { exact } from '../../render/visible.js';
import { noteServices, serviceRows } from '../service/ls.js';
import { addListOptions, listFormat, listRequest, type AddCommand, type ListOptions } from '../shared.js';
import { stackSuggestion } from './load.js';
import { PROJECT_STACK, stackOrProject } from './project-name.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[stack]', PROJECT_STACK);
  addListOptions(command).action(
    app.action<ListOptions>(async ([operand], options) => {
      const stack = stackOrProject(app.io, operand);
      const rows = (await serviceRows(app, listRequest(options))).filter(
        ({ service }) => service.spec.labels[STACK_LABEL] === stack,
      );
      if (rows.length === 0) app.io.err(`Nothing found in stack: ${stack}${await stackSuggestion(app, stack)}\n`);
      else app.io.out(exact(renderList(rows, serviceColumns, listFormat(options))));
      await noteServices(app, rows, options);
    }),
  );
};
