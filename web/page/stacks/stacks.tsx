/** The Stacks view: lists all stacks, each with its status and its last deploy. */
import './stacks.css';
import { Layers, Upload } from 'lucide-preact';
import { groupBy } from '../../../lib/group-by.js';
import { naturalOrder } from '../../../lib/human.js';
import type { ServiceSummary } from '../../protocol/picture.js';
import type { Revision } from '../../protocol/stacks.js';
import { param, to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { isLoaded, services, tasksOfService } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { LinkButton } from '../ui/button.js';
import { Cells } from '../ui/cells.js';
import { Card, View } from '../ui/layout.js';
import { Empty, Loading } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Filter, matches, Table, type Column } from '../ui/table.js';
import { Ago, Command } from '../ui/text.js';
import { originText, standingOfRevision, standingOfStack, tasksText } from './standing.js';

interface Row {
  name: string;
  /** The stack's services. */
  members: ServiceSummary[];
  /** The stack's latest revision. */
  last: Revision | undefined;
}

const COLUMNS: Column<Row>[] = [
  {
    header: 'Stack',
    cell: ({ name }) => (
      <a class="name" href={to.stack(name)}>
        {name}
      </a>
    ),
  },
  { header: 'State', cell: ({ name, members, last }) => <Status {...standingOfStack(name, members, last)} /> },
  { header: 'Services', class: 'number wide-only', cell: ({ members }) => members.length },
  { header: 'Tasks', class: 'stacks-tasks', cell: ({ members }) => <Tasks members={members} /> },
  { header: 'Last deploy', class: 'stacks-last wide-only', cell: ({ last }) => last && <LastDeploy last={last} /> },
];

export function StacksView() {
  const lasts = new Map(useAnswer('stacks.last', {}).data?.map((last) => [last.stack, last]));
  const all = [...groupBy(services.all(), ({ stack }) => stack)]
    .flatMap(([name, members]) => (name === '' ? [] : { name, members, last: lasts.get(name) }))
    .sort((a, b) => naturalOrder(a.name, b.name));
  const rows = all.filter(({ name }) => matches(param('q'), name));
  return (
    <View
      title="Stacks"
      actions={
        all.length > 0 && (
          <>
            <Filter label="Filter stacks" />
            <DeployButton />
          </>
        )
      }
    >
      <Card isFlush>
        {!isLoaded.value ? (
          <Loading />
        ) : all.length === 0 ? (
          <Empty icon={Layers} title="No stacks yet">
            <p>A stack is a group of services, with their networks, volumes and secrets, from a Compose file.</p>
            <DeployButton />
            <Command text="swarm stack deploy -c compose.yml NAME" />
            {hasRole('admin') && <LinkButton href={to.backupSets()}>Restore from a backup set</LinkButton>}
          </Empty>
        ) : rows.length === 0 ? (
          <Empty title="No stack matches the filter" />
        ) : (
          <Table label="Stacks" columns={COLUMNS} rows={rows} keyOf={({ name }) => name} most={50} />
        )}
      </Card>
    </View>
  );
}

const DeployButton = () =>
  hasRole('deploy') ? (
    <LinkButton look="primary" icon={Upload} href={to.deploy()}>
      Deploy a stack
    </LinkButton>
  ) : null;

const Tasks = ({ members }: Pick<Row, 'members'>) => (
  <span class="row">
    <span class="wide-only">
      <Cells tasks={members.flatMap(({ id }) => tasksOfService(id))} most={10} />
    </span>
    <span class="soft small">{tasksText(members)}</span>
  </span>
);

const LastDeploy = ({ last }: { last: Revision }) => (
  <span class="row small">
    <span class="soft">
      {originText(last)}, <Ago time={last.createdAt} />
    </span>
    {!last.isUnderWay && last.state !== 'succeeded' && <Status {...standingOfRevision(last)} />}
  </span>
);
