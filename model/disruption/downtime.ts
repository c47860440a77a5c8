/** Forecasts the downtime that an action causes for a service, and suggests a way to avoid it. */
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { ServiceSpec } from '../../proto/types.js';
import { leadsToTasks } from '../route/ports.js';
import { hasHealthOrReadyCheck } from '../service/monitor.js';
import { findBackupRemedy, type BackupRemedy } from './backups.js';
import { assessDisruption, isDowntime, type DisruptionContext, type DisruptiveAction } from './disruption.js';
import { findExclusiveResource, type DisruptionReason } from './order.js';
import { computeHoldTime } from './sites.js';

/** Maps each user action to its effect on tasks. `drain` and `reboot` apply to the tasks that get no replacement. */
const ACTION_EFFECTS = {
  update: 'update',
  rollback: 'rollback',
  move: 'move',
  volume_move: 'volume_pause',
  drain: 'node_stop',
  reboot: 'node_stop',
  backup: 'backup',
  restore: 'restore',
  volume_restore: 'volume_pause',
  volume_use: 'volume_pause',
  conversion: 'volume_pause',
} as const satisfies Record<string, DisruptiveAction>;
export type DowntimeAction = keyof typeof ACTION_EFFECTS;

/**
 * Codes for the advice on how to avoid a downtime. format.ts has their texts. `room` means free resources for a second
 * task, `check` a health or readiness check, `more_members` a larger quorum, and `quorum` a quorum group for the
 * services of a replica set.
 */
export type DowntimeRemedy =
  | 'parallelism'
  | 'start_first'
  | 'start_first_if_shared'
  | 'cache_volume'
  | 'check_and_start_first'
  | 'room'
  | 'room_and_start_first'
  | 'ingress_port'
  | 'other_node'
  | 'more_members'
  | 'quorum'
  | 'no_deadline'
  | BackupRemedy;

export interface DowntimeContext extends DisruptionContext {
  /** No node has room for a replacement beside the old task. */
  lacksRoom?: boolean | undefined;
  /** The tasks stay on a drained node until its deadline stops them. */
  isAtDeadline?: boolean | undefined;
  /** The action waits until a paused or drained node is active again. */
  isDeferred?: boolean | undefined;
  /** How many services run a server of the same replica set, this one included. */
  replicaSetSize?: number | undefined;
  node?: string | undefined;
  schedule?: string | undefined;
}

/**
 * Returns undefined if the service, or the clustered data store (such as etcd) to which it belongs, keeps serving.
 * `members` is the size of that store. The result's `hold` is how long the reverse proxy queues requests. Its `sites`
 * are left empty, since they depend on other services.
 */
export function forecastDowntime(
  spec: ServiceSpec,
  action: DowntimeAction,
  input: DowntimeContext,
): ServiceDowntime | undefined {
  const mustStopFirst = input.lacksRoom && assessDisruption(spec, ACTION_EFFECTS[action], input).kind === 'start_first';
  const context = mustStopFirst ? toStopFirstContext(spec, action, input) : input;
  const disruption = assessDisruption(spec, ACTION_EFFECTS[action], context);
  const { affectedTasks, affectedMembers = affectedTasks, members = 0 } = context;
  if (!isDowntime(disruption)) return undefined;
  const { kind, reason } = disruption;
  return {
    service: spec.name,
    action,
    kind,
    reason: reason.code,
    subject: reason.subject ?? '',
    remedy: chooseRemedy(spec, action, reason, context) ?? '',
    stopped_tasks: affectedMembers,
    node: context.node ?? '',
    schedule: context.schedule ?? '',
    hold: kind === 'held' ? Math.max(0, ...spec.routes.map(computeHoldTime)) : 0,
    has_published_ports: (spec.endpoint_spec?.ports.length ?? 0) > 0,
    members,
    is_guessed_store: members > 0 && !spec.quorum?.group,
    sites: [],
    is_deferred: context.isDeferred ?? false,
  };
}

/**
 * Returns the context for a start-first update that has to stop tasks first, because no node has resources for a second
 * task. If the update would replace all tasks at once (`parallelism` 0), it stops only one task at a time.
 */
function toStopFirstContext(spec: ServiceSpec, action: DowntimeAction, context: DowntimeContext): DowntimeContext {
  const config = action === 'rollback' ? spec.rollback_config : spec.update_config;
  const exclusiveResource = findExclusiveResource(spec, context);
  return {
    ...context,
    exclusion: exclusiveResource?.code === 'host_port' ? exclusiveResource : { code: 'no_room' },
    affectedTasks: config?.parallelism === 0 ? Math.min(1, context.affectedTasks) : context.affectedTasks,
  };
}

/**
 * Returns undefined if there is no simple remedy. The reason `pod` means that the service shares a network namespace
 * with another service. `context.members` is the size of the service's clustered data store, and `context.exclusion` a
 * reason why the old and new tasks cannot run at once.
 */
function chooseRemedy(
  spec: ServiceSpec,
  action: DowntimeAction,
  { code, subject = '' }: DisruptionReason,
  context: DowntimeContext,
): DowntimeRemedy | undefined {
  if (context.isAtDeadline) return 'no_deadline';
  if (action === 'backup') return code === 'pod' ? undefined : findBackupRemedy(spec, subject);
  if (context.members && context.members < 3) return 'more_members';
  if (action === 'restore' || ACTION_EFFECTS[action] === 'volume_pause' || code === 'pod') return undefined;
  if (action === 'drain' || action === 'reboot') return code === 'no_other_node' ? 'other_node' : undefined;
  // A rollback takes its settings from the earlier version, which the user cannot change.
  if (action === 'rollback') return code === 'no_room' ? 'room' : undefined;
  if (!spec.quorum && (context.replicaSetSize ?? 0) >= 3) return 'quorum';
  if (context.servingTasks > 1) return 'parallelism';
  if (code === 'no_room') return 'room';
  const exclusiveResource = findExclusiveResource(spec, context);
  // The service publishes a port in host mode. The new task could start on another node, where the port is free, but
  // clients that connect to the old node would not find it.
  if (exclusiveResource?.code === 'host_port') return 'ingress_port';
  const { exclusion } = context;
  if (exclusion) return exclusion.code === 'volume' && exclusion.subject?.startsWith('/') ? 'cache_volume' : undefined;
  if (context.lacksRoom) return exclusiveResource ? undefined : 'room_and_start_first';
  if (exclusiveResource) return 'start_first_if_shared';
  // Without a health or readiness check, the old task would stop as soon as the new process exists.
  return spec.routes.some(leadsToTasks) || hasHealthOrReadyCheck(spec.task_template)
    ? 'start_first'
    : 'check_and_start_first';
}
