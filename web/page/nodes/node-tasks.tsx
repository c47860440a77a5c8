/** The table of a node's tasks, with the current CPU and memory usage of each. */
import type { NodeSummary, TaskSummary } from '../../protocol/picture.js';
import { getQueryParam, setQueryParams } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { listNodeTasks } from '../link/cluster.js';
import { sortTasks } from '../map/service-order.js';
import { TASK_COLUMNS } from '../map/task-table.js';
import { SegmentedControl } from '../ui/button.js';
import { Card } from '../ui/layout.js';
import { EmptyState } from '../ui/states.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';
import { formatSize } from '../ui/format.js';

const SORT_OPTIONS = [
  ['', 'By name'],
  ['cpu', 'By CPU'],
  ['memory', 'By memory'],
] as const;
const ROWS_MAX = 20;

/** As in `swarm stats`, 100% is one CPU. */
const formatCpuPercent = (cpus: number): string => `${(100 * cpus).toFixed(1)}%`;

export function NodeTasks({ node }: { node: NodeSummary }) {
  const { data, failure } = useServerCall('node.tasks.use', node.isUp ? { id: node.id } : null);
  const isLoading = node.isUp && !data && !failure;
  const usageByTask = new Map(data?.map((usage) => [usage.id, usage]));
  const sortKey = SORT_OPTIONS.find(([value]) => value === getQueryParam('sort'))?.[0] ?? '';
  /**
   * With the sort key "" (by name), all values are equal, which keeps the order of `sortTasks`. Tasks without a
   * measurement come last.
   */
  const getSortValue = ({ id }: TaskSummary): number => (sortKey === '' ? 0 : (usageByTask.get(id)?.[sortKey] ?? -1));
  const rows = sortTasks(listNodeTasks(node.id)).sort((a, b) => getSortValue(b) - getSortValue(a));
  const createUsageColumn = (
    header: string,
    measure: 'cpu' | 'memory',
    format: (amount: number) => string,
  ): DataTableColumn<TaskSummary> => ({
    header,
    class: measure === (sortKey || 'memory') ? 'number node-figure' : 'number node-figure wide-only',
    cell: ({ id }) => {
      const amount = usageByTask.get(id)?.[measure];
      if (isLoading) return <span aria-busy="true" />;
      return amount === undefined ? <NotMeasured /> : format(amount);
    },
  });
  const columns = [
    ...TASK_COLUMNS,
    createUsageColumn('CPU', 'cpu', formatCpuPercent),
    createUsageColumn('Memory', 'memory', formatSize),
  ];
  return (
    <Card
      title="Tasks"
      isFlush
      aside={
        rows.length > 1 && (
          <SegmentedControl
            label="Order"
            value={sortKey}
            options={SORT_OPTIONS}
            onChange={(sort) => setQueryParams({ sort })}
          />
        )
      }
    >
      {rows.length > 0 ? (
        <DataTable label="Tasks" columns={columns} rows={rows} getKey={({ id }) => id} pageSize={ROWS_MAX} />
      ) : (
        <EmptyState title="No tasks">
          {node.isUp && node.availability === 'active' && (
            <p>
              This node gets tasks when a service needs new ones. <code class="inline">swarm service rebalance</code>{' '}
              moves tasks here.
            </p>
          )}
        </EmptyState>
      )}
    </Card>
  );
}

const NotMeasured = () => (
  <span class="soft" role="img" aria-label="not measured" title="Not measured">
    –
  </span>
);
