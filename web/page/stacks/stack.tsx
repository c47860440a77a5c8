/**
 * The view of one stack: its problems, the deploy in progress, its services in start order, its revisions, and its
 * backup sets. Canaries are trial tasks of a new version, which run beside the old tasks until they are promoted.
 */
import './stacks.css';
import { BadgeCheck, GitBranch, Layers, Pencil, Play, ScrollText, Square, Trash2, Undo2 } from 'lucide-preact';
import type { ServiceSummary } from '../../protocol/picture.js';
import { canDeployStack } from '../../protocol/roles.js';
import { ActionButton } from '../actions/action-button.js';
import { urls } from '../router.js';
import { StackBackups } from '../backup-sets/stack-backups.js';
import { RunningBackupSetOperations } from '../backup-sets/operations.js';
import { UsageCard } from '../charts/usage.js';
import { useServerCall } from '../link/calls.js';
import { isLoaded, services } from '../link/cluster.js';
import { hasRole, session } from '../link/connection.js';
import { CanaryCards } from '../services/canary-cards.js';
import { RecentEventsCard } from '../story/recent.js';
import { LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { EmptyState, Loading } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { RelativeTime } from '../ui/text.js';
import { ProblemCards } from '../ui/problem-cards.js';
import { formatCount } from '../ui/format.js';
import { StackFollowCard } from './follow.js';
import { FOLLOW_RULES, toFollowAction } from './follow-status.js';
import { DeployProgress } from './progress.js';
import { StackRevisionsCard } from './revisions.js';
import { StackSecretsCard } from './secrets.js';
import { StackSharesCard } from './shares.js';
import { StackSitesCard } from './sites.js';
import { getStackStatus, formatTaskCount, listStackProblemGroups } from './stack-status.js';
import { ServiceTiersCard } from './tiers.js';
import { StackVariablesCard } from './variables.js';

const BREADCRUMBS = [['Stacks', '/stacks']] as const;

export function StackView({ name }: { name: string }) {
  const history = useServerCall('stack.revisions', { stack: name });
  const follows = useServerCall('follows', { stack: name });
  const [follow] = follows.data ?? [];
  const members = services.list().filter(({ stack }) => stack === name);
  const { revisions = [] } = history.data ?? {};
  const [lastRevision] = revisions;
  const backups = useServerCall('sets.status', { stack: name });
  // A stack that has revisions but no services may be in the middle of a restore, which recreates them all.
  const hasBackups =
    members.length > 0 ? Boolean(backups.data?.stacks.length) : isLoaded.value && lastRevision !== undefined;
  if (members.length === 0 && !lastRevision && !follow) {
    const isLoadingDone =
      isLoaded.value && [history, follows].every(({ data, failure }) => (data ?? failure) !== undefined);
    return (
      <View title={name} breadcrumbs={BREADCRUMBS}>
        <Card>{isLoadingDone ? <StackNotFound name={name} /> : <Loading />}</Card>
      </View>
    );
  }
  const problemGroups = listStackProblemGroups(name, members).filter(
    ({ problems }) => !follow || problems.some(({ rule }) => !FOLLOW_RULES.includes(rule)),
  );
  return (
    <View
      title={name}
      breadcrumbs={BREADCRUMBS}
      status={<StatusBadge {...getStackStatus(name, members, lastRevision)} />}
      subtitle={
        <>
          <span>{formatCount(members.length, 'service')}</span>
          <span>{formatTaskCount(members)}</span>
          {lastRevision && (
            <span>
              Revision {lastRevision.number}, <RelativeTime time={lastRevision.createdAt} />
            </span>
          )}
        </>
      }
      actions={
        <Actions
          name={name}
          members={members}
          hasEarlierRevision={revisions.length > 1}
          mayFollow={follows.data?.length === 0}
        />
      }
    >
      <ProblemCards groups={problemGroups} />
      <RunningBackupSetOperations operations={backups.data?.underWay ?? []} />
      {lastRevision?.isUnderWay ? (
        <Card>
          <DeployProgress stack={name} revision={lastRevision.number} />
        </Card>
      ) : (
        <CanaryCards stack={name} />
      )}
      {follow && <StackFollowCard follow={follow} />}
      {members.some(({ hosts }) => hosts.length > 0) && <StackSitesCard stack={name} members={members} />}
      <ServiceTiersCard stack={name} />
      <UsageCard kind="stack" name={name} />
      <StackVariablesCard stack={name} />
      <StackSecretsCard stack={name} />
      <StackSharesCard stack={name} />
      {hasBackups && <StackBackups key={name} stack={name} status={backups} />}
      <div class="columns">
        <StackRevisionsCard stack={name} history={history} />
        <RecentEventsCard title="What happened" subject={name} maxEvents={8} />
      </div>
    </View>
  );
}

interface ActionsProps {
  name: string;
  members: readonly ServiceSummary[];
  hasEarlierRevision: boolean;
  mayFollow: boolean;
}

const Actions = ({ name, members, hasEarlierRevision, mayFollow }: ActionsProps) => (
  <>
    <LinkButton icon={ScrollText} href={urls.logs({ stack: name })}>
      Logs
    </LinkButton>
    {hasEarlierRevision && (
      <ActionButton icon={Undo2} action={{ kind: 'roll-back-stack', stack: name }}>
        Roll back
      </ActionButton>
    )}
    {session.value && canDeployStack(session.value, name) && (
      <LinkButton icon={Pencil} href={urls.deploy({ stack: name })}>
        Edit and deploy
      </LinkButton>
    )}
    {mayFollow && (
      <ActionButton icon={GitBranch} action={toFollowAction(name)}>
        Follow a branch
      </ActionButton>
    )}
    {members.some(({ activity }) => activity === 'stopped') && (
      <ActionButton icon={Play} action={{ kind: 'start-stack', stack: name }}>
        Start
      </ActionButton>
    )}
    {members.some(({ activity }) => activity !== 'stopped') && (
      <ActionButton icon={Square} action={{ kind: 'stop-stack', stack: name }}>
        Stop
      </ActionButton>
    )}
    {members.length > 0 && (
      <ActionButton icon={Trash2} action={{ kind: 'remove-stack', stack: name }}>
        Remove
      </ActionButton>
    )}
    {members.filter(({ activity }) => activity === 'canary').length > 1 && (
      <ActionButton variant="primary" icon={BadgeCheck} action={{ kind: 'promote-stack', stack: name }}>
        Promote all
      </ActionButton>
    )}
  </>
);

const StackNotFound = ({ name }: { name: string }) => (
  <EmptyState icon={Layers} title="There is no such stack">
    <p>It was removed, or has not been deployed yet.</p>
    {hasRole('deploy') && <LinkButton href={urls.deploy({ stack: name })}>Deploy it</LinkButton>}
    <LinkButton href={urls.backupSets({ q: name })}>Find its backup sets</LinkButton>
  </EmptyState>
);
