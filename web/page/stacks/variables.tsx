/**
 * The card with the variables that the cluster stores for a stack's files. A variable is `plain`, or `sealed` so that
 * only tasks get its value. The value of a sealed variable is null here, and is never shown.
 */
import { Plus } from 'lucide-preact';
import type { VariableUsage } from '../../../model/variables/usage.js';
import { ActionButton } from '../actions/action-button.js';
import { useServerCall } from '../link/calls.js';
import { Card } from '../ui/layout.js';
import { WithResponse } from '../ui/states.js';
import { Tag } from '../ui/status.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';
import { RelativeTime } from '../ui/text.js';

export function StackVariablesCard({ stack }: { stack: string }) {
  const response = useServerCall('stack.variables', { stack });
  const addButton = (
    <ActionButton icon={Plus} action={{ kind: 'set-variable', stack, name: '', value: '', source: 'sealed' }}>
      Add a variable
    </ActionButton>
  );
  return (
    <Card title="Variables" aside={addButton} isFlush={Boolean(response.data?.length)}>
      <WithResponse response={response} lines={1}>
        {(variables) =>
          variables.length === 0 ? (
            <p class="soft">No variables are stored, so each deploy supplies its own.</p>
          ) : (
            <DataTable label="Variables" columns={buildColumns(stack)} rows={variables} getKey={({ name }) => name} />
          )
        }
      </WithResponse>
    </Card>
  );
}

/**
 * `users` are the services that have the current value. `pending` are those that have another value until the next
 * deploy.
 */
const buildColumns = (stack: string): readonly DataTableColumn<VariableUsage>[] => [
  { header: 'Name', cell: ({ name }) => <code>{name}</code> },
  { header: 'Value', cell: ({ value }) => (value === null ? <Tag>sealed</Tag> : <code>{value}</code>) },
  {
    header: 'Used by',
    class: 'wide-only',
    cell: ({ users, pending }) => [...users, ...pending.map((name) => `${name} (pending)`)].join(', '),
  },
  {
    header: 'Last changed',
    class: 'wide-only',
    cell: ({ set_at, author }) => (
      <>
        <RelativeTime time={set_at} />
        {author && ` by ${author}`}
      </>
    ),
  },
  {
    header: 'Actions',
    class: 'actions',
    cell: ({ name, value }) => (
      <>
        <ActionButton
          variant="quiet"
          label={`Change ${name}`}
          action={{
            kind: 'set-variable',
            stack,
            name,
            value: value ?? '',
            source: value === null ? 'sealed' : 'plain',
          }}
        >
          Change
        </ActionButton>
        <ActionButton variant="quiet" label={`Remove ${name}`} action={{ kind: 'remove-variable', stack, name }}>
          Remove
        </ActionButton>
      </>
    ),
  },
];
