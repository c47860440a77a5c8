/** The view of one network: its settings, its services, and which object holds each IP address. */
import type { NetworkAddressHolder, NetworkDetail } from '../../protocol/networks.js';
import { getQueryParam, urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { Card, DescriptionList, View } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import { FilterInput, matchesFilter, DataTable, type DataTableColumn } from '../ui/table.js';
import { RelativeTime, Sentence } from '../ui/text.js';
import { ObjectProblemCards } from '../ui/problem-cards.js';
import { AddressList, AddressUsage, NetworkBadges, FLAG_DESCRIPTIONS } from './parts.js';

export function NetworkView({ name }: { name: string }) {
  const response = useServerCall('network', { name });
  const { data } = response;
  return (
    <View
      title={data?.name ?? name}
      breadcrumbs={[['Networks', '/networks']]}
      status={
        data && (
          <span class="row">
            <NetworkBadges network={data} />
          </span>
        )
      }
      subtitle={data?.flags.map((flag) => FLAG_DESCRIPTIONS[flag]).join(' ')}
    >
      <WithResponse response={response} lines={6}>
        {(network) => (
          <>
            <ObjectProblemCards kind="network" name={network.name} />
            {network.error && (
              <Notice tone="bad">
                <Sentence text={network.error} />
              </Notice>
            )}
            <div class="columns">
              <Settings network={network} />
              <AttachedServices users={network.users} />
            </div>
            <AddressTable holders={network.holders} />
          </>
        )}
      </WithResponse>
    </View>
  );
}

function Settings({ network }: { network: NetworkDetail }) {
  const { driver, subnets, gateways, used, total, stack, vni, createdAt, id } = network;
  return (
    <Card title="Settings">
      <DescriptionList
        items={[
          ['Driver', driver],
          ['Subnet', subnets.length > 0 && <AddressList addresses={subnets} />],
          ['Gateway', gateways.length > 0 && <AddressList addresses={gateways} />],
          ['In use', total > 0 && <AddressUsage used={used} total={total} />],
          ['Free', total > 0 && `${(total - used).toLocaleString('en')} of the IPv4 addresses`],
          [
            'Stack',
            stack && (
              <a class="link" href={urls.stack(stack)}>
                {stack}
              </a>
            ),
          ],
          ['VXLAN id', vni > 0 && vni],
          ['Created', <RelativeTime time={createdAt} />],
          ['Id', <code>{id}</code>],
        ]}
      />
    </Card>
  );
}

/** A network's `users` are the services that are attached to it. */
const SERVICE_COLUMNS: DataTableColumn<NetworkDetail['users'][number]>[] = [
  {
    header: 'Service',
    cell: ({ service }) => (
      <a class="name" href={urls.service(service)}>
        {service}
      </a>
    ),
  },
  { header: 'Aliases', class: 'soft', cell: ({ aliases }) => aliases.join(', ') },
  {
    header: 'Virtual address',
    cell: ({ address }) => (address ? <AddressList addresses={[address]} /> : <span class="soft">none</span>),
  },
];

const AttachedServices = ({ users }: Pick<NetworkDetail, 'users'>) => (
  <Card title="Services" isFlush>
    {users.length === 0 ? (
      <EmptyState title="No service uses this network" />
    ) : (
      <DataTable
        label="Services"
        columns={SERVICE_COLUMNS}
        rows={users}
        getKey={({ service }) => service}
        pageSize={10}
      />
    )}
  </Card>
);

/**
 * A holder is anything that has an IP address in the network. `range` is a range of addresses that is set aside for
 * standalone containers.
 */
const ADDRESS_OWNER_LABELS: Record<NetworkAddressHolder['kind'], string> = {
  task: 'Task',
  service: 'Service',
  container: 'Container',
  node: 'Node',
  gateway: 'Gateway',
  range: 'For standalone containers',
};

function AddressOwnerName({ kind, id, name }: NetworkAddressHolder) {
  if (kind === 'task') return <a href={urls.map({ task: id })}>{name}</a>;
  if (kind === 'service') return <a href={urls.service(name)}>{name}</a>;
  return kind === 'container' ? <bdi>{name}</bdi> : <span class="soft narrow-only">{ADDRESS_OWNER_LABELS[kind]}</span>;
}

const ADDRESS_COLUMNS: DataTableColumn<NetworkAddressHolder>[] = [
  { header: 'Address', cell: ({ addresses }) => <AddressList addresses={addresses} /> },
  { header: 'Kind', class: 'soft wide-only', cell: ({ kind }) => ADDRESS_OWNER_LABELS[kind] },
  { header: 'Name', cell: (holder) => <AddressOwnerName {...holder} /> },
  { header: 'Node', cell: ({ node }) => node && <a href={urls.node(node)}>{node}</a> },
];

function AddressTable({ holders }: Pick<NetworkDetail, 'holders'>) {
  const rows = holders.filter(({ name, node, addresses }) =>
    matchesFilter(getQueryParam('q'), name, node, ...addresses),
  );
  return (
    <Card title="Addresses" isFlush aside={<FilterInput label="Filter addresses" />}>
      {rows.length === 0 ? (
        <EmptyState title={holders.length === 0 ? 'No address is in use' : 'No address matches the filter'} />
      ) : (
        <DataTable
          label="Addresses"
          columns={ADDRESS_COLUMNS}
          rows={rows}
          getKey={({ id, addresses }) => `${id} ${addresses.join()}`}
        />
      )}
    </Card>
  );
}
