/**
 * `swarm init`: creates a cluster. `HostMembership` says whether this host is in a swarm, and a `SwarmMember` runs its
 * agent and its manager. The file node.json, which records that this host is a member, is written last: it is the
 * commit point.
 */
import { X509Certificate } from 'node:crypto';
import { isIPv6 } from 'node:net';
import { HostSubnetWatcher } from '../../agent/network/host-subnets.js';
import { formatRfc3339 } from '../../lib/clock.js';
import { generateId } from '../../lib/id.js';
import { parseBlock, type IpBlock } from '../../lib/ip.js';
import { planNewCluster } from '../../manager/routes/allocator/ingress.js';
import { createCluster } from '../../manager/access/ca/cluster.js';
import { issueForSelf } from '../../manager/access/ca/sign.js';
import { validateClusterSpec } from '../../manager/control/settings.js';
import { validateAddressing } from '../../manager/rules/validate/addressing.js';
import { listHostAddresses } from '../../manager/rules/networks/node-addresses.js';
import type { StoreChange } from '../../manager/store/types.js';
import type { InitRequest } from '../../proto/gen/swarm/v1/InitRequest.js';
import type { InitResponseInput } from '../../proto/gen/swarm/v1/InitResponse.js';
import { makeNode } from '../../proto/objects.js';
import { formatAddr } from '../../proto/rpc/address.js';
import { readNodeCertificate } from '../../proto/rpc/certificate.js';
import type { Cluster } from '../../proto/types.js';
import { formatUnlockKey } from '../../proto/unlock-key.js';
import { checkDataPathAddr } from '../address/data-path.js';
import { resolveAdvertiseAddress, resolveListenAddress } from '../address/interfaces.js';
import { saveIdentity } from '../identity/files.js';
import { KeyFile } from '../keys/key-file.js';
import { SwarmMember } from '../member.js';
import type { MemberDependencies } from '../member/dependencies.js';
import { prepareStateDirectory } from '../state/directory.js';
import { listFormerSwarmWarnings } from './former-swarm.js';
import type { HostMembership } from './membership.js';
import { createNodeState } from './new-state.js';

/** How long init waits until this node is ready for the next command. */
export const INIT_WAIT_MS = 5_000;

/** Throws ALREADY_IN_SWARM, and errors of the request. */
export async function initSwarm(membership: HostMembership, request: InitRequest): Promise<InitResponseInput> {
  membership.assertInactive();
  const { member, cluster } = await bootstrapCluster(membership.dependencies, request);
  membership.setMember(member);
  await member.waitUntilConnected(INIT_WAIT_MS); // a timeout is no error: the cluster exists even without an engine
  const { worker_join_token, manager_join_token } = cluster.root_ca;
  return {
    node_id: member.identity.current.nodeId,
    worker_join_token,
    manager_join_token,
    advertise_addr: member.state.advertiseAddr,
    unlock_key: cluster.unlock_key.length > 0 ? formatUnlockKey(cluster.unlock_key) : '',
    warnings: await listFormerSwarmWarnings(membership.dependencies, member.identity.current.nodeId),
  };
}

/** Creates a cluster with this host as its first manager. */
async function bootstrapCluster(
  dependencies: MemberDependencies,
  request: InitRequest,
): Promise<{ member: SwarmMember; cluster: Cluster }> {
  const { stateDir, clock, random } = dependencies;
  const interfaces = dependencies.interfaces();
  const listen = resolveListenAddress(request.listen_addr, interfaces);
  checkDataPathAddr(request.data_path_addr, interfaces);
  const advertised = resolveAdvertiseAddress(request.advertise_addr, listen, interfaces);
  const advertiseAddr = formatAddr(advertised);
  const state = createNodeState('manager', request, listen, advertiseAddr, [advertiseAddr]);
  if (request.spec) validateClusterSpec(request.spec);
  const addressing = {
    default_addr_pool: request.default_addr_pool,
    subnet_size: request.default_addr_pool_mask_length,
    data_path_port: request.data_path_port,
  };
  validateAddressing(addressing);
  await prepareStateDirectory(stateDir);
  const cluster = await createCluster({ spec: request.spec ?? {}, now: clock.now(), random, addressing });
  const identity = await issueForSelf({ cluster, nodeId: generateId(random), now: clock.now(), random });
  const unlockKey = cluster.unlock_key.length > 0 ? cluster.unlock_key : undefined;
  const keys = await KeyFile.open(stateDir, unlockKey);
  await saveIdentity(stateDir, identity, keys.cipher);
  const certificate = Buffer.from(identity.certificatePem);
  const { notAfter } = readNodeCertificate(new X509Certificate(certificate));
  const node = makeNode({
    id: identity.nodeId,
    spec: { role: 'manager', availability: request.availability },
    manager_status: { leader: true, reachability: 'reachable', addr: state.advertiseAddr },
    certificate: { role: 'manager', certificate, not_after: formatRfc3339(notAfter) },
  });
  /** The addresses and local subnets of this first host, which the cluster's networks must not overlap. */
  const firstHost = { hosts: listHostAddresses(node), routed: await listHostSubnets(dependencies) };
  const initialObjects: StoreChange[] = [
    ...planNewCluster(cluster, random, { ipv6: request.ipv6 || isIPv6(advertised.host), founder: firstHost }),
    { action: 'create', kind: 'node', object: node },
  ];
  const member = await SwarmMember.start(dependencies, state, identity, { seed: initialObjects, keys });
  await member.commitMembership();
  return { member, cluster };
}

async function listHostSubnets(dependencies: MemberDependencies): Promise<IpBlock[]> {
  const subnets = new HostSubnetWatcher({ ...dependencies, onChange: () => undefined });
  await subnets.refresh();
  return subnets.subnets.flatMap(({ subnet }) => parseBlock(subnet) ?? []);
}
