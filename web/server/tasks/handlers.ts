/**
 * Handles the web UI's calls about one task: its details, and why the scheduler has placed it on its node, or on none.
 * `mirror` is the server's cache of the cluster state. A live query sends its result again whenever it changes, and
 * 'view' is the lowest user role that may make it.
 */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { compareNaturally, formatFamiliarImage } from '../../../lib/human.js';
import { describeDependencyWait, getSlotKey, hasRun } from '../../../model/convergence/observed.js';
import { formatTaskName } from '../../../model/task/name.js';
import { isTerminal } from '../../../model/task/state.js';
import { describeNodeVerdict } from '../../../model/task/verdicts.js';
import type { NodeVerdict } from '../../../proto/gen/swarm/v1/NodeVerdict.js';
import type { Task } from '../../../proto/types.js';
import type { ResourceAmounts, TaskCalls, TaskDetails, TaskPlacementReport } from '../../protocol/tasks.js';
import { defineLiveQuery, nameSchema, type CallHandlerMap } from '../call-handler.js';
import type { WebUiCallContext } from '../context.js';
import type { MirrorState } from '../mirror.js';
import { formatPortMapping, toTaskSummary } from '../picture/summaries.js';

const idRequestSchema = v.object({ id: nameSchema });

export const taskHandlers: CallHandlerMap<TaskCalls> = {
  'task.details': defineLiveQuery('view', idRequestSchema, ({ id }, { mirror }) => buildTaskDetails(id, mirror.state)),
  // Refreshed slowly, since for each response a manager goes through all tasks of all nodes.
  'task.why': defineLiveQuery('view', idRequestSchema, ({ id }, context) => explainPlacement(id, context), {
    minMs: 2_000,
    maxMs: 10_000,
  }),
};

/**
 * Asks the manager why each node can or cannot run the task, and groups the nodes that have the same reasons (`says`).
 * The task's own node comes first, then the nodes with the fewest reasons against them (`refusals`).
 */
async function explainPlacement(id: string, { cluster, call }: WebUiCallContext): Promise<TaskPlacementReport> {
  const { task, summary, nodes } = await cluster.explainTask({ ref: id }, call);
  const placement = { node_id: task?.node_id ?? '' };
  const rank = (node: NodeVerdict): number => (node.node_id === placement.node_id ? -1 : node.refusals.length);
  const sorted = nodes
    .toSorted((a, b) => rank(a) - rank(b) || compareNaturally(a.hostname, b.hostname))
    .map((node) => ({
      id: node.node_id,
      says: describeNodeVerdict(node, placement),
      fits: node.refusals.length === 0,
    }));
  const verdicts = [...Map.groupBy(sorted, ({ says }) => JSON.stringify(says)).values()].flatMap((group) =>
    group.slice(0, 1).map(({ says, fits }) => ({ nodeIds: group.map((node) => node.id), says, fits })),
  );
  return { summary, verdicts };
}

/**
 * Builds the details that the web UI shows for one task, from the server's cache of the cluster state. Throws
 * NOT_FOUND.
 */
function buildTaskDetails(id: string, state: MirrorState): TaskDetails {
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

const OTHER_SLOT_TASKS_MAX = 5;

function listOtherSlotTasks(task: Task, state: MirrorState): Task[] {
  return [...state.tasks.byService(task.service_id)]
    .filter((other) => other.id !== task.id && getSlotKey(other) === getSlotKey(task))
    .sort((a, b) => b.created_at.localeCompare(a.created_at))
    .slice(0, OTHER_SLOT_TASKS_MAX);
}
