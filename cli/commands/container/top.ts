/**
 * Defines the `top` command, which lists the processes in a task's container, like `docker top`, on whichever node the
 * task runs. The handler uses `app.direct`, which skips loading the gRPC clients, since it needs only the Docker API.
 */
import { NodeEngineClient } from '../../containers/engine.js';
import { findContainer } from '../../containers/find-containers.js';
import { renderTable } from '../../render/table.js';
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<task>', 'a task (such as web.2), a container, or a service (the command uses one of its tasks)')
    .argument('[ps options...]')
    .passThroughOptions()
    .allowUnknownOption()
    .action(
      app.direct(async ([ref = '', ...psArgs]) => {
        const engine = new NodeEngineClient(app);
        const container = await findContainer(app, engine, ref);
        const query = psArgs.length > 0 ? { ps_args: psArgs.join(' ') } : {};
        const response = await engine.get<{ Titles: string[]; Processes: string[][] | null }>(container, 'top', query);
        app.io.out(renderTable(response.Titles, response.Processes ?? []));
      }),
    );
};
