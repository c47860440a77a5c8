/**
 * The Backup sets view. A backup set is a backup of a whole stack at one moment. The view covers all stacks, including
 * stacks that exist only in a backup target and not in this cluster.
 */
import { Archive } from 'lucide-preact';
import type { ProtectedStack } from '../../protocol/backup-sets.js';
import { param, to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Filter, matches, Table, type Column } from '../ui/table.js';
import { Ago, Command } from '../ui/text.js';
import { countText } from '../ui/words.js';
import { History, Tested } from '../volumes/operations.js';
import { SetsUnderWay } from './operations.js';
import { StoredSets } from './stored.js';

export function BackupSetsView() {
  const status = useAnswer('sets.status', { stack: '' });
  const { underWay = [], history = [] } = status.data ?? {};
  return (
    <View title="Backup sets" actions={<Filter label="Filter stacks" />}>
      <SetsUnderWay operations={underWay} />
      <Card isFlush>
        <Answered answer={status}>
          {({ stacks }) => (stacks.length > 0 ? <Stacks stacks={stacks} /> : <None />)}
        </Answered>
      </Card>
      <StoredSets stack="" />
      <History operations={history.filter(({ stack, source }) => matches(param('q'), stack, source))} most={10} />
    </View>
  );
}

const COLUMNS: Column<ProtectedStack>[] = [
  {
    header: 'Stack',
    cell: ({ name, problemCount }) => (
      <span class="row">
        <a class="name" href={to.stack(name)}>
          {name}
        </a>
        {problemCount > 0 && <Status tone="warn" word={countText(problemCount, 'problem')} />}
      </span>
    ),
  },
  { header: 'Last good set', cell: ({ lastGood }) => (lastGood ? <Ago time={lastGood.time} /> : 'None yet') },
  { header: 'Restore tested', class: 'wide-only', cell: (stack) => <Tested {...stack} /> },
  { header: 'Target', class: 'soft wide-only', cell: ({ policy }) => policy.target },
];

function Stacks({ stacks }: { stacks: readonly ProtectedStack[] }) {
  const rows = stacks.filter(({ name }) => matches(param('q'), name));
  if (rows.length === 0) return <Empty title="No stack with backups matches the filter" />;
  return <Table label="Stacks with backups" columns={COLUMNS} rows={rows} keyOf={({ name }) => name} most={20} />;
}

const None = () => (
  <Empty icon={Archive} title="No stack of this cluster makes backup sets">
    <p>
      Create a target with a recovery key, and put <code class="inline">x-backup</code> at the top of a stack file. To
      restore the stacks of a lost cluster, create its target here, and list the sets.
    </p>
    <Command text="swarm volume target create --help" />
  </Empty>
);
