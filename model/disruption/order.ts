/** Decides whether the replacement of a task starts before the old task stops, and why. */
import type { ContainerSpec, Mount, ServiceSpec } from '../../proto/types.js';
import { hasState } from '../directories/state.js';
import { isStorePath } from '../directories/stores.js';
import { findQuorumGroup } from './members.js';

/** The actions that replace a task. Drains, rebalances and reboots `move` it to another node. */
export type ReplacingAction = 'update' | 'rollback' | 'move';

export interface DisruptionReason {
  code:
    | 'configured' // the specification sets the order
    | 'default' // the user has set no order
    | 'pod' // the task shares a network namespace with other tasks
    | 'volume' // two tasks must not write to the volume `subject`, or to the anonymous one at that path
    | 'folder' // two tasks must not write to the host folder `subject`
    | 'unchecked_server' // nothing shows when the new database server accepts connections
    | 'host_port' // the port `subject` is published in host mode
    | 'member' // the task is a member of the clustered data store `subject`
    | 'not_ready' // the old task is not ready, and its replacement may never be
    | 'no_room' // no node has room for the replacement beside the old task
    | 'no_other_node' // no other node can run the task
    | 'no_successor' // the tasks stop first, and new ones start on other nodes
    | 'deadline' // a drain's deadline stops the task before it has moved
    | 'data_on_node' // the volume or folder `subject` ties the task to its node
    | 'volume_move' // the volume `subject` is copied to another node
    | 'volume_restore' // the volume `subject` gets the data of a backup
    | 'volume_use' // the task starts again on another copy of the volume `subject`
    | 'no_node_for_copy' // no node that suits the task may use the chosen data of the volume `subject`
    | 'conversion' // the folder `subject` is copied into a volume
    | 'data_not_moved' // a drain's deadline comes before the switchover or the move of its volume
    | 'switchover' // the database's standby takes over
    | 'restore' // the task's stack stops while its data is restored
    | 'backup'; // the tasks stop while `subject` is backed up
  subject?: string;
}

/** What the decision needs to know in addition to the specification. */
export interface TaskOrderContext {
  /** Set if the two tasks cannot run at once, regardless of the configured order. */
  exclusion?: DisruptionReason | undefined;
  /**
   * Whether the two tasks may both have a volume: it contains only unmodified files that a deploy has copied from the
   * user's project folder, or each of them gets the copy of its own node.
   */
  allowsOverlap: (source: string) => boolean;
}

export interface TaskOrder {
  isStartFirst: boolean;
  reason: DisruptionReason;
}

/**
 * Decides between start-first and stop-first. The config's `order` always has a value, so `order_unset` records whether
 * it is only the default: false means that the user has chosen it.
 */
export function decideTaskOrder(spec: ServiceSpec, action: ReplacingAction, context: TaskOrderContext): TaskOrder {
  if (context.exclusion) return { isStartFirst: false, reason: context.exclusion };
  const config = action === 'rollback' ? spec.rollback_config : spec.update_config;
  const isStartFirst = config?.order === 'start_first';
  if (isStartFirst || config?.order_unset === false) return { isStartFirst, reason: { code: 'configured' } };
  const exclusiveResource = findExclusiveResource(spec, context);
  // In a move, both tasks have the same version, so they may overlap. For updates and rollbacks, the default order
  // was already applied when the specification was stored.
  return { isStartFirst: !exclusiveResource && action === 'move', reason: exclusiveResource ?? { code: 'default' } };
}

/** An anonymous volume does so only as a store. If its node finds one at another path, that is an `exclusion`. */
export const mayExcludeSuccessor = (container: ContainerSpec, { type, source, target }: Mount): boolean =>
  type !== 'volume' || source !== '' || isStorePath(container, target);

/**
 * Returns a resource that two tasks of the service cannot both have. Returns undefined if the service is stateless.
 * `network_owner` names the service whose network namespace the tasks join. A quorum group consists of the members of a
 * clustered data store, such as etcd, which stop one at a time.
 */
export function findExclusiveResource(
  spec: ServiceSpec,
  { allowsOverlap }: TaskOrderContext,
): DisruptionReason | undefined {
  const { network_owner: owner, container_spec: container } = spec.task_template;
  if (owner !== '') return { code: 'pod', subject: owner };
  const mount = container.mounts.find(
    (candidate) =>
      hasState('move_order', candidate) &&
      mayExcludeSuccessor(container, candidate) &&
      !allowsOverlap(candidate.source),
  );
  if (mount) return { code: mount.type === 'bind' ? 'folder' : 'volume', subject: mount.source || mount.target };
  const port = spec.endpoint_spec?.ports.find(({ publish_mode }) => publish_mode === 'host');
  if (port) return { code: 'host_port', subject: String(port.published_port || port.target_port) };
  const group = findQuorumGroup(spec);
  return group && { code: 'member', subject: group.name };
}
