/** Forecasts the downtime that an action causes for a service, and suggests a way to avoid it. */
import { millisToNanos } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { ServiceSpec } from '../../proto/types.js';
import { LATEST_DEFAULTS } from '../defaults.js';
import { leadsToTasks } from '../route/ports.js';
import { hasCheck } from '../service/monitor.js';
import { suitsStartFirst } from './default-order.js';
import { assessDisruption, isDowntime, type DisruptionFacts, type DisruptiveAction } from './disruption.js';
import { looksClustered } from './members.js';
import { findState, type DisruptionReason } from './order.js';

/** Maps each user action to its effect on tasks. `drain` and `reboot` apply to the tasks that get no replacement. */
const ACTIONS = {
  update: 'update',
  rollback: 'rollback',
  move: 'move',
  volume_move: 'volume_move',
  drain: 'node_stop',
  reboot: 'node_stop',
  backup: 'backup',
  restore: 'restore',
} as const satisfies Record<string, DisruptiveAction>;
export type DowntimeAction = keyof typeof ACTIONS;

export type DowntimeRemedy =
  | 'parallelism'
  | 'start_first'
  | 'start_first_if_shared'
  | 'check_and_start_first'
  | 'latest_defaults'
  | 'room'
  | 'room_and_start_first'
  | 'ingress_port'
  | 'other_node'
  | 'more_members'
  | 'no_deadline'
  | 'dump'
  | 'same_dump';

export interface DowntimeFacts extends DisruptionFacts {
  /** No node has room for a replacement beside the old task. */
  lacksRoom?: boolean | undefined;
  /** The tasks stay on a drained node until its deadline stops them. */
  isAtDeadline?: boolean | undefined;
  node?: string | undefined;
  schedule?: string | undefined;
}

/** Returns undefined if the service, or the clustered data store to which it belongs, keeps serving. */
export function forecastDowntime(
  spec: ServiceSpec,
  action: DowntimeAction,
  known: DowntimeFacts,
): ServiceDowntime | undefined {
  const isInTheWay = known.lacksRoom && assessDisruption(spec, ACTIONS[action], known).kind === 'start_first';
  const facts = isInTheWay ? withoutRoom(spec, action, known) : known;
  const disruption = assessDisruption(spec, ACTIONS[action], facts);
  const { affectedTasks, affectedMembers = affectedTasks, members = 0 } = facts;
  if (!isDowntime(disruption)) return undefined;
  const { kind, reason } = disruption;
  return {
    service: spec.name,
    action,
    kind,
    reason: reason.code,
    subject: reason.subject ?? '',
    remedy: chooseRemedy(spec, action, reason, facts) ?? '',
    stopped_tasks: affectedMembers,
    node: facts.node ?? '',
    schedule: facts.schedule ?? '',
    hold: kind === 'held' ? findLongestHold(spec) : 0,
    has_published_ports: (spec.endpoint_spec?.ports.length ?? 0) > 0,
    members,
  };
}

/**
 * Returns the context for a start-first update that has to stop tasks first for lack of room. If the update would
 * replace all tasks at once, it stops only one task at a time.
 */
function withoutRoom(spec: ServiceSpec, action: DowntimeAction, facts: DowntimeFacts): DowntimeFacts {
  const config = action === 'rollback' ? spec.rollback_config : spec.update_config;
  const state = findState(spec, facts);
  return {
    ...facts,
    exclusion: state?.code === 'host_port' ? state : { code: 'no_room' },
    affectedTasks: config?.parallelism === 0 ? Math.min(1, facts.affectedTasks) : facts.affectedTasks,
  };
}

/** Returns the longest time, in nanoseconds, for which the proxy queues a request while no task serves. */
function findLongestHold({ routes }: ServiceSpec): number {
  const most = millisToNanos(limits.route_hold_ms);
  const holding = routes.filter((route) => leadsToTasks(route) && !route.hold_off);
  return Math.min(most, Math.max(...holding.map(({ idle_timeout }) => idle_timeout || most), 0) || most);
}

function chooseRemedy(
  spec: ServiceSpec,
  action: DowntimeAction,
  { code }: DisruptionReason,
  facts: DowntimeFacts,
): DowntimeRemedy | undefined {
  if (facts.isAtDeadline) return 'no_deadline';
  if (action === 'backup') return code === 'pod' ? undefined : looksClustered(spec) ? 'same_dump' : 'dump';
  if (facts.members && facts.members < 3) return 'more_members';
  if (action === 'volume_move' || action === 'restore' || code === 'pod') return undefined;
  if (action === 'drain' || action === 'reboot') return code === 'no_other_node' ? 'other_node' : undefined;
  // A rollback takes its settings from the earlier version, which the user cannot change.
  if (action === 'rollback') return code === 'no_room' ? 'room' : undefined;
  if (facts.servingTasks > 1) return 'parallelism';
  if (code === 'no_room') return 'room';
  const state = findState(spec, facts);
  // The port is free on another node, but the clients of the old node would not find the task there.
  if (state?.code === 'host_port') return 'ingress_port';
  if (facts.exclusion) return undefined;
  if (facts.lacksRoom) return state ? undefined : 'room_and_start_first';
  if (state) return 'start_first_if_shared';
  return chooseOrderRemedy(spec, code, facts);
}

function chooseOrderRemedy(
  spec: ServiceSpec,
  code: DisruptionReason['code'],
  { cluster }: DowntimeFacts,
): DowntimeRemedy {
  if (code === 'default' && cluster && !suitsStartFirst(spec, { cluster })) {
    const latest = { spec: { ...cluster.spec, defaults: LATEST_DEFAULTS } };
    if (suitsStartFirst(spec, { cluster: latest })) return 'latest_defaults';
  }
  // Without a health or readiness check, the old task would stop as soon as the new process exists.
  return spec.routes.some(leadsToTasks) || hasCheck(spec.task_template) ? 'start_first' : 'check_and_start_first';
}
