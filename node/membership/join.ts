/**
 * `swarm join`: makes this host a node of an existing cluster. node.json, which records that this host is a member, is
 * written last: it is the commit point.
 */
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import type { JoinRequest } from '../../proto/gen/swarm/v1/JoinRequest.js';
import type { JoinResponseInput } from '../../proto/gen/swarm/v1/JoinResponse.js';
import { parseJoinToken } from '../../proto/join-token.js';
import { formatAddr, type HostPort } from '../../proto/rpc/address.js';
import { unary } from '../../proto/rpc/client.js';
import { computeTlsInfo } from '../../proto/rpc/roots.js';
import { checkDataPathAddr } from '../address/data-path.js';
import {
  resolveAdvertiseAddressForJoin,
  resolveListenAddress,
  parseHostPort,
  type InterfaceAddress,
} from '../address/interfaces.js';
import { saveIdentity } from '../identity/files.js';
import { requestInitialIdentity, withNodeCa } from '../identity/join.js';
import { SwarmMember } from '../member.js';
import type { MemberDependencies } from '../member/dependencies.js';
import { prepareStateDirectory } from '../state/directory.js';
import { listFormerSwarmWarnings } from './former-swarm.js';
import type { HostMembership } from './membership.js';
import { testTunnels } from './tunnel-test.js';
import { createNodeState } from './new-state.js';

/** How long a join waits until this node is ready for the next command. Docker's join waits as long. */
const JOIN_WAIT_MS = 20_000;
/** The manager has just issued the certificate, so it normally accepts the agent at once. */
const VERSION_WAIT_MS = 5_000;

/**
 * Throws ALREADY_IN_SWARM, errors of the request, the manager's rejection of the token, JOIN_PENDING or MANAGER_PENDING
 * if the join continues in the background, DAEMON_TOO_OLD and TUNNEL_MISSING.
 */
export async function joinSwarm(membership: HostMembership, request: JoinRequest): Promise<JoinResponseInput> {
  membership.assertNotBlocked();
  const existingMember = membership.member;
  const member = existingMember ?? (await joinCluster(membership.dependencies, request));
  if (existingMember) await addManagerToMember(existingMember, request);
  else {
    membership.setMember(member);
    await waitUntilJoined(member);
  }
  const { nodeId, role } = member.identity.current;
  await member.waitUntilConnected(JOIN_WAIT_MS); // a manager may vote before its agent has described the host
  const warnings = [
    ...(await testTunnels(member.identity, parseRemoteAddress(request))),
    ...(await listFormerSwarmWarnings(membership.dependencies, nodeId)),
  ];
  return { node_id: nodeId, role, known_already: existingMember !== undefined, warnings };
}

/**
 * Makes this host a node of the cluster that `request.remote_addr` belongs to, with the role that the join token
 * grants. The node always starts as a worker. If the token got it a manager's certificate, it then becomes a manager
 * like any promoted node (role-reconciler.ts).
 */
async function joinCluster(dependencies: MemberDependencies, request: JoinRequest): Promise<SwarmMember> {
  const { stateDir, clock } = dependencies;
  const interfaces = dependencies.interfaces();
  const remoteAddr = parseRemoteAddress(request);
  const listen = resolveListenAddress(request.listen_addr, interfaces);
  checkDataPathAddr(request.data_path_addr, interfaces);
  const advertiseAddr = await resolveJoinAddress(remoteAddr, request.advertise_addr, listen, interfaces);
  const state = createNodeState('worker', { ...request, data_path_port: 0 }, listen, advertiseAddr, [remoteAddr]);
  await prepareStateDirectory(stateDir);
  const identity = await requestInitialIdentity({
    remoteAddr,
    token: request.token,
    availability: request.availability,
    clock,
  });
  await saveIdentity(stateDir, identity);
  const member = await SwarmMember.start(dependencies, state, identity);
  const versionError = await member.findVersionError(VERSION_WAIT_MS);
  if (versionError) {
    await member.leave();
    throw versionError;
  }
  await member.commitMembership();
  return member;
}

/**
 * Handles `swarm join` on a node that is already a member. If the token is for the same cluster, the node learns the
 * address of another manager. This reconnects a node whose managers have all changed their addresses. Throws
 * TOKEN_FORMAT, ALREADY_IN_SWARM if the token is for another cluster, and UNREACHABLE if no manager of this cluster
 * responds at the address with a valid certificate.
 */
async function addManagerToMember(member: SwarmMember, request: JoinRequest): Promise<void> {
  const remoteAddr = parseRemoteAddress(request);
  const { identity } = member;
  if (!computeTlsInfo(identity.current).roots.includes(parseJoinToken(request.token).digest)) {
    throw swarmError('ALREADY_IN_SWARM', {});
  }
  await withNodeCa({ addr: remoteAddr, identity }, (client) => unary(client, 'GetRootCaCertificate', {}));
  await member.addManagerAddress(remoteAddr);
}

/** Waits until a node that has just joined has the role of its token. Throws JOIN_PENDING, MANAGER_PENDING. */
async function waitUntilJoined(member: SwarmMember): Promise<void> {
  if (member.identity.current.role === 'manager') {
    if (await member.waitUntilVoter(JOIN_WAIT_MS)) return;
    throw swarmError('MANAGER_PENDING', { why: getErrorMessage(member.error ?? 'it is still copying the state') });
  }
  if (!(await member.waitUntilConnected(JOIN_WAIT_MS))) throw swarmError('JOIN_PENDING', {});
}

function parseRemoteAddress({ remote_addr }: JoinRequest): string {
  if (remote_addr === '')
    throw swarmError('MISSING_FIELD', { field: 'remote address', expected: 'HOST:PORT of a manager' });
  return formatAddr(parseHostPort(remote_addr, 'remote address'));
}

/**
 * Returns the address to advertise, or "" for a node with several addresses and no route to its managers. Such a node
 * can still be a worker, and needs an address only when it is promoted.
 */
async function resolveJoinAddress(
  remoteAddr: string,
  flag: string,
  listen: HostPort,
  interfaces: readonly InterfaceAddress[],
): Promise<string> {
  try {
    return formatAddr(await resolveAdvertiseAddressForJoin([remoteAddr], flag, listen, interfaces));
  } catch (error) {
    if (hasCode(error, 'ADDRESS_UNCLEAR')) return '';
    throw error;
  }
}
