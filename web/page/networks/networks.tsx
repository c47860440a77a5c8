/** The Networks view: lists all networks of the cluster. */
import { Network } from 'lucide-preact';
import type { AddressCounts, NetworkSummary } from '../../protocol/networks.js';
import { getQueryParam, urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { FilterInput, matchesFilter, DataTable, type DataTableColumn } from '../ui/table.js';
import { CopyableCommand } from '../ui/text.js';
import { AddressList, AddressUsage, NetworkBadges } from './parts.js';

type Row = NetworkSummary & { addresses: AddressCounts | undefined };

const COLUMNS: DataTableColumn<Row>[] = [
  {
    header: 'Network',
    cell: (network) => (
      <span class="row">
        <a class="name" href={urls.network(network.name)}>
          {network.name}
        </a>
        <NetworkBadges network={network} />
      </span>
    ),
  },
  { header: 'Driver', class: 'soft wide-only', cell: ({ driver }) => driver },
  { header: 'Subnet', cell: ({ subnets }) => <AddressList addresses={subnets} /> },
  { header: 'Services', class: 'number', cell: ({ services }) => services },
  {
    header: 'Addresses in use',
    class: 'networks-addresses wide-only',
    cell: ({ addresses }) => addresses && <AddressUsage {...addresses} />,
  },
];

export function NetworksView() {
  const response = useServerCall('networks', {});
  const addressCounts = new Map(useServerCall('networks.addresses', {}).data?.map((count) => [count.id, count]));
  return (
    <View title="Networks" actions={<FilterInput label="Filter networks" />}>
      <Card isFlush>
        <WithResponse response={response}>
          {(networks) => {
            const rows = networks
              .filter(({ name, subnets, flags }) => matchesFilter(getQueryParam('q'), name, ...subnets, ...flags))
              .map((network) => ({ ...network, addresses: addressCounts.get(network.id) }));
            if (rows.length > 0)
              return <DataTable label="Networks" columns={COLUMNS} rows={rows} getKey={({ id }) => id} />;
            return networks.length > 0 ? (
              <EmptyState title="No network matches the filter" />
            ) : (
              <EmptyState icon={Network} title="No networks yet">
                <p>
                  Services in the same network reach each other by name, on any node. Each stack gets one automatically.
                </p>
                <CopyableCommand text="swarm network create NAME" />
              </EmptyState>
            );
          }}
        </WithResponse>
      </Card>
    </View>
  );
}
