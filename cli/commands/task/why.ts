/** `swarm task why`: explains the scheduling of a task, such as why no node can run it. */
import { makeTask } from '../../../proto/objects.js';
import { toFormatOutput } from '../../render/escape.js';
import { renderPlacementExplanation } from '../../render/why.js';
import { fetchNodeNames, type AddCommand } from '../shared.js';

interface Options {
  format?: string;
  resolve: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument(
      '<task>',
      'name, id or the beginning of an id, as `swarm service ps` shows them; or a service, for its task that most needs an explanation',
    )
    .option('--format <string>', "Format output: 'json' for scripts")
    .option('--no-resolve', 'Do not map IDs to Names')
    .addHelpText('after', '\nExample:\n  swarm task why web.1')
    .action(
      app.action<Options>(async ([ref = ''], { format, resolve }) => {
        const response = await app.cluster.explainTask({ ref });
        const task = makeTask(response.task ?? {});
        const nodes = await fetchNodeNames(app, resolve);
        app.io.out(toFormatOutput(renderPlacementExplanation({ ...response, task }, nodes, format ?? ''), format));
      }),
    );
};
