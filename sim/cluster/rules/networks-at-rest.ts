/** What a node must have in force, derived from the store without the managers' projection. */
import type { StoreView } from '../../../manager/store/types.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { isAtLeast, isTerminal } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import { rule } from '../../context.js';
import type { Host } from '../host/host.js';
import { plain } from './addresses.js';

export function checkNetworks(host: Host, view: StoreView): void {
  const same = (what: string, has: Iterable<string>, wanted: Iterable<string>): void => {
    const [a, b] = [has, wanted].map((lines) => [...lines].sort().join('; '));
    rule(a === b, 'networks as stored', () => `${host.id} has the ${what} [${String(a)}], not [${String(b)}]`);
  };
  const live = [...view.tasks.values()].filter(
    ({ status: { state } }) => isAtLeast(state, 'assigned') && !isTerminal(state),
  );
  const services = [...view.services.values()];
  const ingress = [...view.networks.values()].find(({ spec }) => spec.ingress)?.id ?? '';
  const ports = services.flatMap(({ id, endpoint }) =>
    (endpoint?.ports ?? []).flatMap((port) => (port.publish_mode === 'ingress' ? { id, ...port } : [])),
  );
  const own = live.filter(({ node_id }) => node_id === host.id).flatMap(({ networks }) => networks);
  const ranges = view.nodes.get(host.id)?.attachments.filter(({ network_id }) => network_id !== ingress) ?? [];
  const joined = new Set([...own, ...ranges].map(({ network_id }) => network_id));
  if (ports.length > 0 || services.some((service) => getServedRoutes(service).length > 0)) joined.add(ingress);

  const endpoints = live.flatMap((task) =>
    task.networks.flatMap(({ network_id, addresses: [address = ''] }) =>
      joined.has(network_id) ? { task, network_id, address: plain(address) } : [],
    ),
  );
  const backendsOf = (serviceId: string, networkId: string): string[] =>
    endpoints.flatMap(({ task, network_id, address }) =>
      task.service_id === serviceId && network_id === networkId && serves(task) ? address : [],
    );
  const inKernel = (set: string): string[] =>
    host.kernel.table.elements(set).map(([key, address]) => `${key.replace(/ \. \d+$/, '')} to ${address}`);
  same(
    'backends of virtual addresses',
    inKernel('backends'),
    services.flatMap(({ id, endpoint }) =>
      (endpoint?.virtual_ips ?? []).flatMap(({ network_id, addr }) =>
        network_id === ingress ? [] : backendsOf(id, network_id).map((address) => `${plain(addr)} to ${address}`),
      ),
    ),
  );
  same(
    'backends of ports',
    inKernel('port_backends'),
    ports.flatMap(({ id, protocol, published_port }) =>
      backendsOf(id, ingress).map((address) => `${protocol} . ${published_port} to ${address}`),
    ),
  );

  const { records } = host.daemon ?? {};
  // In the ingress network, a node needs the endpoints of others only once their tasks run.
  const isNeeded = (task: Task | undefined, networkId: string): boolean =>
    networkId !== ingress || !task || task.node_id === host.id || isAtLeast(task.status.state, 'running');
  same(
    'endpoints',
    [...(records?.endpoints.values() ?? [])].flatMap(({ task_id, network_id, node_id, addresses, serving }) =>
      isNeeded(view.tasks.get(task_id), network_id) ? `${task_id} ${addresses.join()} on ${node_id} ${serving}` : [],
    ),
    endpoints.flatMap(({ task, network_id, address }) =>
      isNeeded(task, network_id) ? `${task.id} ${address} on ${task.node_id} ${serves(task)}` : [],
    ),
  );
  same(
    'published ports',
    records?.ports.keys() ?? [],
    ports.map(({ protocol, published_port }) => `${protocol}/${published_port}`),
  );
  const neighbours = new Set([...host.kernel.neighbours.keys()].map((key) => key.split(' ')[1]));
  const remote = endpoints.filter(({ task, network_id }) => task.node_id !== host.id && isNeeded(task, network_id));
  const addresses = remote.map(({ address }) => address);
  same(
    'ways to containers of others',
    addresses.filter((address) => neighbours.has(address)),
    addresses,
  );
  const peers = [...(records?.peers.keys() ?? [])];
  same(
    'peers',
    peers,
    peers.filter((id) => view.nodes.get(id)),
  );
}

const serves = ({ status, desired_state }: Task): boolean => status.state === 'running' && desired_state === 'running';
