/** The cluster map (the view of which tasks run on which node), shown as a table with one row for each task. */
import { SearchX } from 'lucide-preact';
import type { TaskSummary } from '../../protocol/picture.js';
import { formatTaskName } from '../link/cluster.js';
import { NodeLink } from '../nodes/node-link.js';
import { Card } from '../ui/layout.js';
import { TASK_PHASE_STATUSES } from '../ui/object-status.js';
import { EmptyState } from '../ui/states.js';
import { StatusBadge, Tag } from '../ui/status.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';
import { selectedServiceIds } from './highlight.js';
import { buildTaskUrl, VERSION_LABELS } from './task-details.js';

/**
 * A task gets a tag if it does not run its service's current version: it is old, or a canary that tries a new version.
 */
export const TASK_COLUMNS: readonly DataTableColumn<TaskSummary>[] = [
  {
    header: 'Task',
    cell: (task) => (
      <span class="row map-task">
        <a class="name" href={buildTaskUrl(task.id)}>
          {formatTaskName(task)}
        </a>
        {task.version !== 'current' && <Tag>{VERSION_LABELS[task.version]}</Tag>}
      </span>
    ),
  },
  { header: 'State', cell: ({ phase }) => <StatusBadge {...TASK_PHASE_STATUSES[phase]} /> },
];

const COLUMNS: readonly DataTableColumn<TaskSummary>[] = [
  ...TASK_COLUMNS,
  { header: 'Node', cell: ({ nodeId }) => (nodeId ? <NodeLink id={nodeId} /> : <span class="soft">none</span>) },
  { header: 'Reason', class: 'wide-only soft', cell: ({ why }) => why },
];

/**
 * If a service or stack is selected, lists only its tasks. When the map is shown as cards, it highlights them instead.
 */
export function TaskTable({ tasks }: { tasks: readonly TaskSummary[] }) {
  const rows = tasks.filter(({ serviceId }) => selectedServiceIds.value?.has(serviceId) ?? true);
  return (
    <Card isFlush>
      {rows.length > 0 ? (
        <DataTable label="Tasks" columns={COLUMNS} rows={rows} getKey={({ id }) => id} />
      ) : (
        <EmptyState icon={SearchX} title="No tasks" />
      )}
    </Card>
  );
}
