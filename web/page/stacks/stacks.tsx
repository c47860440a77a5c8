/**
 * The Stacks view: lists all stacks, each with its status and its last deploy. Services that are in no stack have the
 * stack name "", and are left out.
 */
import './stacks.css';
import { GitBranch, Layers, Upload } from 'lucide-preact';
import { compareNaturally } from '../../../lib/human.js';
import type { StackFollowSummary } from '../../protocol/follows.js';
import type { ServiceSummary } from '../../protocol/picture.js';
import type { StackRevisionSummary } from '../../protocol/stacks.js';
import { ActionButton } from '../actions/action-button.js';
import { getQueryParam, urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { isLoaded, services, listServiceTasks } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { LinkButton } from '../ui/button.js';
import { TaskCells } from '../ui/cells.js';
import { Card, View } from '../ui/layout.js';
import { EmptyState, Loading } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { FilterInput, matchesFilter, DataTable, type DataTableColumn } from '../ui/table.js';
import { RelativeTime } from '../ui/text.js';
import { RemovedStacksCard } from './removed-stacks.js';
import { FOLLOW_STATUSES, toFollowAction } from './follow-status.js';
import { describeRevisionOrigin, getStackRevisionStatus, getStackStatus, formatTaskCount } from './stack-status.js';

interface StackRow {
  name: string;
  /** The stack's services. */
  members: ServiceSummary[];
  /** The stack's latest revision, which is the record of a deploy or a rollback. */
  last: StackRevisionSummary | undefined;
  follow: StackFollowSummary | undefined;
}

const COLUMNS: DataTableColumn<StackRow>[] = [
  {
    header: 'Stack',
    cell: ({ name }) => (
      <a class="name" href={urls.stack(name)}>
        {name}
      </a>
    ),
  },
  { header: 'State', cell: ({ name, members, last }) => <StatusBadge {...getStackStatus(name, members, last)} /> },
  { header: 'Services', class: 'number wide-only', cell: ({ members }) => members.length },
  { header: 'Tasks', class: 'stacks-tasks', cell: ({ members }) => <TasksCell members={members} /> },
  { header: 'Last deploy', class: 'stacks-last wide-only', cell: ({ last }) => last && <LastDeploy last={last} /> },
];

const BRANCH_COLUMN: DataTableColumn<StackRow> = {
  header: 'Branch',
  class: 'wide-only',
  cell: ({ follow }) =>
    follow && (
      <span class="row small">
        <bdi class="soft">{follow.settings.branch}</bdi>
        {FOLLOW_STATUSES[follow.state].tone !== 'good' && <StatusBadge {...FOLLOW_STATUSES[follow.state]} />}
      </span>
    ),
};

export function StacksView() {
  const lastRevisions = new Map(useServerCall('stacks.last', {}).data?.map((last) => [last.stack, last]));
  const follows = new Map(useServerCall('follows', { stack: '' }).data?.map((follow) => [follow.stack, follow]));
  const membersByStack = Map.groupBy(services.list(), ({ stack }) => stack);
  const removedStacks = useServerCall('stacks.removed', {}).data ?? [];
  // A followed stack has no services until its first commit is deployed. A removed one keeps its paused following.
  const followed = [...follows.values()].flatMap(({ stack, state }) =>
    state === 'paused' && removedStacks.some(({ name }) => name === stack) ? [] : stack,
  );
  const stacks = [...new Set([...membersByStack.keys(), ...followed])]
    .filter((name) => name !== '')
    .map((name) => ({
      name,
      members: membersByStack.get(name) ?? [],
      last: lastRevisions.get(name),
      follow: follows.get(name),
    }))
    .sort((a, b) => compareNaturally(a.name, b.name));
  const rows = stacks.filter(({ name }) => matchesFilter(getQueryParam('q'), name));
  const removed = removedStacks
    .filter(({ name }) => matchesFilter(getQueryParam('q'), name) && !stacks.some((stack) => stack.name === name))
    .sort((a, b) => compareNaturally(a.name, b.name));
  return (
    <View
      title="Stacks"
      actions={
        stacks.length > 0 && (
          <>
            <FilterInput label="Filter stacks" />
            <FollowButton />
            <DeployButton />
          </>
        )
      }
    >
      <Card isFlush>
        {!isLoaded.value ? (
          <Loading />
        ) : stacks.length === 0 ? (
          <EmptyState icon={Layers} title={removed.length > 0 ? 'No deployed stacks' : 'No stacks yet'}>
            <p>A stack is a group of services, with their networks, volumes and secrets, from a Compose file.</p>
            <DeployButton />
            <FollowButton />
            {hasRole('admin') && <LinkButton href={urls.backupSets()}>Restore from a backup set</LinkButton>}
          </EmptyState>
        ) : rows.length === 0 ? (
          <EmptyState title="No stack matches the filter" />
        ) : (
          <DataTable
            label="Stacks"
            columns={followed.length > 0 ? [...COLUMNS, BRANCH_COLUMN] : COLUMNS}
            rows={rows}
            getKey={({ name }) => name}
            pageSize={50}
          />
        )}
      </Card>
      {removed.length > 0 && <RemovedStacksCard stacks={removed} />}
    </View>
  );
}

const DeployButton = () =>
  hasRole('deploy') ? (
    <LinkButton variant="primary" icon={Upload} href={urls.deploy()}>
      Deploy a stack
    </LinkButton>
  ) : null;

const FollowButton = () => (
  <ActionButton icon={GitBranch} action={toFollowAction('')}>
    Follow a branch
  </ActionButton>
);

const TasksCell = ({ members }: Pick<StackRow, 'members'>) => (
  <span class="row">
    <span class="wide-only">
      <TaskCells tasks={members.flatMap(({ id }) => listServiceTasks(id))} maxCells={10} />
    </span>
    <span class="soft small">{formatTaskCount(members)}</span>
  </span>
);

const LastDeploy = ({ last }: { last: StackRevisionSummary }) => (
  <span class="row small">
    <span class="soft">
      {describeRevisionOrigin(last)}, <RelativeTime time={last.createdAt} />
    </span>
    {!last.isUnderWay && last.state !== 'succeeded' && <StatusBadge {...getStackRevisionStatus(last)} />}
  </span>
);
