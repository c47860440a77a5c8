/**
 * Handles the web UI's network calls. They return what `swarm network ls` and `swarm network inspect` show, without
 * labels and driver options. `mirror` is the server's cache of the cluster state. A live query needs the role `view`,
 * and sends its result again when it changes; `minMs` and `maxMs` bound how often it is recomputed.
 */
import * as v from 'valibot';
import { ignoreCodes } from '../../lib/errors.js';
import { compareNaturally } from '../../lib/human.js';
import { collectItems } from '../../lib/listing.js';
import { getNetworkDriver, withoutPrefixLength } from '../../model/json/network.js';
import { STACK_LABEL } from '../../model/labels.js';
import { isNetworkEncrypted, usesMesh } from '../../model/network/needs.js';
import { formatTaskName } from '../../model/task/name.js';
import { makeNetwork } from '../../proto/objects.js';
import type { Network, Service } from '../../proto/types.js';
import type { AddressCounts, NetworkCalls, NetworkDetail, NetworkFlag, NetworkSummary } from '../protocol/networks.js';
import type { WebUiCallContext } from './context.js';
import type { MirrorState } from './mirror.js';
import { defineLiveQuery, nameSchema, emptySchema, type CallHandlerMap } from './call-handler.js';

export const networkHandlers: CallHandlerMap<NetworkCalls> = {
  networks: defineLiveQuery(
    'view',
    emptySchema,
    async (_, context) =>
      (await listNetworks(context))
        .map((network) => toNetworkSummary(network, context.mirror.state))
        .sort((a, b) => compareNaturally(a.name, b.name)),
    { minMs: 1_000, maxMs: 3_000 },
  ),
  'networks.addresses': defineLiveQuery('view', emptySchema, (_, context) => countAddresses(context), {
    minMs: 5_000,
    maxMs: 30_000,
  }),
  network: defineLiveQuery(
    'view',
    v.object({ name: nameSchema }),
    (request, context) => fetchNetworkDetail(request.name, context),
    {
      minMs: 1_000,
      maxMs: 5_000,
    },
  ),
};

export const listNetworks = async ({ cluster, call }: WebUiCallContext): Promise<Network[]> =>
  collectItems((await cluster.listNetworks({ filters: {} }, call)).networks);

const findAttachment = ({ spec }: Service, { id }: Network) =>
  spec.task_template.networks.find(({ target }) => target === id);

/**
 * A service is in the ingress network without naming it, if the routing mesh or the reverse proxies must reach its
 * tasks.
 */
const listAttachedServices = (network: Network, { services }: MirrorState): Service[] =>
  [...services.values()].filter((service) =>
    network.spec.ingress ? usesMesh(service.spec) : findAttachment(service, network),
  );

function toNetworkSummary(network: Network, state: MirrorState): NetworkSummary {
  const { id, spec, state: allocation, pending_delete } = network;
  const { ingress, internal, attachable } = spec;
  const flags: Record<NetworkFlag, boolean> = { ingress, encrypted: isNetworkEncrypted(network), internal, attachable };
  return {
    id,
    name: spec.name,
    stack: spec.labels[STACK_LABEL] ?? '',
    driver: getNetworkDriver(network),
    subnets: (allocation?.ipam ?? []).map(({ subnet }) => subnet),
    flags: (Object.keys(flags) as NetworkFlag[]).filter((flag) => flags[flag]),
    services: listAttachedServices(network, state).length,
    error: allocation?.err ?? '',
    isLeaving: pending_delete,
  };
}

/** Requests one network at a time, so that the manager can do other work in between. */
async function countAddresses(context: WebUiCallContext): Promise<(AddressCounts & { id: string })[]> {
  const counts = [];
  for (const { id } of await listNetworks(context)) {
    context.call.signal.throwIfAborted();
    const network = await context.cluster.getNetwork({ ref: id }, context.call).catch(ignoreCodes('NOT_FOUND'));
    if (network) counts.push({ id, used: network.addresses_used, total: network.addresses_total });
  }
  return counts;
}

/**
 * In the result, `users` are the attached services, and `holders` are everything that occupies addresses in the
 * network, such as tasks. A holder of the kind `range` has a whole block of addresses.
 */
async function fetchNetworkDetail(ref: string, { cluster, call, mirror }: WebUiCallContext): Promise<NetworkDetail> {
  const response = await cluster.getNetwork({ ref }, call);
  const network = makeNetwork(response.network ?? {});
  const { state } = mirror;
  const attachedServices = listAttachedServices(network, state).map((service) => ({
    service: service.spec.name,
    address: withoutPrefixLength(
      service.endpoint?.virtual_ips.find(({ network_id }) => network_id === network.id)?.addr ?? '',
    ),
    aliases: findAttachment(service, network)?.aliases ?? [],
  }));
  return {
    ...toNetworkSummary(network, state),
    used: response.addresses_used,
    total: response.addresses_total,
    createdAt: network.created_at,
    gateways: (network.state?.ipam ?? []).map(({ gateway }) => gateway),
    vni: network.state?.vni ?? 0,
    users: attachedServices.sort((a, b) => compareNaturally(a.service, b.service)),
    holders: response.members.map(({ kind, id, name: memberName, node_id, addresses }) => {
      const task = kind === 'task' ? state.tasks.get(id) : undefined;
      return {
        kind,
        id,
        name: task ? formatTaskName(task) : memberName,
        node: state.getNodeName(node_id),
        addresses: kind === 'range' ? addresses : addresses.map(withoutPrefixLength),
      };
    }),
  };
}
