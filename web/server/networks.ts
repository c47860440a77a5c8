/**
 * Handles the web UI's network calls. They return what `swarm network ls` and `swarm network inspect` show, without
 * labels and driver options.
 */
import * as v from 'valibot';
import { hasCode } from '../../lib/errors.js';
import { naturalOrder } from '../../lib/human.js';
import { collect } from '../../lib/listing.js';
import { driverOf, withoutLength } from '../../model/json/network.js';
import { STACK_LABEL } from '../../model/labels.js';
import { isEncrypted, usesMesh } from '../../model/network/needs.js';
import { taskName } from '../../model/task/name.js';
import { makeNetwork } from '../../proto/objects.js';
import type { Network, Service } from '../../proto/types.js';
import type { Addresses, NetworkCalls, NetworkDetail, NetworkFlag, NetworkSummary } from '../protocol/networks.js';
import type { Context } from './context.js';
import type { State } from './mirror.js';
import { live, name, nothing, type Rows } from './row.js';

export const networkRows: Rows<NetworkCalls> = {
  networks: live(
    'view',
    nothing,
    async (_, context) =>
      (await listNetworks(context))
        .map((network) => summaryOf(network, context.mirror.state))
        .sort((a, b) => naturalOrder(a.name, b.name)),
    { least: 1_000, most: 3_000 },
  ),
  'networks.addresses': live('view', nothing, (_, context) => countAddresses(context), { least: 5_000, most: 30_000 }),
  network: live('view', v.object({ name }), (asked, context) => detailOf(asked.name, context), {
    least: 1_000,
    most: 5_000,
  }),
};

export const listNetworks = async ({ cluster, call }: Context): Promise<Network[]> =>
  collect((await cluster.listNetworks({ filters: {} }, call)).networks);

const attachmentOf = ({ spec }: Service, { id }: Network) =>
  spec.task_template.networks.find(({ target }) => target === id);

const usersOf = (network: Network, { services }: State): Service[] =>
  [...services.values()].filter((one) => (network.spec.ingress ? usesMesh(one.spec) : attachmentOf(one, network)));

function summaryOf(network: Network, state: State): NetworkSummary {
  const { id, spec, state: assigned, pending_delete } = network;
  const { ingress, internal, attachable } = spec;
  const flags: Record<NetworkFlag, boolean> = { ingress, encrypted: isEncrypted(network), internal, attachable };
  return {
    id,
    name: spec.name,
    stack: spec.labels[STACK_LABEL] ?? '',
    driver: driverOf(network),
    subnets: (assigned?.ipam ?? []).map(({ subnet }) => subnet),
    flags: (Object.keys(flags) as NetworkFlag[]).filter((flag) => flags[flag]),
    services: usersOf(network, state).length,
    error: assigned?.err ?? '',
    isLeaving: pending_delete,
  };
}

/** Requests one network at a time, so that the manager can do other work in between. */
async function countAddresses(context: Context): Promise<(Addresses & { id: string })[]> {
  const counts = [];
  for (const { id } of await listNetworks(context)) {
    context.call.signal.throwIfAborted();
    try {
      const { addresses_used: used, addresses_total: total } = await context.cluster.getNetwork(
        { ref: id },
        context.call,
      );
      counts.push({ id, used, total });
    } catch (error) {
      if (!hasCode(error, 'NOT_FOUND')) throw error;
    }
  }
  return counts;
}

async function detailOf(ref: string, { cluster, call, mirror }: Context): Promise<NetworkDetail> {
  const answer = await cluster.getNetwork({ ref }, call);
  const network = makeNetwork(answer.network ?? {});
  const { state } = mirror;
  const users = usersOf(network, state).map((service) => ({
    service: service.spec.name,
    address: withoutLength(
      service.endpoint?.virtual_ips.find(({ network_id }) => network_id === network.id)?.addr ?? '',
    ),
    aliases: attachmentOf(service, network)?.aliases ?? [],
  }));
  return {
    ...summaryOf(network, state),
    used: answer.addresses_used,
    total: answer.addresses_total,
    createdAt: network.created_at,
    gateways: (network.state?.ipam ?? []).map(({ gateway }) => gateway),
    vni: network.state?.vni ?? 0,
    users: users.sort((a, b) => naturalOrder(a.service, b.service)),
    holders: answer.members.map(({ kind, id, name: own, node_id, addresses }) => {
      const task = kind === 'task' ? state.tasks.get(id) : undefined;
      return {
        kind,
        id,
        name: task ? taskName(task) : own,
        node: state.nameOfNode(node_id),
        addresses: kind === 'range' ? addresses : addresses.map(withoutLength),
      };
    }),
  };
}
