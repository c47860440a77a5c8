/** `swarm network ls`: lists the swarm's networks. */
import { compareNaturally } from '../../../lib/human.js';
import { renderList } from '../../render/list.js';
import { buildNetworkColumns } from '../../render/network.js';
import { toRawOutput } from '../../render/escape.js';
import { addListOptions, getListFormat, buildListRequest, type AddCommand, type ListOptions } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  addListOptions(command, {
    filter: 'Provide filter values (e.g. "driver=overlay")',
    quiet: 'Only display network IDs',
  })
    .option('--no-trunc', 'Do not truncate the output')
    .action(
      app.action<ListOptions & { trunc: boolean }>(async (_, options) => {
        const { networks } = await app.cluster.listNetworks(buildListRequest(options));
        const rows = networks.sort((a, b) => compareNaturally(a.spec.name, b.spec.name));
        app.io.out(
          toRawOutput(
            renderList(rows, buildNetworkColumns(options.trunc), getListFormat(options), ({ spec }) => spec.labels),
          ),
        );
      }),
    );
};
