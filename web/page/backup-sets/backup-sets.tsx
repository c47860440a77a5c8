/**
 * The Backup sets view. The view covers all stacks, including stacks that exist only in a backup target and not in this
 * cluster. A `ProtectedStack` is one that gets backup sets, by default or by `x-backup`.
 */
import { Archive } from 'lucide-preact';
import type { ProtectedStack } from '../../protocol/backup-sets.js';
import { getQueryParam, urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { FilterInput, matchesFilter, DataTable, type DataTableColumn } from '../ui/table.js';
import { RelativeTime, CopyableCommand } from '../ui/text.js';
import { formatCount } from '../ui/format.js';
import { OperationHistory, RestoreTestStatus } from '../volumes/operations.js';
import { RunningBackupSetOperations } from './operations.js';
import { StoredBackupSets } from './stored.js';

export function BackupSetsView() {
  /** The stack "" selects all stacks. */
  const status = useServerCall('sets.status', { stack: '' });
  const { underWay = [], history = [] } = status.data ?? {};
  return (
    <View title="Backup sets" actions={<FilterInput label="Filter stacks" />}>
      <RunningBackupSetOperations operations={underWay} />
      <Card isFlush>
        <WithResponse response={status}>
          {({ stacks }) => (stacks.length > 0 ? <StackTable stacks={stacks} /> : <NoBackupSets />)}
        </WithResponse>
      </Card>
      <StoredBackupSets stack="" />
      <OperationHistory
        operations={history.filter(({ stack, source }) => matchesFilter(getQueryParam('q'), stack, source))}
        pageSize={10}
      />
    </View>
  );
}

const COLUMNS: DataTableColumn<ProtectedStack>[] = [
  {
    header: 'Stack',
    cell: ({ name, problemCount }) => (
      <span class="row">
        <a class="name" href={urls.stack(name)}>
          {name}
        </a>
        {problemCount > 0 && <StatusBadge tone="warn" word={formatCount(problemCount, 'problem')} />}
      </span>
    ),
  },
  { header: 'Last good set', cell: ({ lastGood }) => (lastGood ? <RelativeTime time={lastGood.time} /> : 'None yet') },
  { header: 'Restore tested', class: 'wide-only', cell: (stack) => <RestoreTestStatus {...stack} /> },
  { header: 'Target', class: 'soft wide-only', cell: ({ policy }) => policy.target },
];

function StackTable({ stacks }: { stacks: readonly ProtectedStack[] }) {
  const rows = stacks.filter(({ name }) => matchesFilter(getQueryParam('q'), name));
  if (rows.length === 0) return <EmptyState title="No stack with backups matches the filter" />;
  return (
    <DataTable label="Stacks with backups" columns={COLUMNS} rows={rows} getKey={({ name }) => name} pageSize={20} />
  );
}

const NoBackupSets = () => (
  <EmptyState icon={Archive} title="No stack of this cluster makes backup sets">
    <p>
      A stack is backed up once it has written data. To restore the stacks of a lost cluster, create its target here,
      and list the sets.
    </p>
    <CopyableCommand text="swarm backup-target create --help" />
  </EmptyState>
);
