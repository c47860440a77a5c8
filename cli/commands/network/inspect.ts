/**
 * `swarm network inspect`: prints networks in Docker's JSON format, or by a template. The argument `false` of
 * `addInspectOptions` leaves out the option --pretty.
 */
import { Option } from 'commander';
import type { GetNetworkResponse } from '../../../proto/gen/swarm/v1/GetNetworkResponse.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { renderApiObjects } from '../../render/inspect.js';
import { toNetworkJson } from '../../../model/json/network.js';
import { toRawOutput } from '../../render/escape.js';
import { addInspectOptions, runForEach, listTasks, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<network...>', 'names, ids or beginnings of ids');
  addInspectOptions(command, false, '{{.Name}}')
    .addOption(new Option('-v, --verbose', 'Verbose output for diagnostics'))
    .action(
      app.action<{ format?: string; verbose?: boolean }>(async (refs, { format, verbose = false }) => {
        const responses: GetNetworkResponse[] = [];
        const code = await runForEach(app, refs, async (ref) => {
          responses.push(await app.cluster.getNetwork({ ref }));
        });
        const nodes = responses.length > 0 ? await listAllNodes(app) : [];
        const descriptions = await Promise.all(
          responses.map(async (response) =>
            toNetworkJson(response, { nodes, tasks: await listNetworkTasks(app, response), verbose }),
          ),
        );
        app.io.out(toRawOutput(renderApiObjects(descriptions, format ?? '')));
        return code;
      }),
    );
};

async function listAllNodes({ cluster }: App): Promise<Node[]> {
  return (await cluster.listNodes({})).nodes;
}

async function listNetworkTasks(app: App, { services }: GetNetworkResponse) {
  if (services.length === 0) return [];
  return listTasks(app, { filters: { service: { values: services.map(({ id }) => id) } } });
}
