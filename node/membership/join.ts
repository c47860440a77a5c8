/**
 * `swarm join`: makes this host a node of an existing cluster. node.json is written last, and commits the membership.
 */
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import type { JoinRequest } from '../../proto/gen/swarm/v1/JoinRequest.js';
import type { JoinResponseInput } from '../../proto/gen/swarm/v1/JoinResponse.js';
import { parseJoinToken } from '../../proto/join-token.js';
import { formatAddr, type HostPort } from '../../proto/rpc/address.js';
import { unary } from '../../proto/rpc/client.js';
import { tlsInfoOf } from '../../proto/rpc/roots.js';
import { checkDataPathAddr } from '../address/data-path.js';
import { advertiseTowards, listenAddress, parseHostPort, type InterfaceAddress } from '../address/interfaces.js';
import { saveIdentity } from '../identity/files.js';
import { join, withNodeCa } from '../identity/join.js';
import { Member } from '../member.js';
import type { MemberDependencies } from '../member/dependencies.js';
import { claimFolder } from '../state/directory.js';
import type { Membership } from './membership.js';
import { nodeState } from './new-state.js';

/** How long a join waits until this node is ready for the next command. Docker's join waits as long. */
const JOIN_WAIT_MS = 20_000;

/**
 * Throws ALREADY_IN_SWARM, errors of the request, the manager's rejection of the token, and JOIN_PENDING or
 * MANAGER_PENDING if the join continues in the background.
 */
export async function joinSwarm(membership: Membership, request: JoinRequest): Promise<JoinResponseInput> {
  membership.assertNotBlocked();
  const known = membership.member;
  const member = known ?? (await joinCluster(membership.dependencies, request));
  if (known) await learnManager(known, request);
  else {
    membership.adopt(member);
    await untilJoined(member);
  }
  const { nodeId, role } = member.identity.current;
  return { node_id: nodeId, role, known_already: known !== undefined };
}

/**
 * Makes this host a node of the cluster that `request.remote_addr` belongs to, with the role of the token. It starts as
 * a worker. With a manager's certificate it then becomes a manager like any promoted node (role-reconciler.ts).
 */
async function joinCluster(dependencies: MemberDependencies, request: JoinRequest): Promise<Member> {
  const { stateDir, clock } = dependencies;
  const interfaces = dependencies.interfaces();
  const remoteAddr = remoteAddress(request);
  const listen = listenAddress(request.listen_addr, interfaces);
  checkDataPathAddr(request.data_path_addr, interfaces);
  const advertiseAddr = await joinAddress(remoteAddr, request.advertise_addr, listen, interfaces);
  const state = nodeState('worker', { ...request, data_path_port: 0 }, listen, advertiseAddr, [remoteAddr]);
  await claimFolder(stateDir);
  const identity = await join({ remoteAddr, token: request.token, availability: request.availability, clock });
  await saveIdentity(stateDir, identity);
  const member = await Member.start(dependencies, state, identity);
  await member.record();
  return member;
}

/**
 * Handles `swarm join` on a node that is already a member. If the token is for the same cluster, the node learns the
 * address of another manager. This reconnects a node whose managers have all changed their addresses. Throws
 * TOKEN_FORMAT, ALREADY_IN_SWARM if the token is for another cluster, and UNREACHABLE if no manager of this cluster
 * responds at the address with a valid certificate.
 */
async function learnManager(member: Member, request: JoinRequest): Promise<void> {
  const remoteAddr = remoteAddress(request);
  const { identity } = member;
  if (!tlsInfoOf(identity.current).roots.includes(parseJoinToken(request.token).digest)) {
    throw swarmError('ALREADY_IN_SWARM', {});
  }
  await withNodeCa({ addr: remoteAddr, identity }, (client) => unary(client, 'GetRootCaCertificate', {}));
  await member.learnManager(remoteAddr);
}

/** Waits until a node that has just joined has the role of its token. Throws JOIN_PENDING, MANAGER_PENDING. */
async function untilJoined(member: Member): Promise<void> {
  if (member.identity.current.role === 'manager') {
    if (await member.isVoter(JOIN_WAIT_MS)) return;
    throw swarmError('MANAGER_PENDING', { why: messageOf(member.error ?? 'it is still copying the state') });
  }
  if (!(await member.isConnected(JOIN_WAIT_MS))) throw swarmError('JOIN_PENDING', {});
}

function remoteAddress({ remote_addr }: JoinRequest): string {
  if (remote_addr === '')
    throw swarmError('MISSING_FIELD', { field: 'remote address', expected: 'HOST:PORT of a manager' });
  return formatAddr(parseHostPort(remote_addr, 'remote address'));
}

/**
 * Returns the address to advertise, or "" for a node with several addresses and no route to its managers. Such a node
 * can still be a worker, and needs an address only when it is promoted.
 */
async function joinAddress(
  remoteAddr: string,
  flag: string,
  listen: HostPort,
  interfaces: readonly InterfaceAddress[],
): Promise<string> {
  try {
    return formatAddr(await advertiseTowards([remoteAddr], flag, listen, interfaces));
  } catch (error) {
    if (hasCode(error, 'ADDRESS_UNCLEAR')) return '';
    throw error;
  }
}
