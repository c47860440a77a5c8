/** `swarm stack ls`: lists the stacks, by grouping the services that have a stack label. */
import { renderList } from '../../render/list.js';
import { toStackRows, stackColumns } from '../../render/stack.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { toRawOutput } from '../../render/escape.js';
import { listServiceRows } from '../service/ls.js';
import { buildListRequest, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .option(
      '--format <string>',
      "Format output: 'table', 'json', 'table TEMPLATE' or a Go template such as '{{.Name}}'",
    )
    .action(
      app.action<{ format?: string }>(async (_, { format }) => {
        const rows = await listServiceRows(app, buildListRequest({}, { label: [STACK_LABEL] }));
        app.io.out(
          toRawOutput(
            renderList(toStackRows(rows.map(({ service }) => service)), stackColumns, {
              format: format ?? '',
              quiet: false,
            }),
          ),
        );
      }),
    );
};
