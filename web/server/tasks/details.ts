import { swarmError } from '../../../lib/errors.js';
import { familiarImage } from '../../../lib/human.js';
import { hasRun, slotOf, waitsFor } from '../../../model/convergence/observed.js';
import { taskName } from '../../../model/task/name.js';
import { isTerminal } from '../../../model/task/state.js';
import type { Task } from '../../../proto/types.js';
import type { Amounts, TaskDetails } from '../../protocol/tasks.js';
import type { State } from '../mirror.js';
import { portText, taskSummary } from '../picture/summaries.js';

const OTHERS_MAX = 5;

/** Builds the details that the web UI shows for one task. Throws NOT_FOUND. */
export function taskDetails(id: string, state: State): TaskDetails {
  const task = state.tasks.get(id);
  if (!task) throw swarmError('NOT_FOUND', { kind: 'task', ref: id });
  const { spec, status } = task;
  const container = status.container_status;
  const ran = hasRun(task) || task.running_since !== '';
  return {
    summary: taskSummary(task, state),
    name: taskName({ ...task, node_id: state.nameOfNode(task.node_id) }),
    service: state.services.get(task.service_id)?.spec.name ?? '',
    state: status.state,
    since: status.timestamp,
    createdAt: task.created_at,
    why: status.err || waitsFor(task),
    warning: status.warning,
    exitCode: container && ran && isTerminal(status.state) ? container.exit_code : null,
    hasRun: ran,
    image: familiarImage(spec.container_spec.image),
    containerId: container?.container_id ?? '',
    addresses: task.networks.map(({ network_id, addresses }) => ({
      network: state.networks.get(network_id)?.spec.name ?? '',
      addresses,
    })),
    ports: status.port_status.map(portText),
    reservations: amounts(spec.resources?.reservations),
    limits: amounts(spec.resources?.limits),
    others: othersInSlot(task, state).map((other) => ({
      summary: taskSummary(other, state),
      createdAt: other.created_at,
    })),
  };
}

const amounts = (resources: { nano_cpus: number; memory_bytes: number } | null | undefined): Amounts => ({
  cpus: (resources?.nano_cpus ?? 0) / 1e9,
  memory: resources?.memory_bytes ?? 0,
});

function othersInSlot(task: Task, state: State): Task[] {
  return [...state.tasks.byService(task.service_id)]
    .filter((other) => other.id !== task.id && slotOf(other) === slotOf(task))
    .sort((a, b) => b.created_at.localeCompare(a.created_at))
    .slice(0, OTHERS_MAX);
}
