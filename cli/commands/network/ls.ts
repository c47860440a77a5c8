import { naturalOrder } from '../../../lib/human.js';
import { renderList } from '../../render/list.js';
import { networkColumns } from '../../render/network.js';
import { exact } from '../../render/visible.js';
import { addListOptions, listFormat, listRequest, type AddCommand, type ListOptions } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  addListOptions(command, {
    filter: 'Provide filter values (e.g. "driver=overlay")',
    quiet: 'Only display network IDs',
  })
    .option('--no-trunc', 'Do not truncate the output')
    .action(
      app.action<ListOptions & { trunc: boolean }>(async (_, options) => {
        const { networks } = await app.cluster.listNetworks(listRequest(options));
        const rows = networks.sort((a, b) => naturalOrder(a.spec.name, b.spec.name));
        app.io.out(
          exact(renderList(rows, networkColumns(options.trunc), listFormat(options), ({ spec }) => spec.labels)),
        );
      }),
    );
};
