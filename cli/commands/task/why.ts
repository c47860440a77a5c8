import { makeTask } from '../../../proto/objects.js';
import { asAsked } from '../../render/visible.js';
import { renderWhy } from '../../render/why.js';
import { nodeNames, type AddCommand } from '../shared.js';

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
        const answer = await app.cluster.explainTask({ ref });
        const task = makeTask(answer.task ?? {});
        const nodes = await nodeNames(app, resolve);
        app.io.out(asAsked(renderWhy({ ...answer, task }, nodes, format ?? ''), format));
      }),
    );
};
