import * as v from 'valibot';
import { groupBy } from '../../../lib/group-by.js';
import { naturalOrder } from '../../../lib/human.js';
import { verdictsOf } from '../../../model/task/verdicts.js';
import type { NodeVerdict } from '../../../proto/gen/swarm/v1/NodeVerdict.js';
import type { Explanation, TaskCalls } from '../../protocol/tasks.js';
import type { Context } from '../context.js';
import { live, name, type Rows } from '../row.js';
import { taskDetails } from './details.js';

const byId = v.object({ id: name });

export const taskRows: Rows<TaskCalls> = {
  'task.details': live('view', byId, ({ id }, { mirror }) => taskDetails(id, mirror.state)),
  // Refreshed slowly, since for each response a manager goes through all tasks of all nodes.
  'task.why': live('view', byId, ({ id }, context) => explanation(id, context), { least: 2_000, most: 10_000 }),
};

/** Asks the manager why each node can or cannot run the task, and groups the nodes that have the same reasons. */
async function explanation(id: string, { cluster, call }: Context): Promise<Explanation> {
  const { task, summary, nodes } = await cluster.explainTask({ ref: id }, call);
  const place = { node_id: task?.node_id ?? '' };
  const rank = (node: NodeVerdict): number => (node.node_id === place.node_id ? -1 : node.refusals.length);
  const sorted = nodes
    .toSorted((a, b) => rank(a) - rank(b) || naturalOrder(a.hostname, b.hostname))
    .map((node) => ({ id: node.node_id, says: verdictsOf(node, place), fits: node.refusals.length === 0 }));
  const verdicts = [...groupBy(sorted, ({ says }) => JSON.stringify(says)).values()].flatMap((alike) =>
    alike.slice(0, 1).map(({ says, fits }) => ({ nodeIds: alike.map((node) => node.id), says, fits })),
  );
  return { summary, verdicts };
}
