/** The table form of the cluster map, with one row for each task. */
import { SearchX } from 'lucide-preact';
import type { TaskSummary } from '../../protocol/picture.js';
import { nameOfTask } from '../link/cluster.js';
import { NodeLink } from '../nodes/node-link.js';
import { Card } from '../ui/layout.js';
import { PHASES } from '../ui/standing.js';
import { Empty } from '../ui/states.js';
import { Status, Tag } from '../ui/status.js';
import { Table, type Column } from '../ui/table.js';
import { chosenServices } from './light.js';
import { addressOfTask, VERSIONS } from './task-details.js';

export const TASK_COLUMNS: readonly Column<TaskSummary>[] = [
  {
    header: 'Task',
    cell: (task) => (
      <span class="row map-task">
        <a class="name" href={addressOfTask(task.id)}>
          {nameOfTask(task)}
        </a>
        {task.version !== 'current' && <Tag>{VERSIONS[task.version]}</Tag>}
      </span>
    ),
  },
  { header: 'State', cell: ({ phase }) => <Status {...PHASES[phase]} /> },
];

const COLUMNS: readonly Column<TaskSummary>[] = [
  ...TASK_COLUMNS,
  { header: 'Node', cell: ({ nodeId }) => (nodeId ? <NodeLink id={nodeId} /> : <span class="soft">none</span>) },
  { header: 'Reason', class: 'wide-only soft', cell: ({ why }) => why },
];

/** If a service or stack is selected, lists only its tasks. The card form highlights them instead. */
export function TaskTable({ tasks }: { tasks: readonly TaskSummary[] }) {
  const rows = tasks.filter(({ serviceId }) => chosenServices.value?.has(serviceId) ?? true);
  return (
    <Card isFlush>
      {rows.length > 0 ? (
        <Table label="Tasks" columns={COLUMNS} rows={rows} keyOf={({ id }) => id} />
      ) : (
        <Empty icon={SearchX} title="No tasks" />
      )}
    </Card>
  );
}
