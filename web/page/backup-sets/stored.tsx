/**
 * Lists the backup sets (backups of whole stacks) that are stored in the backup target. The list is loaded only on
 * request, since a node must start restic to read it.
 */
import { ArchiveRestore, List } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { ActionOf } from '../../protocol/actions.js';
import type { StoredSet } from '../../protocol/backup-sets.js';
import { ActionButton } from '../actions/act.js';
import { param } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { Button } from '../ui/button.js';
import { Card } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Notice, Status } from '../ui/status.js';
import { matches, Table, type Column } from '../ui/table.js';
import { Moment, Sentence } from '../ui/text.js';
import { bytesText } from '../ui/words.js';

/** An empty `stack` selects all stacks. A list that is already shown is reloaded when `version` changes. */
export function StoredSets({ stack, version = '' }: { stack: string; version?: string }) {
  const [reads, setReads] = useState(0);
  const lister = (
    <Button icon={List} onClick={() => setReads(reads + 1)}>
      {reads === 0 ? 'List the sets' : 'Refresh'}
    </Button>
  );
  return (
    <Card title="Stored sets" isFlush={reads > 0} aside={lister}>
      {reads > 0 ? (
        <Sets key={`${reads} ${version}`} stack={stack} />
      ) : (
        <p class="soft">
          Lists the backup sets in the target, including those of other clusters. An admin can restore any of them.
        </p>
      )}
    </Card>
  );
}

const restoreOf = ({ stack, id, cluster, target }: StoredSet): ActionOf<'restore-stack'> => ({
  kind: 'restore-stack',
  stack,
  set: { id, cluster, target },
  mode: 'in-place',
  copyName: `${stack}-copy`,
  allowEgress: false,
  dropConstraints: false,
});

const timeOf = ({ time, suspect }: StoredSet) => (
  <span class="row">
    <Moment time={time} />
    {suspect && <Status tone="warn" word="Suspect" />}
  </span>
);

const TIME: Column<StoredSet> = { header: 'Created', cell: timeOf };

/** Stack and time share a column, since a phone has no room for both. */
const STACK_AND_TIME: Column<StoredSet> = {
  header: 'Stack and time',
  cell: (set) => (
    <span class="row">
      <span class="name">{set.stack}</span>
      {timeOf(set)}
    </span>
  ),
};

const COLUMNS: Column<StoredSet>[] = [
  { header: 'Set', class: 'wide-only', cell: ({ id }) => <code>{id}</code> },
  {
    header: 'Revision',
    class: 'soft wide-only',
    cell: ({ revision, release }) => revision > 0 && `${revision}${release && ` (${release})`}`,
  },
  { header: 'Size', class: 'number', cell: ({ bytes }) => bytesText(bytes) },
  {
    header: 'Actions',
    class: 'actions',
    cell: (set) => (
      <ActionButton look="quiet" label={`Restore the set ${set.id} of ${set.stack}`} action={restoreOf(set)}>
        Restore
      </ActionButton>
    ),
  },
];

const originOf = ({ isForeign, cluster }: StoredSet) =>
  isForeign && (
    <span class="soft">
      From another cluster: <code>{cluster}</code>
    </span>
  );

function Sets({ stack }: { stack: string }) {
  const answer = useAnswer('sets.stored', { stack });
  return (
    <Answered answer={answer}>
      {({ sets, errors }) => {
        const rows = sets.filter((set) => matches(param('q'), set.stack));
        return (
          <>
            {errors.map((text) => (
              <Notice key={text} tone="warn">
                <Sentence text={text} />
              </Notice>
            ))}
            {rows.length > 0 ? (
              <Table
                label="Stored sets"
                columns={[stack === '' ? STACK_AND_TIME : TIME, ...COLUMNS]}
                rows={rows}
                keyOf={({ cluster, id }) => `${cluster} ${id}`}
                noteOf={originOf}
                most={20}
              />
            ) : (
              errors.length === 0 && (
                <Empty
                  icon={ArchiveRestore}
                  title={sets.length > 0 ? 'No set matches the filter' : 'No backup set was found'}
                />
              )
            )}
          </>
        );
      }}
    </Answered>
  );
}
