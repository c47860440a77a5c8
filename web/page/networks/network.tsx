/** The view of one network: its settings, its services, and which object holds each IP address. */
import type { Holder, NetworkDetail } from '../../protocol/networks.js';
import { param, to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { Card, Facts, View } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import { Filter, matches, Table, type Column } from '../ui/table.js';
import { Ago, Sentence } from '../ui/text.js';
import { TroublesOf } from '../ui/troubles.js';
import { AddressList, AddressUse, Flags, FLAGS } from './parts.js';

export function NetworkView({ name }: { name: string }) {
  const answer = useAnswer('network', { name });
  const { data } = answer;
  return (
    <View
      title={data?.name ?? name}
      trail={[['Networks', '/networks']]}
      status={
        data && (
          <span class="row">
            <Flags network={data} />
          </span>
        )
      }
      about={data?.flags.map((flag) => FLAGS[flag]).join(' ')}
    >
      <Answered answer={answer} lines={6}>
        {(network) => (
          <>
            <TroublesOf kind="network" name={network.name} />
            {network.error && (
              <Notice tone="bad">
                <Sentence text={network.error} />
              </Notice>
            )}
            <div class="columns">
              <Settings network={network} />
              <Users users={network.users} />
            </div>
            <Holders holders={network.holders} />
          </>
        )}
      </Answered>
    </View>
  );
}

function Settings({ network }: { network: NetworkDetail }) {
  const { driver, subnets, gateways, used, total, stack, vni, createdAt, id } = network;
  return (
    <Card title="Settings">
      <Facts
        facts={[
          ['Driver', driver],
          ['Subnet', subnets.length > 0 && <AddressList addresses={subnets} />],
          ['Gateway', gateways.length > 0 && <AddressList addresses={gateways} />],
          ['In use', total > 0 && <AddressUse used={used} total={total} />],
          ['Free', total > 0 && `${(total - used).toLocaleString('en')} of the IPv4 addresses`],
          [
            'Stack',
            stack && (
              <a class="link" href={to.stack(stack)}>
                {stack}
              </a>
            ),
          ],
          ['VXLAN id', vni > 0 && vni],
          ['Created', <Ago time={createdAt} />],
          ['Id', <code>{id}</code>],
        ]}
      />
    </Card>
  );
}

const USER_COLUMNS: Column<NetworkDetail['users'][number]>[] = [
  {
    header: 'Service',
    cell: ({ service }) => (
      <a class="name" href={to.service(service)}>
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

const Users = ({ users }: Pick<NetworkDetail, 'users'>) => (
  <Card title="Services" isFlush>
    {users.length === 0 ? (
      <Empty title="No service uses this network" />
    ) : (
      <Table label="Services" columns={USER_COLUMNS} rows={users} keyOf={({ service }) => service} most={10} />
    )}
  </Card>
);

const KINDS: Record<Holder['kind'], string> = {
  task: 'Task',
  service: 'Service',
  container: 'Container',
  node: 'Node',
  gateway: 'Gateway',
  range: 'For standalone containers',
};

function HolderName({ kind, id, name }: Holder) {
  if (kind === 'task') return <a href={to.map({ task: id })}>{name}</a>;
  if (kind === 'service') return <a href={to.service(name)}>{name}</a>;
  return kind === 'container' ? <bdi>{name}</bdi> : <span class="soft narrow-only">{KINDS[kind]}</span>;
}

const HOLDER_COLUMNS: Column<Holder>[] = [
  { header: 'Address', cell: ({ addresses }) => <AddressList addresses={addresses} /> },
  { header: 'Kind', class: 'soft wide-only', cell: ({ kind }) => KINDS[kind] },
  { header: 'Name', cell: (holder) => <HolderName {...holder} /> },
  { header: 'Node', cell: ({ node }) => node && <a href={to.node(node)}>{node}</a> },
];

function Holders({ holders }: Pick<NetworkDetail, 'holders'>) {
  const rows = holders.filter(({ name, node, addresses }) => matches(param('q'), name, node, ...addresses));
  return (
    <Card title="Addresses" isFlush aside={<Filter label="Filter addresses" />}>
      {rows.length === 0 ? (
        <Empty title={holders.length === 0 ? 'No address is in use' : 'No address matches the filter'} />
      ) : (
        <Table
          label="Addresses"
          columns={HOLDER_COLUMNS}
          rows={rows}
          keyOf={({ id, addresses }) => `${id} ${addresses.join()}`}
        />
      )}
    </Card>
  );
}
