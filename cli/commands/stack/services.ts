/**
 * `swarm stack services`: lists the services of a stack. Without an argument, it takes the stack name from the stack
 * file or Compose project in the current folder.
 */
import { renderList } from '../../render/list.js';
import { serviceColumns } from '../../render/service.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { toRawOutput } from '../../render/escape.js';
import { printServiceNotes, listServiceRows } from '../service/ls.js';
import { addListOptions, getListFormat, buildListRequest, type AddCommand, type ListOptions } from '../shared.js';
import { suggestSimilarStack } from './load.js';
import { PROJECT_STACK_HELP, resolveStackName } from './project-name.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[stack]', PROJECT_STACK_HELP);
  addListOptions(command).action(
    app.action<ListOptions>(async ([operand], options) => {
      const stack = resolveStackName(app.io, operand);
      const rows = (await listServiceRows(app, buildListRequest(options))).filter(
        ({ service }) => service.spec.labels[STACK_LABEL] === stack,
      );
      if (rows.length === 0) app.io.err(`Nothing found in stack: ${stack}${await suggestSimilarStack(app, stack)}\n`);
      else app.io.out(toRawOutput(renderList(rows, serviceColumns, getListFormat(options))));
      await printServiceNotes(app, rows, options);
    }),
  );
};
