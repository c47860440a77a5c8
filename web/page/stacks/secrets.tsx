import type { StackSecretSummary } from '../../protocol/stacks.js';
import { useServerCall } from '../link/calls.js';
import { Card } from '../ui/layout.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';
import { RelativeTime } from '../ui/text.js';

const COLUMNS: readonly DataTableColumn<StackSecretSummary>[] = [
  { header: 'Name', cell: ({ name }) => <code>{name}</code> },
  { header: 'Kind', class: 'soft', cell: ({ kind }) => kind },
  { header: 'Used by', cell: ({ users }) => users.join(', ') || <span class="soft">no service</span> },
  { header: 'Created', class: 'wide-only', cell: ({ createdAt }) => <RelativeTime time={createdAt} /> },
];

/** The secrets and configs that a stack owns or uses, without their content. Absent if there are none. */
export function StackSecretsCard({ stack }: { stack: string }) {
  const { data: rows = [] } = useServerCall('stack.secrets', { stack });
  if (rows.length === 0) return null;
  return (
    <Card title="Secrets and configs" isFlush>
      <DataTable
        label="Secrets and configs"
        columns={COLUMNS}
        rows={rows}
        getKey={({ kind, name }) => `${kind} ${name}`}
      />
    </Card>
  );
}
