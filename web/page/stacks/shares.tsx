import type { StackShareSummary } from '../../protocol/stacks.js';
import { useServerCall } from '../link/calls.js';
import { Card } from '../ui/layout.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';

const COLUMNS: readonly DataTableColumn<StackShareSummary>[] = [
  { header: 'Name', cell: ({ name }) => <code>{name}</code> },
  { header: 'Kind', class: 'soft', cell: ({ kind }) => kind },
  { header: 'Access', cell: ({ access }) => access },
];

/** What the role `deploy` may use in a stack, beyond the stack's own objects. Absent if there is nothing. */
export function StackSharesCard({ stack }: { stack: string }) {
  const { data: rows = [] } = useServerCall('stack.shares', { stack });
  if (rows.length === 0) return null;
  return (
    <Card title="Shared with this stack" isFlush>
      <DataTable label="Shares" columns={COLUMNS} rows={rows} getKey={({ kind, name }) => `${kind} ${name}`} />
    </Card>
  );
}
