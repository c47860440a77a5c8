import { nanosToMillis, formatRfc3339, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { ListRequest } from '../../../proto/gen/swarm/v1/ListRequest.js';
import type { RemoveNodeRequest } from '../../../proto/gen/swarm/v1/RemoveNodeRequest.js';
import type { UpdateNodeRequest } from '../../../proto/gen/swarm/v1/UpdateNodeRequest.js';
import { makeNode, isSameMessage } from '../../../proto/objects.js';
import type { Node } from '../../../proto/types.js';
import { getAllMembers } from '../../../raft/membership.js';
import { filterNodes } from '../../rules/objects/filters.js';
import { checkMayBecomeManager, getNodeLevel } from '../../rules/objects/levels.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { checkManagersMax, getEffectiveRole } from '../../rules/objects/role.js';
import { assertVersion } from '../../rules/objects/versions.js';
import { validateNodeSpec } from '../../rules/validate/node-spec.js';
import { checkRemovalConsent } from '../../rules/volumes/node-removal.js';
import { fitTransaction } from '../../store/transaction.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import type { GroupMember } from './group.js';
import { checkMajorityWithout } from './quorum.js';

/**
 * Handles the API requests for nodes: updates their specs, and removes nodes. A change of role is only stored here. A
 * loop on the leader (members-loop.ts) then adds the node to the raft group, or removes it.
 */
export class NodeApi {
  readonly #store: Store;
  readonly #raftMember: GroupMember;
  readonly #clock: Clock;

  constructor({ store, group, clock }: { store: Store; group: GroupMember; clock: Clock }) {
    this.#store = store;
    this.#raftMember = group;
    this.#clock = clock;
  }

  get(ref: string): Node {
    return this.#withLeaderFlag(resolveNode(this.#store.view, ref));
  }

  list(request: ListRequest): Node[] {
    return filterNodes(this.#store.view.nodes.values(), request).map((node) => this.#withLeaderFlag(node));
  }

  /**
   * Throws INVALID_SPEC and INVALID_FIELD. For a change of role, also throws LIMIT_REACHED, MANAGER_TOO_OLD,
   * MANAGER_LAST and, without `force`, QUORUM_AT_RISK.
   */
  async update(request: UpdateNodeRequest): Promise<Node> {
    const { spec: requested, force, drain_time: drainTime } = request;
    if (!requested) throw swarmError('MISSING_FIELD', { field: 'spec', expected: 'the specification of a node' });
    const drainDeadline =
      drainTime === undefined ? requested.drain_deadline : formatRfc3339(this.#clock.now() + nanosToMillis(drainTime));
    const withDeadline = { ...requested, drain_deadline: drainDeadline };
    validateNodeSpec(withDeadline);
    /**
     * `former_manager` marks a worker that was a manager until the cluster was rebuilt without it. A promotion clears
     * the mark.
     */
    const desired = requested.role === 'manager' ? { ...withDeadline, former_manager: false } : withDeadline;
    const { id } = this.get(request.ref);
    await this.#store.update((view) => {
      const stored = resolveNode(view, id);
      assertVersion(stored, request.version, 'node');
      // Docker's clients do not know `down_after` (how long a node may miss heartbeats before it counts as down), and
      // must not reset it.
      const down_after = desired.down_after ?? stored.spec.down_after;
      const spec = down_after === undefined ? desired : { ...desired, down_after };
      const moveRetries = resetFailedMoves(view, id);
      if (isSameMessage(spec, stored.spec)) return fitTransaction(moveRetries);
      const update = { action: 'update', kind: 'node', object: makeNode({ ...stored, spec }) } as const;
      if (spec.role === stored.spec.role) return fitTransaction([update, ...moveRetries]);
      if (spec.role === 'worker') {
        const remedy = 'Bring a manager back or promote a node first, or use --force.';
        checkMajorityWithout(view, this.#raftMember, stored, { what: 'demote', force, remedy });
      } else if (getEffectiveRole(stored) === 'worker') {
        // Checks that the node's version is new enough for a manager. A node that has not reported its version yet is
        // checked when it asks to join the managers.
        if (stored.description) checkMayBecomeManager(view, getNodeLevel(stored), stored);
        checkManagersMax(view);
      }
      return [update, ...touchCluster(view)];
    });
    return this.get(id);
  }

  /**
   * Removes a node permanently. Its certificate is refused from then on, or once raft no longer needs its vote. Without
   * `force`, the node must not be ready, and must not be a manager.
   *
   * A manager that the quorum needs is never removed, even with `force`: users type that flag to confirm the removal of
   * a manager, so it must not also confirm the loss of the quorum. To remove such a manager, demote it by force first.
   * Throws NODE_IS_MANAGER, NODE_NOT_DOWN, MANAGER_LAST, QUORUM_AT_RISK, NODE_HAS_DATA.
   */
  async remove(request: RemoveNodeRequest): Promise<void> {
    const { id } = this.get(request.ref);
    await this.#store.update((view) => planNodeRemoval(view, this.#raftMember, resolveNode(view, id), request));
  }

  /** Adds whether the node leads. This is not stored, because a stored value would be outdated. */
  #withLeaderFlag(node: Node): Node {
    if (!node.manager_status) return node;
    return {
      ...node,
      manager_status: { ...node.manager_status, leader: node.id === this.#raftMember.status().leader },
    };
  }
}

/** Returns the writes of `NodeApi.remove`, or throws its errors. */
export function planNodeRemoval(
  view: StoreView,
  raftMember: GroupMember,
  node: Node,
  request: RemoveNodeRequest,
): StoreChange[] {
  const { id } = node;
  // A node whose host died while it joined as a manager is not a member, and never will be.
  const isManager =
    node.spec.role === 'manager' &&
    (node.manager_status !== null || getAllMembers(raftMember.status().membership).has(id));
  if (isManager && !request.force) throw swarmError('NODE_IS_MANAGER', { id });
  if (!request.force && node.status.state === 'ready') throw swarmError('NODE_NOT_DOWN', { id });
  const removal = { action: 'remove', kind: 'node', object: node } as const;
  const remedy = 'Bring a manager back or promote a node first.';
  if (isManager) checkMajorityWithout(view, raftMember, node, { what: 'remove', force: false, remedy });
  checkRemovalConsent(view, node, request);
  return isManager ? [removal, ...touchCluster(view)] : [removal];
}

/**
 * Returns a write of the unchanged cluster object, which serializes role changes. Two concurrent changes could each be
 * allowed, but together cost the quorum. Since both write this object, the second fails its version check, and is
 * validated again after the first.
 */
function touchCluster(view: StoreView): StoreChange[] {
  const cluster = view.cluster();
  return cluster ? [{ action: 'update', kind: 'cluster', object: cluster }] : [];
}

/**
 * Clears `move_failure` on the node's running tasks, so that a drain tries again to move the tasks that it failed to
 * move.
 */
const resetFailedMoves = (view: StoreView, nodeId: string): StoreChange[] =>
  [...view.tasks.byNode(nodeId)]
    .filter(({ move_failure, status }) => move_failure !== '' && status.state === 'running')
    .map((task) => ({ action: 'update', kind: 'task', object: { ...task, move_failure: '' } }));
