/** The table of a node's tasks, with the current CPU and memory usage of each. */
import type { NodeSummary, TaskSummary } from '../../protocol/picture.js';
import { param, setParams } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { tasksOnNode } from '../link/cluster.js';
import { inOrder } from '../map/roster.js';
import { TASK_COLUMNS } from '../map/task-table.js';
import { Choice } from '../ui/button.js';
import { Card } from '../ui/layout.js';
import { Empty } from '../ui/states.js';
import { Table, type Column } from '../ui/table.js';
import { bytesText } from '../ui/words.js';

const ORDERS = [
  ['', 'By name'],
  ['cpu', 'By CPU'],
  ['memory', 'By memory'],
] as const;
const ROWS_MAX = 20;

/** As in `swarm stats`, 100% is one CPU. */
const percentText = (cpus: number): string => `${(100 * cpus).toFixed(1)}%`;

export function NodeTasks({ node }: { node: NodeSummary }) {
  const { data, failure } = useAnswer('node.tasks.use', node.isUp ? { id: node.id } : null);
  const isLoading = node.isUp && !data && !failure;
  const uses = new Map(data?.map((use) => [use.id, use]));
  const order = ORDERS.find(([value]) => value === param('sort'))?.[0] ?? '';
  const weightOf = ({ id }: TaskSummary): number => (order === '' ? 0 : (uses.get(id)?.[order] ?? -1));
  const rows = inOrder(tasksOnNode(node.id)).sort((a, b) => weightOf(b) - weightOf(a));
  const figure = (
    header: string,
    measure: 'cpu' | 'memory',
    text: (amount: number) => string,
  ): Column<TaskSummary> => ({
    header,
    class: measure === (order || 'memory') ? 'number node-figure' : 'number node-figure wide-only',
    cell: ({ id }) => {
      const amount = uses.get(id)?.[measure];
      if (isLoading) return <span aria-busy="true" />;
      return amount === undefined ? <NotMeasured /> : text(amount);
    },
  });
  const columns = [...TASK_COLUMNS, figure('CPU', 'cpu', percentText), figure('Memory', 'memory', bytesText)];
  return (
    <Card
      title="Tasks"
      isFlush
      aside={
        rows.length > 1 && (
          <Choice label="Order" value={order} options={ORDERS} onChange={(sort) => setParams({ sort })} />
        )
      }
    >
      {rows.length > 0 ? (
        <Table label="Tasks" columns={columns} rows={rows} keyOf={({ id }) => id} most={ROWS_MAX} />
      ) : (
        <Empty title="No tasks">
          {node.isUp && node.availability === 'active' && (
            <p>
              This node gets tasks when a service needs new ones. <code class="inline">swarm service rebalance</code>{' '}
              moves tasks here.
            </p>
          )}
        </Empty>
      )}
    </Card>
  );
}

const NotMeasured = () => (
  <span class="soft" role="img" aria-label="not measured" title="Not measured">
    –
  </span>
);
