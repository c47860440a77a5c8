/** Decides whether the successor of a task starts before that task stops. Pure. */
import type { Cluster, Mount, ServiceSpec } from '../../proto/types.js';
import { mayHaveData } from '../host-paths/binds.js';
import { findQuorumGroup } from './members.js';

/** The actions that replace a task. Drains, rebalances and reboots `move` it to another node. */
export type ReplacingAction = 'update' | 'rollback' | 'move';

export interface DisruptionReason {
  code:
    | 'configured' // the order in the specification
    | 'default' // the user has written no order
    | 'pod' // it shares a network namespace with other tasks
    | 'volume' // two tasks must not write to `subject` at once
    | 'folder' // the same for a folder of the host
    | 'host_port' // `subject` is published in host mode
    | 'member' // it is a member of the store `subject`
    | 'not_ready' // the old task is not ready, and its successor may never be either
    | 'no_room' // no node has room for the successor beside the old task
    | 'no_other_node' // no other node can run the task
    | 'no_successor' // the tasks stop without one, and new ones start on other nodes
    | 'deadline' // that of a drain stops the task before its move has ended
    | 'data_on_node' // `subject`, a volume or a folder, keeps the task on its node
    | 'volume_move' // `subject` is copied to another node
    | 'restore' // its stack stops while the data is put in place
    | 'backup'; // `subject` is backed up by the method stop
  subject?: string;
}

/** What the specification cannot tell about the task that is replaced. */
export interface OrderFacts {
  cluster: Pick<Cluster, 'spec'> | undefined;
  /** Why the two tasks cannot run at once, whatever the order. */
  exclusion?: DisruptionReason | undefined;
  /** Whether the volume has only files of the project, which no task has written. */
  isUnwritten: (source: string) => boolean;
}

export interface TaskOrder {
  isStartFirst: boolean;
  reason: DisruptionReason;
}

export function decideOrder(spec: ServiceSpec, action: ReplacingAction, facts: OrderFacts): TaskOrder {
  if (facts.exclusion) return { isStartFirst: false, reason: facts.exclusion };
  const config = action === 'rollback' ? spec.rollback_config : spec.update_config;
  const isStartFirst = config?.order === 'start_first';
  if (isStartFirst || config?.order_unset === false) return { isStartFirst, reason: { code: 'configured' } };
  const state = findState(spec, facts);
  // Two tasks of one version may overlap. For two versions, the swarm's defaults have decided when they were stored.
  return { isStartFirst: !state && action === 'move', reason: state ?? { code: 'default' } };
}

/** Returns what two tasks of the service could not both have. Undefined: the service is stateless. */
export function findState(spec: ServiceSpec, { cluster, isUnwritten }: OrderFacts): DisruptionReason | undefined {
  const { network_owner: owner, container_spec: container } = spec.task_template;
  if (owner !== '') return { code: 'pod', subject: owner };
  const mount = container.mounts.find((each) => holdsState(each, isUnwritten));
  if (mount) return { code: mount.type === 'bind' ? 'folder' : 'volume', subject: mount.source || mount.target };
  const port = spec.endpoint_spec?.ports.find(({ publish_mode }) => publish_mode === 'host');
  if (port) return { code: 'host_port', subject: String(port.published_port || port.target_port) };
  const group = findQuorumGroup(spec, cluster);
  return group && { code: 'member', subject: group.name };
}

function holdsState({ type, source, read_only }: Mount, isUnwritten: OrderFacts['isUnwritten']): boolean {
  if (read_only || type === 'tmpfs') return false;
  return type === 'bind' ? mayHaveData(source) : !isUnwritten(source);
}
