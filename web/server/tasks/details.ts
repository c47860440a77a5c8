import { swarmError } from '../../../lib/errors.js';
import { formatFamiliarImage } from '../../../lib/human.js';
import { hasRun, getSlotKey, describeDependencyWait } from '../../../model/convergence/observed.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isTerminal } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import type { ResourceAmounts, TaskDetails } from '../../protocol/tasks.js';
import type { MirrorState } from '../mirror.js';
import { formatPortMapping, toTaskSummary } from '../picture/summaries.js';

const OTHERS_MAX = 5;

/** Builds the details that the web UI shows for one task. Throws NOT_FOUND. */
export function buildTaskDetails(id: string, state: MirrorState): TaskDetails {
  const task = state.tasks.get(id);
  if (!task) throw swarmError('NOT_FOUND', { kind: 'task', ref: id });
  const { spec, status } = task;
  const container = status.container_status;
  const hasEverRun = hasRun(task) || task.running_since !== '';
  return {
    summary: toTaskSummary(task, state),
    name: formatTaskName({ ...task, node_id: state.getNodeName(task.node_id) }),
    service: state.services.get(task.service_id)?.spec.name ?? '',
    state: status.state,
    since: status.timestamp,
    createdAt: task.created_at,
    why: status.err || describeDependencyWait(task),
    warning: status.warning,
    exitCode: container && hasEverRun && isTerminal(status.state) ? container.exit_code : null,
    hasRun: hasEverRun,
    image: formatFamiliarImage(spec.container_spec.image),
    containerId: container?.container_id ?? '',
    addresses: task.networks.map(({ network_id, addresses }) => ({
      network: state.networks.get(network_id)?.spec.name ?? '',
      addresses,
    })),
    ports: status.port_status.map(formatPortMapping),
    reservations: toResourceAmounts(spec.resources?.reservations),
    limits: toResourceAmounts(spec.resources?.limits),
    others: listOtherSlotTasks(task, state).map((other) => ({
      summary: toTaskSummary(other, state),
      createdAt: other.created_at,
    })),
  };
}

const toResourceAmounts = (
  resources: { nano_cpus: number; memory_bytes: number } | null | undefined,
): ResourceAmounts => ({
  cpus: (resources?.nano_cpus ?? 0) / 1e9,
  memory: resources?.memory_bytes ?? 0,
});

function listOtherSlotTasks(task: Task, state: MirrorState): Task[] {
  return [...state.tasks.byService(task.service_id)]
    .filter((other) => other.id !== task.id && getSlotKey(other) === getSlotKey(task))
    .sort((a, b) => b.created_at.localeCompare(a.created_at))
    .slice(0, OTHERS_MAX);
}
