import { Option } from 'commander';
import type { GetNetworkResponse } from '../../../proto/gen/swarm/v1/GetNetworkResponse.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { renderApiObjects } from '../../render/inspect.js';
import { describeNetwork } from '../../../model/json/network.js';
import { exact } from '../../render/visible.js';
import { addInspectOptions, forEach, listTasks, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<network...>', 'names, ids or beginnings of ids');
  addInspectOptions(command, false, '{{.Name}}')
    .addOption(new Option('-v, --verbose', 'Verbose output for diagnostics'))
    .action(
      app.action<{ format?: string; verbose?: boolean }>(async (refs, { format, verbose = false }) => {
        const found: GetNetworkResponse[] = [];
        const code = await forEach(app, refs, async (ref) => {
          found.push(await app.cluster.getNetwork({ ref }));
        });
        const nodes = found.length > 0 ? await allNodes(app) : [];
        const shown = await Promise.all(
          found.map(async (answer) => describeNetwork(answer, { nodes, tasks: await tasksOf(app, answer), verbose })),
        );
        app.io.out(exact(renderApiObjects(shown, format ?? '')));
        return code;
      }),
    );
};

async function allNodes({ cluster }: App): Promise<Node[]> {
  return (await cluster.listNodes({})).nodes;
}

async function tasksOf(app: App, { services }: GetNetworkResponse) {
  if (services.length === 0) return [];
  return listTasks(app, { filters: { service: { values: services.map(({ id }) => id) } } });
}
