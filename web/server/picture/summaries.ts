/**
 * Reduces nodes, services and tasks to the summaries that every browser tab of the web UI keeps. `MirrorState` is the
 * server's cache of the cluster state.
 */
import { truncateToBytes } from '../../../lib/truncate.js';
import { formatFamiliarImage } from '../../../lib/human.js';
import { getServedRoutes } from '../../../model/route/hosts.js';
import { hasCurrentContainerSpec } from '../../../model/task/up-to-date.js';
import { describeDependencyWait } from '../../../model/convergence/observed.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { isAwaitingPromotion, getCanaryTrafficPercent, isTaskUp } from '../../../model/service/canary.js';
import { isJob, getJobSize, getServiceMode } from '../../../model/service/mode.js';
import { countServiceTasks } from '../../../model/service/task-counts.js';
import { isRollingBack, isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import { isDraining } from '../../../model/route/drain.js';
import { isAtLeast, isTerminal, isDesiredToRun, occupiesNode } from '../../../model/task/state.js';
import type { Node, PortConfig, Service, Task } from '../../../proto/types.js';
import type { NodeSummary, TaskDisplayPhase, ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import type { MirrorState } from '../mirror.js';

const REASON_BYTES_MAX = 400;

/** The leader's id is passed in, since the store does not record it. */
export function toNodeSummary(node: Node, leaderId: string): NodeSummary {
  const { id, spec, status, description, manager_status: manager } = node;
  return {
    id,
    name: getNodeName(node),
    address: status.addr,
    role: manager ? (id === leaderId ? 'leader' : 'manager') : 'worker',
    isUp: status.state === 'ready',
    availability: spec.availability,
    labels: spec.labels,
    version: description?.swarm_version ?? '',
    cpus: (description?.resources?.nano_cpus ?? 0) / 1e9,
    memory: description?.resources?.memory_bytes ?? 0,
  };
}

export function toServiceSummary(service: Service, state: MirrorState): ServiceSummary {
  const { id, spec, endpoint } = service;
  const mode = getServiceMode(spec);
  const {
    running_tasks: running,
    desired_tasks: desired,
    completed_tasks: completed,
  } = countServiceTasks(state, service);
  const completions = mode === 'replicated_job' ? getJobSize(spec).completions : desired + completed;
  return {
    id,
    name: spec.name,
    stack: spec.labels[STACK_LABEL] ?? '',
    image: formatFamiliarImage(spec.task_template.container_spec.image),
    mode,
    up: isJob(spec) ? completed : running,
    wanted: isJob(spec) ? completions : desired,
    activity: getServiceActivity(service),
    ports: (endpoint?.ports ?? []).map(formatPortMapping),
    hosts: [...new Set(getServedRoutes(service).map(({ host }) => host))],
    canaryPercent: getCanaryTrafficPercent(service) ?? null,
  };
}

export const formatPortMapping = (port: PortConfig): string =>
  `${port.published_port}:${port.target_port}/${port.protocol}`;

function getServiceActivity(service: Service): ServiceSummary['activity'] {
  if (service.stopped) return 'stopped';
  if (isUpdatePaused(service)) return 'paused';
  if (isAwaitingPromotion(service)) return 'canary';
  if (!isUpdating(service)) return 'none';
  return isRollingBack(service) ? 'rolling_back' : 'updating';
}

/**
 * Whether tabs get a summary of the task. A failed task is included until it is replaced, since it is still desired to
 * run.
 */
export function isInSummary(task: Task, state: MirrorState): boolean {
  return (
    isDesiredToRun(task) ||
    !(isTerminal(task.status.state) || isOnLostNode(task, state) || isCancelledBeforeAssignment(task))
  );
}

/** Such a task never gets a node, so no agent ever moves it to a terminal state. */
export const isCancelledBeforeAssignment = (task: Task): boolean =>
  !isDesiredToRun(task) && !isAtLeast(task.status.state, 'assigned');

export function toTaskSummary(task: Task, state: MirrorState): TaskSummary {
  const { id, service_id, node_id, slot, spec, status } = task;
  const service = state.services.get(service_id);
  const reserved = occupiesNode(task) ? spec.resources?.reservations : undefined;
  return {
    id,
    serviceId: service_id,
    nodeId: node_id,
    slot,
    phase: getTaskPhase(task, state),
    version: task.canary ? 'canary' : service && hasCurrentContainerSpec(task, service) ? 'current' : 'old',
    cpus: (reserved?.nano_cpus ?? 0) / 1e9,
    memory: reserved?.memory_bytes ?? 0,
    why: truncateToBytes(status.err || describeDependencyWait(task), REASON_BYTES_MAX),
  };
}

export function getTaskPhase(task: Task, state: MirrorState): TaskDisplayPhase {
  const { state: taskState } = task.status;
  if (isTerminal(taskState)) return taskState === 'failed' || taskState === 'rejected' ? 'failed' : 'done';
  if (!isAtLeast(taskState, 'assigned')) return isCancelledBeforeAssignment(task) ? 'done' : 'waiting';
  if (isOnLostNode(task, state)) return 'lost';
  if (!isDesiredToRun(task)) return isDraining(task) ? 'draining' : 'stopping';
  if (taskState === 'running') return isTaskUp(task) ? 'running' : 'unready';
  // The desired state `ready` means that the task may not start yet. In a crash loop, the replacement task spends most
  // of its time in the restart delay, so it is shown as failed.
  if (task.desired_state === 'ready') return task.crashes > 0 ? 'failed' : 'waiting';
  return 'starting';
}

const isOnLostNode = ({ node_id }: Task, { nodes }: MirrorState): boolean =>
  node_id !== '' && (nodes.get(node_id)?.status.state ?? 'down') === 'down';
