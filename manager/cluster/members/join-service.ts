/**
 * The leader's handler for a manager's request to join the raft group. It adds the node as a learner (a member without
 * a vote), and writes the node's `manager_status`. It stores an address only after it has reached the node there. It
 * never makes a member a voter: members-loop.ts does that, when the new member has caught up.
 *
 * A member that has lost its log may return only as a new member, after its removal was committed. Otherwise it could
 * vote twice in one term, and lack entries that it had acknowledged (raft paper, 5.2 and 5.4). Late messages from its
 * previous incarnation must not count as new ones either: docs/internals/raft.md, "Members that come back empty".
 */
import { assert } from '../../../lib/assert.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { JoinGroupRequest } from '../../../proto/gen/swarm/v1/JoinGroupRequest.js';
import type { JoinGroupResponseInput } from '../../../proto/gen/swarm/v1/JoinGroupResponse.js';
import type { MembershipHandlers } from '../../../proto/gen/swarm/v1/Membership.js';
import { makeNode } from '../../../proto/objects.js';
import { unary, type RpcCallContext } from '../../../proto/rpc/handlers.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import type { ManagerStatus, Node } from '../../../proto/types.js';
import { getAllMembers } from '../../../raft/membership.js';
import { createNotLeaderError } from '../../loops/not-leader.js';
import { checkMayBecomeManager } from '../../rules/objects/levels.js';
import { getEffectiveRole } from '../../rules/objects/role.js';
import type { Store } from '../../store/types.js';
import { isSameAddr, findManagerAddr } from './addresses.js';
import type { GroupLeader } from './group.js';
import { isSilent, withManagerStatus } from './plan.js';
import { isRemovedVoterNeeded } from './quorum.js';

interface Dependencies {
  /** Writes only while this manager leads. */
  store: Store;
  group: GroupLeader;
  dialer: ManagerDialer;
  log: Log;
  /** Closes raft's incoming connections from this member. */
  closeConnections: (id: string) => void;
}

export function createMembershipHandlers(dependencies: Dependencies): MembershipHandlers {
  return {
    Join: unary((request, call) => {
      const { caller } = call;
      assert(caller.kind === 'node', 'only managers join'); // checked by proto/rpc/policy.ts
      return join(dependencies, caller.nodeId, request, call);
    }),
  };
}

/**
 * Adds a caller without a raft log as a learner. For a caller with a log, updates its address if it is a member, and
 * else tells it that it was removed. `featureLevel` is a number that says which features the caller's version supports.
 * Throws NODE_REMOVED, ROLE_REFUSED, MANAGER_EXPELLED for a log that is no longer valid, MANAGER_UNREACHABLE,
 * MANAGER_TOO_OLD, LIMIT_REACHED, RAFT_MEMBERS_BUSY, and raft's errors when the leadership changes meanwhile.
 */
async function join(
  dependencies: Dependencies,
  id: string,
  { addr, empty: hasNoLog }: JoinGroupRequest,
  { signal, featureLevel }: RpcCallContext,
): Promise<JoinGroupResponseInput> {
  const { group, store } = dependencies;
  const { role, leader } = group.status();
  if (role !== 'leader') throw createNotLeaderError(findManagerAddr(store.view, leader));
  await group.readBarrier(); // now the store is up to date, and no other manager leads
  const isRemoved = (nodeId: string): boolean => !store.view.nodes.get(nodeId);
  // The caller's node was removed from the cluster store, but raft may still need its vote. NODE_REMOVED would make the
  // caller delete its log, and that vote would be lost. So the caller is told to wait.
  if (isRemoved(id) && isRemovedVoterNeeded(id, group.status().membership, isRemoved))
    throw swarmError('RAFT_MEMBERS_BUSY', { why: `manager ${id} is still being removed` });
  const node = requireManagerNode(store, id);
  const isMember = getAllMembers(group.status().membership).has(id);
  if (hasNoLog) checkMayBecomeManager(store.view, featureLevel, node);
  if (hasNoLog) await addLearner(dependencies, node, addr, signal);
  else if (isMember) await updateAddress(dependencies, node, addr);
  else await rejectFormerMember(dependencies, id);
  return buildJoinResponse(dependencies);
}

function requireManagerNode(store: Store, id: string): Node {
  const node = store.view.nodes.get(id);
  if (!node) throw swarmError('NODE_REMOVED', { id });
  if (getEffectiveRole(node) === 'manager') return node;
  throw swarmError('ROLE_REFUSED', { method: 'Membership.Join', needed_role: 'manager', id, role: 'worker' });
}

