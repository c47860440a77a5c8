/** How the leader changes the members of the raft group: pure functions of the state of raft and the store. */
import { sameMessage } from '../../../proto/objects.js';
import { makeNode } from '../../../proto/objects.js';
import { parseAddr } from '../../../proto/rpc/address.js';
import type { ManagerStatus, Node } from '../../../proto/types.js';
import { everybodyIn, isJoint, votersOf, type MemberChange, type Membership } from '../../../raft/membership.js';
import type { PeerStatus } from '../../../raft/progress.js';
import type { StoreChange, StoreView } from '../../store/types.js';

/**
 * In raft's ticks of 50 ms. A manager is unreachable after 1.5 s of silence, and reachable again when it has answered
 * within half a second.
 */
const SILENT_TICKS = 30;
const HEARD_TICKS = 10;

export interface MembersFacts {
  /** The node id of the leader, on which this runs. */
  readonly self: string;
  readonly membership: Membership;
  readonly peers: ReadonlyMap<string, PeerStatus>;
  readonly view: StoreView;
  /** Returns host:port of a member, as the member itself reports it. */
  readonly addressOf: (id: string) => string | undefined;
}

export type MembersStep =
  | { readonly kind: 'change'; readonly change: MemberChange }
  | { readonly kind: 'hand-over'; readonly to: string };

/**
 * Returns the next step towards a group of exactly the nodes that should be managers. Undefined if there is none, or
 * none is possible at present.
 */
export function nextStep(facts: MembersFacts): MembersStep | undefined {
  const { self, membership } = facts;
  if (isJoint(membership)) return undefined;
  const staying = membership.members.filter((id) => isWanted(facts, id));
  const leaving = [...everybodyIn(membership)].filter((id) => !isWanted(facts, id));
  // Removes first a member that does not answer, since it counts against the majority. The leader itself comes last.
  const [first] = leaving.sort((a, b) => rank(facts, a) - rank(facts, b));
  if (first !== undefined && first !== self) return { kind: 'change', change: { kind: 'remove', id: first } };
  const level = (membership.learners ?? []).find((id) => isWanted(facts, id) && isLevel(facts, id));
  if (level !== undefined) return { kind: 'change', change: { kind: 'voter', id: level } };
  const to = first === self && staying.length > 0 ? successor(facts) : undefined;
  return to === undefined ? undefined : { kind: 'hand-over', to };
}

/** Whether all members answer and have the log. Then no step can be needed until a member falls silent. */
export function isCalm(facts: MembersFacts): boolean {
  return [...facts.peers.keys()].every((id) => isLevel(facts, id));
}

/** Returns the voter that should take over from this leader: the responsive one with the most of the log. */
export function successor(facts: MembersFacts): string | undefined {
  const { self, membership, peers } = facts;
  const able = [...votersOf(membership)].filter((id) => id !== self && isWanted(facts, id) && answers(facts, id));
  const matchOf = (id: string): number => peers.get(id)?.match ?? 0;
  return able.sort((a, b) => matchOf(b) - matchOf(a))[0];
}

/**
 * Returns the changes to what is stored about managers: which nodes are managers, their addresses, and whether they
 * answer.
 */
export function statusChanges(facts: MembersFacts): StoreChange[] {
  const members = everybodyIn(facts.membership);
  const concerned = [...facts.view.nodes.values()].filter(
    (node) => node.manager_status !== null || members.has(node.id),
  );
  return concerned.flatMap((node) => {
    const manager_status = statusOf(facts, node);
    if (sameMessage(manager_status, node.manager_status)) return [];
    return [{ action: 'update', kind: 'node', object: withManager(node, manager_status) }];
  });
}

/**
 * Returns `node` with this manager status. The node gets its manager's address, since its agent's session may have
 * begun before the address changed.
 */
export function withManager(node: Node, manager_status: ManagerStatus | null): Node {
  const hasMoved = manager_status !== null && manager_status.addr !== (node.manager_status?.addr ?? '');
  const status = hasMoved ? { ...node.status, addr: parseAddr(manager_status.addr).host } : node.status;
  return makeNode({ ...node, status, manager_status });
}

function statusOf(facts: MembersFacts, node: Node): ManagerStatus | null {
  const isMember = everybodyIn(facts.membership).has(node.id);
  const stored = node.manager_status;
  if (!isMember && node.spec.role === 'worker') return null;
  const addr = (isMember ? facts.addressOf(node.id) : undefined) ?? stored?.addr ?? '';
  // Which manager leads is not stored, but read from raft when it is shown.
  return { leader: false, addr, reachability: reachability(facts, node.id, stored?.reachability ?? 'unknown') };
}

function reachability(
  { self, peers }: MembersFacts,
  id: string,
  stored: ManagerStatus['reachability'],
): ManagerStatus['reachability'] {
  if (id === self) return 'reachable';
  const peer = peers.get(id);
  if (!peer) return stored === 'reachable' ? 'unreachable' : stored;
  if (isSilent(peer)) return 'unreachable';
  return isHeard(peer) ? 'reachable' : stored;
}

export const isSilent = ({ silentTicks }: PeerStatus): boolean => silentTicks >= SILENT_TICKS;

/**
 * On a new leader, `silentTicks` starts near zero for all members. `match` is 0 until the member has really answered.
 */
function isHeard({ match, silentTicks }: PeerStatus): boolean {
  return match > 0 && silentTicks <= HEARD_TICKS;
}

function answers({ peers }: MembersFacts, id: string): boolean {
  const peer = peers.get(id);
  return peer !== undefined && isHeard(peer);
}

/**
 * Whether the member has nearly the whole log. Once it votes, commits may have to wait for it. At full load it never
 * catches up completely.
 */
function isLevel(facts: MembersFacts, id: string): boolean {
  return answers(facts, id) && facts.peers.get(id)?.isNear === true;
}

function isWanted({ view }: MembersFacts, id: string): boolean {
  return view.nodes.get(id)?.spec.role === 'manager';
}

function rank(facts: MembersFacts, id: string): number {
  if (id === facts.self) return 2;
  return answers(facts, id) ? 1 : 0;
}
