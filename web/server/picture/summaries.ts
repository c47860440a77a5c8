/** Reduces nodes, services and tasks to the summaries that every browser tab keeps. */
import { cut } from '../../../lib/cut.js';
import { familiarImage } from '../../../lib/human.js';
import { servedRoutes } from '../../../model/route/hosts.js';
import { hasPresentContainer } from '../../../model/task/up-to-date.js';
import { waitsFor } from '../../../model/convergence/observed.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { nodeName } from '../../../model/node/name.js';
import { awaitsPromotion, canaryPercent, isUp } from '../../../model/service/canary.js';
import { isJob, jobSize, modeOf } from '../../../model/service/mode.js';
import { taskCounts } from '../../../model/service/task-counts.js';
import { isRollingBack, isUpdatePaused, isUpdating } from '../../../model/service/update-state.js';
import { isAtLeast, isTerminal, isWanted, occupies } from '../../../model/task/state.js';
import type { Node, PortConfig, Service, Task } from '../../../proto/types.js';
import type { NodeSummary, Phase, ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import type { State } from '../mirror.js';

const WHY_BYTES_MAX = 400;

/** The leader's id is passed in, since the store does not record it. */
export function nodeSummary(node: Node, leaderId: string): NodeSummary {
  const { id, spec, status, description, manager_status: manager } = node;
  return {
    id,
    name: nodeName(node),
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

export function serviceSummary(service: Service, state: State): ServiceSummary {
  const { id, spec, endpoint } = service;
  const mode = modeOf(spec);
  const { running_tasks: running, desired_tasks: desired, completed_tasks: completed } = taskCounts(state, service);
  const completions = mode === 'replicated_job' ? jobSize(spec).completions : desired + completed;
  return {
    id,
    name: spec.name,
    stack: spec.labels[STACK_LABEL] ?? '',
    image: familiarImage(spec.task_template.container_spec.image),
    mode,
    up: isJob(spec) ? completed : running,
    wanted: isJob(spec) ? completions : desired,
    activity: activityOf(service),
    ports: (endpoint?.ports ?? []).map(portText),
    hosts: [...new Set(servedRoutes(service).map(({ host }) => host))],
    canaryPercent: canaryPercent(service) ?? null,
    hasStackBackup: spec.stack_backup !== null,
  };
}

export const portText = (port: PortConfig): string => `${port.published_port}:${port.target_port}/${port.protocol}`;

function activityOf(service: Service): ServiceSummary['activity'] {
  if (service.stopped) return 'stopped';
  if (isUpdatePaused(service)) return 'paused';
  if (awaitsPromotion(service)) return 'canary';
  if (!isUpdating(service)) return 'none';
  return isRollingBack(service) ? 'rolling_back' : 'updating';
}

/**
 * Whether tabs get a summary of the task. A failed task is included until it is replaced, since it is still desired to
 * run.
 */
export function isPresent(task: Task, state: State): boolean {
  return isWanted(task) || !(isTerminal(task.status.state) || isOnLostNode(task, state) || isCalledOff(task));
}

/** Such a task never gets a node, so no agent ever moves it to a terminal state. */
export const isCalledOff = (task: Task): boolean => !isWanted(task) && !isAtLeast(task.status.state, 'assigned');

export function taskSummary(task: Task, state: State): TaskSummary {
  const { id, service_id, node_id, slot, spec, status } = task;
  const service = state.services.get(service_id);
  const reserved = occupies(task) ? spec.resources?.reservations : undefined;
  return {
    id,
    serviceId: service_id,
    nodeId: node_id,
    slot,
    phase: phaseOf(task, state),
    version: task.canary ? 'canary' : service && hasPresentContainer(task, service) ? 'current' : 'old',
    cpus: (reserved?.nano_cpus ?? 0) / 1e9,
    memory: reserved?.memory_bytes ?? 0,
    why: cut(status.err || waitsFor(task), WHY_BYTES_MAX),
  };
}

export function phaseOf(task: Task, state: State): Phase {
  const { state: reached } = task.status;
  if (isTerminal(reached)) return reached === 'failed' || reached === 'rejected' ? 'failed' : 'done';
  if (!isAtLeast(reached, 'assigned')) return isCalledOff(task) ? 'done' : 'waiting';
  if (isOnLostNode(task, state)) return 'lost';
  if (!isWanted(task)) return 'stopping';
  if (reached === 'running') return isUp(task) ? 'running' : 'unready';
  // In a crash loop, the replacement task spends most of its time in the restart delay, so it is shown as failed.
  if (task.desired_state === 'ready') return task.crashes > 0 ? 'failed' : 'waiting';
  return 'starting';
}

const isOnLostNode = ({ node_id }: Task, { nodes }: State): boolean =>
  node_id !== '' && (nodes.get(node_id)?.status.state ?? 'down') === 'down';