async function addLearner(dependencies: Dependencies, node: Node, addr: string, signal: AbortSignal): Promise<void> {
  const { group, closeConnections } = dependencies;
  const { id } = node;
  const getMemberIds = (): Set<string> => getAllMembers(group.status().membership);
  if (node.spec.role !== 'manager') {
    throw swarmError('ROLE_REFUSED', { method: 'Membership.Join', needed_role: 'manager', id, role: node.spec.role });
  }
  await verifyReachable(dependencies, id, addr);
  signal.throwIfAborted(); // a caller that gave up will retry
  await removeManagersAtAddr(dependencies, id, addr);
  if (getMemberIds().has(id)) await group.changeMembers([{ kind: 'remove', id }]);
  if (getMemberIds().size >= limits.managers_max) {
    throw swarmError('LIMIT_REACHED', { what: 'the number of managers', limit: limits.managers_max });
  }
  await writeManagerStatus(dependencies, id, { leader: false, reachability: 'unknown', addr });
  closeConnections(id); // same tick as the change, so no message of its previous incarnation slips in
  await group.changeMembers([{ kind: 'learner', id }]);
}

/**
 * Removes lost managers at the address where `id` has just answered. Such a manager has lost its state, with its host
 * or by a new installation, and would count against the majority forever. With one voter less, the reachable managers
 * are still a majority. Throws RAFT_MEMBERS_BUSY while the other manager still answers in raft: that manager has moved,
 * and will soon report its new address.
 */
async function removeManagersAtAddr({ store, group, log }: Dependencies, id: string, addr: string): Promise<void> {
  const predecessors = [...store.view.nodes.values()].filter(
    ({ id: otherId, manager_status: status }) => otherId !== id && status?.addr && isSameAddr(status.addr, addr),
  );
  for (const { id: predecessorId } of predecessors) {
    const { id: self, membership, peers } = group.status();
    const peer = peers?.get(predecessorId);
    if (predecessorId === self || (peer && !isSilent(peer))) {
      throw swarmError('RAFT_MEMBERS_BUSY', {
        why: `manager ${predecessorId}, which was at ${addr}, answered a moment ago`,
      });
    }
    log.warn({ node: predecessorId, addr, by: id }, 'a new manager has replaced a lost one');
    await store.update((view) => {
      const node = view.nodes.get(predecessorId);
      if (!node) return [];
      const spec = { ...node.spec, role: 'worker' } as const;
      return [{ action: 'update', kind: 'node', object: makeNode({ ...node, spec, manager_status: null }) }];
    });
    if (getAllMembers(membership).has(predecessorId))
      await group.changeMembers([{ kind: 'remove', id: predecessorId }]);
  }
}

/** Stores the address of a manager that is already a member, if it has changed. */
async function updateAddress(dependencies: Dependencies, { id, manager_status }: Node, addr: string): Promise<void> {
  if (manager_status?.addr === addr) return;
  await verifyReachable(dependencies, id, addr);
  await writeManagerStatus(dependencies, id, { leader: false, reachability: 'unknown', addr });
}

/**
 * Clears the manager status of a caller that is no longer a raft member, and throws MANAGER_EXPELLED. In the raft log,
 * this write follows the entry that removed the member. So once the write is stored, the removal is committed too, and
 * the caller may delete its log.
 */
async function rejectFormerMember(dependencies: Dependencies, id: string): Promise<never> {
  await writeManagerStatus(dependencies, id, null);
  throw swarmError('MANAGER_EXPELLED', { id });
}

async function verifyReachable({ dialer, group }: Dependencies, id: string, addr: string): Promise<void> {
  if (id === group.status().id) return;
  try {
    await dialer.probe(addr, id);
  } catch (error) {
    throw swarmError('MANAGER_UNREACHABLE', { addr, detail: getErrorMessage(error) }, { cause: error });
  }
}

async function writeManagerStatus(
  { store }: Dependencies,
  id: string,
  manager_status: ManagerStatus | null,
): Promise<void> {
  await store.update((view) => {
    const node = view.nodes.get(id);
    if (!node) throw swarmError('NODE_REMOVED', { id });
    if (!node.manager_status && !manager_status) return [];
    return [{ action: 'update', kind: 'node', object: withManagerStatus(node, manager_status) }];
  });
}

function buildJoinResponse({ store, group }: Dependencies): JoinGroupResponseInput {
  const managers = [...store.view.nodes.values()].flatMap(({ id, manager_status }) =>
    manager_status?.addr ? [{ node_id: id, addr: manager_status.addr }] : [],
  );
  return { group: group.group, managers };
}
