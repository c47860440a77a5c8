/** The card with the variables that the cluster stores for a stack. The value of a sealed variable is never shown. */
import { Plus } from 'lucide-preact';
import type { VariableStanding } from '../../../model/variables/standing.js';
import { ActionButton } from '../actions/act.js';
import { useAnswer } from '../link/calls.js';
import { Card } from '../ui/layout.js';
import { Answered } from '../ui/states.js';
import { Tag } from '../ui/status.js';
import { Table, type Column } from '../ui/table.js';
import { Ago } from '../ui/text.js';

export function Variables({ stack }: { stack: string }) {
  const answer = useAnswer('stack.variables', { stack });
  const add = (
    <ActionButton icon={Plus} action={{ kind: 'set-variable', stack, name: '', value: '', source: 'sealed' }}>
      Add a variable
    </ActionButton>
  );
  return (
    <Card title="Variables" aside={add} isFlush={Boolean(answer.data?.length)}>
      <Answered answer={answer} lines={1}>
        {(variables) =>
          variables.length === 0 ? (
            <p class="soft">No variables are stored, so each deploy supplies its own.</p>
          ) : (
            <Table label="Variables" columns={columnsOf(stack)} rows={variables} keyOf={({ name }) => name} />
          )
        }
      </Answered>
    </Card>
  );
}

const columnsOf = (stack: string): readonly Column<VariableStanding>[] => [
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
        <Ago time={set_at} />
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
          look="quiet"
          label={`Change ${name}`}
          action={{ kind: 'set-variable', stack, name, value: '', source: value === null ? 'sealed' : 'plain' }}
        >
          Change
        </ActionButton>
        <ActionButton look="quiet" label={`Remove ${name}`} action={{ kind: 'remove-variable', stack, name }}>
          Remove
        </ActionButton>
      </>
    ),
  },
];
