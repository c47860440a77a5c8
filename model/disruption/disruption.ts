/**
 * Assesses how an action, such as an update or a backup, disrupts a service. The forecasts of downtime rest on it.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { leadsToTasks } from '../route/ports.js';
import { withAllRoutes } from '../route/service-routes.js';
import { findQuorumGroup } from './members.js';
import { decideTaskOrder, type DisruptionReason, type TaskOrderContext, type ReplacingAction } from './order.js';

/** The actions that stop all affected tasks at once, for longer than a restart takes. */
export type StoppingAction = 'volume_pause' | 'node_stop' | 'backup' | 'restore';
/** A `ReplacingAction`, such as an update or a rollback, replaces the tasks in batches. */
export type DisruptiveAction = ReplacingAction | StoppingAction;

export interface ServiceDisruption {
  /**
   * - `none`: no serving task is affected.
   * - `start_first`: each task stops only after its replacement serves.
   * - `rolling`: some tasks stop before their replacements start, while other tasks serve.
   * - `one_member`: one member of a clustered data store (such as etcd) is down at a time.
   * - `held`: no task serves for a time, and the proxy queues the requests to the service's routes.
   * - `outage`: no task serves for a time, or a clustered data store loses its quorum.
   */
  kind: 'none' | 'start_first' | 'rolling' | 'one_member' | 'held' | 'outage';
  reason: DisruptionReason;
}

export interface DisruptionContext extends TaskOrderContext {
  servingTasks: number;
  /** How many of the serving tasks the action stops. */
  affectedTasks: number;
  /**
   * For a stopping action: how many members of the data store stop, across all its services. Default: `affectedTasks`.
   */
  affectedMembers?: number;
  /** How many members the data store should have, across all its services. Default: 3. */
  members?: number;
}

const STOP_REASONS = {
  volume_pause: 'volume_move',
  node_stop: 'no_other_node',
  backup: 'backup',
  restore: 'restore',
} as const;

const isStoppingAction = (action: DisruptiveAction): action is StoppingAction => action in STOP_REASONS;

/**
 * Returns the kind of disruption and its reason. For a stopping action, `context.exclusion` can give a more specific
 * reason why the old and new tasks cannot run at once.
 */
export function assessDisruption(
  spec: ServiceSpec,
  action: DisruptiveAction,
  context: DisruptionContext,
): ServiceDisruption {
  const { isStartFirst, reason } = isStoppingAction(action)
    ? { isStartFirst: false, reason: context.exclusion ?? { code: STOP_REASONS[action] } }
    : decideTaskOrder(spec, action, context);
  const { servingTasks, affectedTasks, affectedMembers = affectedTasks, members = 3 } = context;
  if (affectedTasks === 0) return { kind: 'none', reason };
  if (isStartFirst) return { kind: 'start_first', reason };
  if (findQuorumGroup(spec)) {
    const membersDown = isStoppingAction(action) ? affectedMembers : 1;
    return { kind: membersDown >= members / 2 ? 'outage' : membersDown > 1 ? 'rolling' : 'one_member', reason };
  }
  if (Math.min(affectedTasks, getBatchSize(spec, action)) < servingTasks) return { kind: 'rolling', reason };
  const areRequestsQueued = isSuccessorExpected(action, reason) && queuesRequests(spec);
  return { kind: areRequestsQueued ? 'held' : 'outage', reason };
}

/**
 * Queuing does not help in three cases. A stopped node stays away for longer than the proxy queues a request, unless
 * the task starts elsewhere. A stack's restore marks the service itself as stopped. And a task may have no node at all.
 */
const isSuccessorExpected = (action: DisruptiveAction, { code }: DisruptionReason): boolean =>
  action === 'node_stop' ? code === 'deadline' : action !== 'restore' && code !== 'no_node_for_copy';

export const isDowntime = ({ kind }: ServiceDisruption): boolean => kind === 'held' || kind === 'outage';

/** Returns how many tasks the action stops at once. A `parallelism` of 0 means all. */
function getBatchSize(spec: ServiceSpec, action: DisruptiveAction): number {
  if (isStoppingAction(action)) return Infinity;
  const config = action === 'rollback' ? spec.rollback_config : spec.update_config;
  return config ? config.parallelism || Infinity : 1;
}

/**
 * Whether the HTTP proxy queues requests to one of the service's HTTP routes while no task serves. `hold_off` disables
 * that.
 */
const queuesRequests = (spec: ServiceSpec): boolean =>
  withAllRoutes(spec).routes.some((route) => leadsToTasks(route) && !route.hold_off);
