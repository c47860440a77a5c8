/**
 * Lists the backup sets that are stored in the backup target, such as an S3 bucket. The list is loaded only on request,
 * since a node must start restic to read it. A set is `suspect` if its data has shrunk so much that it does not count
 * as a good backup. Its `revision` is the number of the stack's version that was backed up, and `release` is the name
 * that a user gave to that version.
 */
import { ArchiveRestore, List } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { StoredBackupSet } from '../../protocol/backup-sets.js';
import { ActionButton } from '../actions/action-button.js';
import { createRestoreAction } from '../actions/restore-action.js';
import { getQueryParam } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { hasRole } from '../link/connection.js';
import { Button } from '../ui/button.js';
import { Card } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { Notice, StatusBadge } from '../ui/status.js';
import { matchesFilter, DataTable, type DataTableColumn } from '../ui/table.js';
import { AbsoluteTime, Sentence } from '../ui/text.js';
import { formatSize } from '../ui/format.js';

/** An empty `stack` selects all stacks. A list that is already shown is reloaded when `version` changes. */
export function StoredBackupSets({ stack, version = '' }: { stack: string; version?: string }) {
  const [loadCount, setLoadCount] = useState(0);
  if (stack === '' && !hasRole('admin'))
    return (
      <Card title="Stored sets">
        <p class="soft">A stack's page lists its sets. Only the role admin can list those of all stacks.</p>
      </Card>
    );
  const listButton = (
    <Button icon={List} onClick={() => setLoadCount(loadCount + 1)}>
      {loadCount === 0 ? 'List the sets' : 'Refresh'}
    </Button>
  );
  return (
    <Card title="Stored sets" isFlush={loadCount > 0} aside={listButton}>
      {loadCount > 0 ? (
        <StoredBackupSetTable key={`${loadCount} ${version}`} stack={stack} />
      ) : (
        <p class="soft">
          Lists the backup sets in the target, including those of other clusters. An admin can restore any of them.
        </p>
      )}
    </Card>
  );
}

const renderSetTime = ({ time, suspect, missing, isUnreachable }: StoredBackupSet) => (
  <span class="row">
    <AbsoluteTime time={time} />
    {isUnreachable && <StatusBadge tone="warn" word="Unreachable" />}
    {suspect && <StatusBadge tone="warn" word="Suspect" />}
    {missing.length > 0 && <StatusBadge tone="warn" word="Partial" />}
  </span>
);

const TIME_COLUMN: DataTableColumn<StoredBackupSet> = { header: 'Created', cell: renderSetTime };

/** Stack and time share a column, since a phone has no room for both. */
const STACK_AND_TIME_COLUMN: DataTableColumn<StoredBackupSet> = {
  header: 'Stack and time',
  cell: (set) => (
    <span class="row">
      <span class="name">{set.stack}</span>
      {renderSetTime(set)}
    </span>
  ),
};

const COLUMNS: DataTableColumn<StoredBackupSet>[] = [
  { header: 'Set', class: 'wide-only', cell: ({ id }) => <code>{id}</code> },
  {
    header: 'Revision',
    class: 'soft wide-only',
    cell: ({ revision, release }) => revision > 0 && `${revision}${release && ` (${release})`}`,
  },
  { header: 'Size', class: 'number', cell: ({ bytes }) => formatSize(bytes) },
  {
    header: 'Actions',
    class: 'actions',
    cell: (set) => (
      <ActionButton
        variant="quiet"
        label={`Restore the set ${set.id} of ${set.stack}`}
        action={createRestoreAction(set)}
      >
        Restore
      </ActionButton>
    ),
  },
];

const renderSetNote = ({ isForeign, cluster, missing, pin }: StoredBackupSet) =>
  (isForeign || missing.length > 0 || pin !== undefined) && (
    <span class="soft">
      {pin && `Pinned: ${pin}. `}
      {missing.length > 0 && `Lacks ${missing.join(', ')}. `}
      {isForeign && (
        <>
          From another cluster: <code>{cluster}</code>
        </>
      )}
    </span>
  );

function StoredBackupSetTable({ stack }: { stack: string }) {
  const response = useServerCall('sets.stored', { stack });
  return (
    <WithResponse response={response}>
      {({ sets, errors }) => {
        const rows = sets.filter((set) => matchesFilter(getQueryParam('q'), set.stack));
        return (
          <>
            {errors.map((text) => (
              <Notice key={text} tone="warn">
                <Sentence text={text} />
              </Notice>
            ))}
            {rows.length > 0 ? (
              <DataTable
                label="Stored sets"
                columns={[stack === '' ? STACK_AND_TIME_COLUMN : TIME_COLUMN, ...COLUMNS]}
                rows={rows}
                getKey={({ cluster, id }) => `${cluster} ${id}`}
                renderNote={renderSetNote}
                pageSize={20}
              />
            ) : (
              errors.length === 0 && (
                <EmptyState
                  icon={ArchiveRestore}
                  title={sets.length > 0 ? 'No set matches the filter' : 'No backup set was found'}
                />
              )
            )}
          </>
        );
      }}
    </WithResponse>
  );
}
