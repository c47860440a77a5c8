/**
 * Finds the event outside a service that explains why it lacks tasks. The evidence is an earlier task of the same
 * version that ran: if the version worked then, something outside the service has changed, so its last release is not
 * to blame.
 */
import type { Node, Service, Task, Volume } from '../../proto/types.js';
import { taskReason } from '../reasons.js';
import { isMet, parseConstraint } from '../service/constraint.js';
import { fitsPlacement } from '../service/placement.js';
import { isWanted } from '../task/state.js';
import { hasPresentContainer } from '../task/up-to-date.js';
import { activityOf } from '../volume/activity.js';
import { volumeNamesOf } from '../volume/names.js';
import type { Facts } from './problem.js';
import { hasNoPlace, type ServiceState, type Slot } from './slots.js';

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
  | { kind: 'stopped'; service: Service };

/** The exit codes of a container that got SIGKILL or SIGTERM. */
const KILLED = [137, 143];

/** Problems whose causes have the same key are grouped together. */
export function externalKeyOf(cause: ExternalCause): string {
  const id = cause.kind === 'gone' ? cause.nodeId : cause.kind === 'stopped' ? cause.service.id : cause.node.id;
  return `external/${cause.kind}/${id}`;
}

export function externalCauseOf({ service, slots }: ServiceState, facts: Facts): ExternalCause | undefined {
  for (const slot of slots) {
    const cause = whyUnplaced(slot, service, facts) ?? whyFailed(slot, service, facts);
    if (cause) return cause;
  }
  return undefined;
}

/** Whether a service has no running task because of its node or its data. The services that need it then fail too. */
export const isStranded = ({ service, slots, up }: ServiceState, facts: Facts): boolean =>
  up === 0 &&
  slots.some((slot) => {
    const volume = volumeOf(slot.task, facts);
    const lacksData =
      volume !== undefined && (volume.missing !== 'present' || activityOf(volume, facts.view) !== undefined);
    return lacksData || whyUnplaced(slot, service, facts) !== undefined;
  });

function whyUnplaced({ state, task, tasks }: Slot, service: Service, facts: Facts): ExternalCause | undefined {
  if (state === 'lost') return { kind: 'gone', nodeId: task.node_id };
  const newest = tasks.at(-1) ?? task;
  if (state !== 'awaits_data' && (state === 'idle' || !isWanted(newest) || !hasNoPlace(newest))) return undefined;
  const { nodes } = facts.view;
  const ran = tasks.findLast(({ running_since }) => running_since !== '');
  const constraints = constraintsOf(newest);
  const had = (constraint: string): boolean => ran !== undefined && constraintsOf(ran).includes(constraint);
  const isUnchanged = ran !== undefined && hasPresentContainer(ran, service) && constraints.every(had);
  const fitting = [...nodes.values()].filter((node) => fitsPlacement(node, service));
  const hasChoice = fitting.some(({ spec, status }) => spec.availability === 'active' && status.state !== 'down');
  const volume = state === 'awaits_data' ? volumeOf(task, facts) : undefined;

  const nodeId =
    volume?.node_id ?? (isUnchanged ? ran.node_id : hasChoice ? undefined : (fitting[0]?.id ?? ran?.node_id));
  if (!nodeId) return undefined;
  const node = nodes.get(nodeId);
  if (!node || node.status.state === 'down') return { kind: 'gone', nodeId };
  const constraint = constraints.find((text) => !isMet(parseConstraint(text), node));
  if (constraint !== undefined)
    return had(constraint) && ran?.node_id === nodeId ? { kind: 'unfit', node, constraint } : undefined;
  if (node.spec.availability === 'active') return undefined;
  return { kind: 'unavailable', node, volume: hasChoice ? volume : undefined };
}

function whyFailed({ state, task, tasks }: Slot, service: Service, { view }: Facts): ExternalCause | undefined {
  const node = view.nodes.get(task.node_id);
  if (state !== 'failed' || !node) return undefined;
  const reason = taskReason(task.status);
  // A version that is killed repeatedly may well be at fault itself.
  const isKilled = KILLED.includes(task.status.container_status?.exit_code ?? 0) && task.crashes === 0;
  if (isKilled && reason === undefined) return { kind: 'killed', node };
  if (reason !== 'start_failed' && task.status.state !== 'rejected') return undefined;
  const hasRun = task.ran_well || tasks.some((one) => one.running_since !== '' && hasPresentContainer(one, service));
  return hasRun && hasPresentContainer(task, service) ? { kind: 'cannot_start', node, task } : undefined;
}

const constraintsOf = ({ spec }: Task): readonly string[] => spec.placement?.constraints ?? [];

/** Returns a volume whose data the task needs, preferring a volume whose node is not ready. */
function volumeOf(task: Task, { view }: Facts): Volume | undefined {
  const own = volumeNamesOf(task)
    .flatMap((name) => [...view.volumes.byName(name)])
    .filter(
      ({ services, node_id, has_driver }) => !has_driver && node_id !== '' && services.includes(task.service_name),
    );
  return own.find(({ node_id }) => view.nodes.get(node_id)?.status.state !== 'ready') ?? own[0];
}
