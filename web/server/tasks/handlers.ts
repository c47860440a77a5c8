import * as v from 'valibot';
import { groupBy } from '../../../lib/group-by.js';
import { compareNaturally } from '../../../lib/human.js';
import { describeNodeVerdict } from '../../../model/task/verdicts.js';
import type { NodeVerdict } from '../../../proto/gen/swarm/v1/NodeVerdict.js';
import type { TaskPlacementReport, TaskCalls } from '../../protocol/tasks.js';
import type { WebUiCallContext } from '../context.js';
import { defineLiveQuery, nameSchema, type CallHandlerMap } from '../call-handler.js';
import { buildTaskDetails } from './details.js';

const idRequestSchema = v.object({ id: nameSchema });

export const taskHandlers: CallHandlerMap<TaskCalls> = {
  'task.details': defineLiveQuery('view', idRequestSchema, ({ id }, { mirror }) => buildTaskDetails(id, mirror.state)),
  // Refreshed slowly, since for each response a manager goes through all tasks of all nodes.
  'task.why': defineLiveQuery('view', idRequestSchema, ({ id }, context) => explainPlacement(id, context), {
    minMs: 2_000,
    maxMs: 10_000,
  }),
};

/** Asks the manager why each node can or cannot run the task, and groups the nodes that have the same reasons. */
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
  const verdicts = [...groupBy(sorted, ({ says }) => JSON.stringify(says)).values()].flatMap((group) =>
    group.slice(0, 1).map(({ says, fits }) => ({ nodeIds: group.map((node) => node.id), says, fits })),
  );
  return { summary, verdicts };
}
