/** The Networks view: lists all networks of the cluster. */
import { Network } from 'lucide-preact';
import type { Addresses, NetworkSummary } from '../../protocol/networks.js';
import { param, to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Filter, matches, Table, type Column } from '../ui/table.js';
import { Command } from '../ui/text.js';
import { AddressList, AddressUse, Flags } from './parts.js';

type Row = NetworkSummary & { addresses: Addresses | undefined };

const COLUMNS: Column<Row>[] = [
  {
    header: 'Network',
    cell: (network) => (
      <span class="row">
        <a class="name" href={to.network(network.name)}>
          {network.name}
        </a>
        <Flags network={network} />
      </span>
    ),
  },
  { header: 'Driver', class: 'soft wide-only', cell: ({ driver }) => driver },
  { header: 'Subnet', cell: ({ subnets }) => <AddressList addresses={subnets} /> },
  { header: 'Services', class: 'number', cell: ({ services }) => services },
  {
    header: 'Addresses in use',
    class: 'networks-addresses wide-only',
    cell: ({ addresses }) => addresses && <AddressUse {...addresses} />,
  },
];

export function NetworksView() {
  const answer = useAnswer('networks', {});
  const counts = new Map(useAnswer('networks.addresses', {}).data?.map((count) => [count.id, count]));
  return (
    <View title="Networks" actions={<Filter label="Filter networks" />}>
      <Card isFlush>
        <Answered answer={answer}>
          {(all) => {
            const rows = all
              .filter(({ name, subnets, flags }) => matches(param('q'), name, ...subnets, ...flags))
              .map((network) => ({ ...network, addresses: counts.get(network.id) }));
            if (rows.length > 0) return <Table label="Networks" columns={COLUMNS} rows={rows} keyOf={({ id }) => id} />;
            return all.length > 0 ? (
              <Empty title="No network matches the filter" />
            ) : (
              <Empty icon={Network} title="No networks yet">
                <p>
                  Services in the same network reach each other by name, on any node. Each stack gets one automatically.
                </p>
                <Command text="swarm network create NAME" />
              </Empty>
            );
          }}
        </Answered>
      </Card>
    </View>
  );
}
