/**
 * Decides how the leader changes the membership of the raft group, so that it consists of the nodes whose role is
 * manager. Pure functions of raft's state and the cluster store.
 */
import { isSameMessage } from '../../../proto/objects.js';
import { makeNode } from '../../../proto/objects.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { ManagerStatus, Node } from '../../../proto/types.js';
import { getAllMembers, isJoint, getVoters, type MemberChange, type RaftMembership } from '../../../raft/membership.js';
import type { PeerStatus } from '../../../raft/progress.js';
import type { StoreChange, StoreView } from '../../store/types.js';

/**
 * In raft's ticks of 50 ms. A manager is unreachable after 1.5 s of silence, and reachable again when it has answered
 * within half a second.
 */
const SILENT_TICKS = 30;
const RESPONSIVE_TICKS = 10;

export interface RaftGroupState {
  /** The node id of the leader, on which this runs. */
  readonly self: string;
  readonly membership: RaftMembership;
  readonly peers: ReadonlyMap<string, PeerStatus>;
  readonly view: StoreView;
  /** Returns host:port of a member, as the member itself reports it. */
  readonly findAddress: (id: string) => string | undefined;
}

export type MembershipStep =
  | { readonly kind: 'change'; readonly change: MemberChange }
  | { readonly kind: 'hand-over'; readonly to: string };

/**
 * Returns the next step towards a group of exactly the nodes that should be managers. Undefined if there is none, or
 * none is possible at present.
 */
export function planMembershipStep(state: RaftGroupState): MembershipStep | undefined {
  const { self, membership } = state;
  if (isJoint(membership)) return undefined;
  const staying = membership.members.filter((id) => shouldBeManager(state, id));
  const leaving = [...getAllMembers(membership)].filter((id) => !shouldBeManager(state, id));
  // A member that does not answer is removed first, since it counts against the majority. The leader comes last, and
  // hands over its leadership instead of removing itself.
  const [firstToRemove] = leaving.sort((a, b) => getRemovalRank(state, a) - getRemovalRank(state, b));
  if (firstToRemove !== undefined && firstToRemove !== self)
    return { kind: 'change', change: { kind: 'remove', id: firstToRemove } };
  const readyLearner = (membership.learners ?? []).find((id) => shouldBeManager(state, id) && isCaughtUp(state, id));
  if (readyLearner !== undefined) return { kind: 'change', change: { kind: 'voter', id: readyLearner } };
  const to = firstToRemove === self && staying.length > 0 ? pickSuccessor(state) : undefined;
  return to === undefined ? undefined : { kind: 'hand-over', to };
}

/** Whether all members answer and have the log. Then no step can be needed until a member falls silent. */
export function areAllPeersCaughtUp(state: RaftGroupState): boolean {
  return state.peers.keys().every((id) => isCaughtUp(state, id));
}

/** Returns the voter that should take over from this leader: the responsive one with the most of the log. */
export function pickSuccessor(state: RaftGroupState): string | undefined {
  const { self, membership, peers } = state;
  const candidates = [...getVoters(membership)].filter(
    (id) => id !== self && shouldBeManager(state, id) && isMemberResponsive(state, id),
  );
  const getMatchIndex = (id: string): number => peers.get(id)?.match ?? 0;
  return candidates.sort((a, b) => getMatchIndex(b) - getMatchIndex(a))[0];
}

/**
 * Returns the changes to what is stored about managers: which nodes are managers, their addresses, and whether they
 * answer.
 */
export function planManagerStatusChanges(state: RaftGroupState): StoreChange[] {
  const members = getAllMembers(state.membership);
  const affectedNodes = [...state.view.nodes.values()].filter(
    (node) => node.manager_status !== null || members.has(node.id),
  );
  return affectedNodes.flatMap((node) => {
    const manager_status = computeManagerStatus(state, node);
    if (isSameMessage(manager_status, node.manager_status)) return [];
    return [{ action: 'update', kind: 'node', object: withManagerStatus(node, manager_status) }];
  });
}

/**
 * Returns `node` with this manager status. The node gets its manager's address, since its agent's session may have
 * begun before the address changed.
 */
export function withManagerStatus(node: Node, manager_status: ManagerStatus | null): Node {
  const hasMoved = manager_status !== null && manager_status.addr !== (node.manager_status?.addr ?? '');
  const status = hasMoved ? { ...node.status, addr: parseAddr(manager_status.addr).host } : node.status;
  return makeNode({ ...node, status, manager_status });
}

function computeManagerStatus(state: RaftGroupState, node: Node): ManagerStatus | null {
  const isMember = getAllMembers(state.membership).has(node.id);
  const stored = node.manager_status;
  if (!isMember && node.spec.role === 'worker') return null;
  const addr = (isMember ? state.findAddress(node.id) : undefined) ?? stored?.addr ?? '';
  // Which manager leads is not stored, but read from raft when it is shown.
  return { leader: false, addr, reachability: computeReachability(state, node.id, stored?.reachability ?? 'unknown') };
}

function computeReachability(
  { self, peers }: RaftGroupState,
  id: string,
  stored: ManagerStatus['reachability'],
): ManagerStatus['reachability'] {
  if (id === self) return 'reachable';
  const peer = peers.get(id);
  if (!peer) return stored === 'reachable' ? 'unreachable' : stored;
  if (isSilent(peer)) return 'unreachable';
  // `node promote` waits for this, so a new manager becomes reachable only when it is about to get its vote.
  return isPeerResponsive(peer) && !peer.isOnProbation ? 'reachable' : stored;
}

export const isSilent = ({ silentTicks }: PeerStatus): boolean => silentTicks >= SILENT_TICKS;

/**
 * Whether the member has answered recently. `silentTicks` alone is not enough, since a new leader starts it near zero
 * for all members. `match`, the index that the member has acknowledged, is 0 until it has really answered.
 */
function isPeerResponsive({ match, silentTicks }: PeerStatus): boolean {
  return match > 0 && silentTicks <= RESPONSIVE_TICKS;
}

function isMemberResponsive({ peers }: RaftGroupState, id: string): boolean {
  const peer = peers.get(id);
  return peer !== undefined && isPeerResponsive(peer);
}

/**
 * Whether the member has nearly the whole log. A learner needs that before it becomes a voter, since commits may then
 * have to wait for it. Under full load no member catches up completely, so it is enough to be near the end of the log
 * (`isNear`). A learner must also have passed its probation, since the leader steps down if the voters that it needs
 * answer late.
 */
function isCaughtUp(state: RaftGroupState, id: string): boolean {
  const peer = state.peers.get(id);
  return peer !== undefined && isPeerResponsive(peer) && peer.isNear && !peer.isOnProbation;
}

function shouldBeManager({ view }: RaftGroupState, id: string): boolean {
  return view.nodes.get(id)?.spec.role === 'manager';
}

function getRemovalRank(state: RaftGroupState, id: string): number {
  if (id === state.self) return 2;
  return isMemberResponsive(state, id) ? 1 : 0;
}
