/**
 * Finds the external event, such as a node failure, that explains why a service lacks running tasks. The evidence is an
 * earlier task of the same version that ran: if the version worked then, something outside the service has changed, so
 * its last deploy is not to blame.
 */
import type { Node, Service, Task, Volume } from '../../proto/types.js';
import { getTaskReason } from '../reasons.js';
import { meetsConstraint, parseConstraint } from '../service/constraint.js';
import { fitsPlacement } from '../service/placement.js';
import { isDesiredToRun } from '../task/state.js';
import { hasCurrentContainerSpec } from '../task/up-to-date.js';
import { getVolumeActivity } from '../volume/activity.js';
import { listMountedFolders } from '../volume/host-folder.js';
import { findLostFolder } from '../volume/lost-folders.js';
import { listNodeIndependentVolumeNames } from '../volume/names.js';
import type { HealthContext, PlannedStop } from './problem.js';
import { cannotBeScheduled, type ServiceHealth, type SlotHealth } from './slots.js';

export type ExternalCause =
  /** The node that the service needs is down, has left, or was removed. */
  | { kind: 'gone'; nodeId: string }
  /** The node is drained or paused. `volume`: set if only this volume ties the service to the node. */
  | { kind: 'unavailable'; node: Node; volume: Volume | undefined }
  /** The node used to meet this placement constraint, and no longer does. */
  | { kind: 'unfit'; node: Node; constraint: string }
  | { kind: 'cannot_start'; node: Node; task: Task }
  | { kind: 'killed'; node: Node }
  /** A user has stopped another service, which this service may need. */
  | { kind: 'stopped'; service: Service }
  /** The swarm has stopped this service, or one that it may need, for a time. */
  | ({ kind: 'planned_stop' } & PlannedStop);

/** The exit codes of a container that got SIGKILL or SIGTERM. */
const SIGNAL_EXIT_CODES = [137, 143];

/** Problems whose causes have the same key are grouped together. */
export function toExternalCauseKey(cause: ExternalCause): string {
  const id = cause.kind === 'gone' ? cause.nodeId : 'service' in cause ? cause.service.id : cause.node.id;
  return `external/${cause.kind}/${id}`;
}

export function findExternalCause(
  { service, slots }: ServiceHealth,
  context: HealthContext,
): ExternalCause | undefined {
  for (const slot of slots) {
    const cause = findSchedulingCause(slot, service, context) ?? findFailureCause(slot, service, context);
    if (cause) return cause;
  }
  return undefined;
}

/**
 * Whether a service has no running task (`up` is 0) because its node or its data is unavailable. The services that need
 * it then fail too. The data is unavailable if its node no longer has the volume (`missing` is not 'present'), or while
 * an operation such as a move or a restore runs on it.
 */
export const isServiceStranded = ({ service, slots, up }: ServiceHealth, context: HealthContext): boolean =>
  up === 0 &&
  slots.some((slot) => {
    const volume = findNeededVolume(slot.task, context);
    const lacksData =
      volume !== undefined && (volume.missing !== 'present' || getVolumeActivity(volume, context.view) !== undefined);
    return lacksData || findSchedulingCause(slot, service, context) !== undefined;
  });

/**
 * Finds the node that keeps a slot's task from being scheduled. In the slot state "lost", the task's node is down. In
 * "awaits_data", the task cannot run where its volume is. In "idle", the slot needs no task.
 */
function findSchedulingCause(
  { state, task, tasks }: SlotHealth,
  service: Service,
  context: HealthContext,
): ExternalCause | undefined {
  if (state === 'lost') return { kind: 'gone', nodeId: task.node_id };
  const newest = tasks.at(-1) ?? task;
  if (state !== 'awaits_data' && (state === 'idle' || !isDesiredToRun(newest) || !cannotBeScheduled(newest)))
    return undefined;
  const { nodes } = context.view;
  // The tasks of a removed node are deleted, so only the record of a folder remembers that node.
  const [lostFolder] = listMountedFolders(newest.spec).flatMap(
    (path) => findLostFolder(newest, path, context.view) ?? [],
  );
  if (lostFolder && getTaskReason(newest.status) === 'awaits_path') return { kind: 'gone', nodeId: lostFolder.node_id };
  const lastRunTask = tasks.findLast(({ running_since }) => running_since !== '');
  const constraints = getConstraints(newest);
  const hadConstraint = (constraint: string): boolean =>
    lastRunTask !== undefined && getConstraints(lastRunTask).includes(constraint);
  const isUnchanged =
    lastRunTask !== undefined && hasCurrentContainerSpec(lastRunTask, service) && constraints.every(hadConstraint);
  const eligibleNodes = [...nodes.values()].filter((node) => fitsPlacement(node, service));
  const hasUsableNode = eligibleNodes.some(
    ({ spec, status }) => spec.availability === 'active' && status.state !== 'down',
  );
  const volume = state === 'awaits_data' ? findNeededVolume(task, context) : undefined;

  /**
   * The node that the task needs: the one with its volume; else the one on which the same version last ran; else, if no
   * eligible node is usable, one of those.
   */
  const nodeId =
    volume?.node_id ??
    (isUnchanged ? lastRunTask.node_id : hasUsableNode ? undefined : (eligibleNodes[0]?.id ?? lastRunTask?.node_id));
  if (!nodeId) return undefined;
  const node = nodes.get(nodeId);
  if (!node || node.status.state === 'down') return { kind: 'gone', nodeId };
  const constraint = constraints.find((text) => !meetsConstraint(parseConstraint(text), node));
  if (constraint !== undefined)
    return hadConstraint(constraint) && lastRunTask?.node_id === nodeId
      ? { kind: 'unfit', node, constraint }
      : undefined;
  if (node.spec.availability === 'active') return undefined;
  return { kind: 'unavailable', node, volume: hasUsableNode ? volume : undefined };
}

/**
 * Finds out whether a failed task was killed from outside, or its node cannot start a version that has run before
 * (`ran_well`).
 */
function findFailureCause(
  { state, task, tasks }: SlotHealth,
  service: Service,
  { view }: HealthContext,
): ExternalCause | undefined {
  const node = view.nodes.get(task.node_id);
  if (state !== 'failed' || !node) return undefined;
  const reason = getTaskReason(task.status);
  // Only a task without earlier crashes counts as killed from outside. A version that is killed repeatedly may well be
  // at fault itself.
  const isKilled = SIGNAL_EXIT_CODES.includes(task.status.container_status?.exit_code ?? 0) && task.crashes === 0;
  if (isKilled && reason === undefined) return { kind: 'killed', node };
  if (reason !== 'start_failed' && task.status.state !== 'rejected') return undefined;
  const hasRun =
    task.ran_well || tasks.some((other) => other.running_since !== '' && hasCurrentContainerSpec(other, service));
  return hasRun && hasCurrentContainerSpec(task, service) ? { kind: 'cannot_start', node, task } : undefined;
}

const getConstraints = ({ spec }: Task): readonly string[] => spec.placement?.constraints ?? [];

/**
 * Returns a volume whose data the task needs, preferring a volume whose node is not ready. Volumes with a driver are
 * skipped, since any node may reach them.
 */
function findNeededVolume(task: Task, { view }: HealthContext): Volume | undefined {
  const volumes = listNodeIndependentVolumeNames(task)
    .flatMap((name) => [...view.volumes.byName(name)])
    .filter(
      ({ services, node_id, has_driver }) => !has_driver && node_id !== '' && services.includes(task.service_name),
    );
  return volumes.find(({ node_id }) => view.nodes.get(node_id)?.status.state !== 'ready') ?? volumes[0];
}
