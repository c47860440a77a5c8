/** The view of one stack: its problems, the deploy in progress, its services in start order, and its revisions. */
import './stacks.css';
import { BadgeCheck, Layers, ScrollText, Undo2, Upload } from 'lucide-preact';
import type { ServiceSummary } from '../../protocol/picture.js';
import { ActionButton } from '../actions/act.js';
import { to } from '../address.js';
import { StackBackups } from '../backup-sets/of-stack.js';
import { SetsUnderWay } from '../backup-sets/operations.js';
import { UsageCard } from '../charts/usage.js';
import { useAnswer } from '../link/calls.js';
import { isLoaded, services } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { Trials } from '../services/trials.js';
import { RecentCard } from '../story/recent.js';
import { LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { Empty, Loading } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Ago } from '../ui/text.js';
import { Troubles } from '../ui/troubles.js';
import { countText } from '../ui/words.js';
import { DeployProgress } from './progress.js';
import { Revisions } from './revisions.js';
import { standingOfStack, tasksText, troublesOfStack } from './standing.js';
import { Tiers } from './tiers.js';
import { Variables } from './variables.js';

const TRAIL = [['Stacks', '/stacks']] as const;

export function StackView({ name }: { name: string }) {
  const history = useAnswer('stack.revisions', { stack: name });
  const members = services.all().filter(({ stack }) => stack === name);
  const { revisions = [] } = history.data ?? {};
  const [last] = revisions;
  // A stack without services may be in the middle of a restore, which removes all services before it recreates them.
  const hasBackups =
    members.length > 0 ? members.some((one) => one.hasStackBackup) : isLoaded.value && last !== undefined;
  const backups = useAnswer('sets.status', hasBackups ? { stack: name } : null);
  if (members.length === 0 && !last) {
    const isKnown = isLoaded.value && (history.data ?? history.failure) !== undefined;
    return (
      <View title={name} trail={TRAIL}>
        <Card>{isKnown ? <Missing name={name} /> : <Loading />}</Card>
      </View>
    );
  }
  return (
    <View
      title={name}
      trail={TRAIL}
      status={<Status {...standingOfStack(name, members, last)} />}
      about={
        <>
          <span>{countText(members.length, 'service')}</span>
          <span>{tasksText(members)}</span>
          {last && (
            <span>
              Revision {last.number}, <Ago time={last.createdAt} />
            </span>
          )}
        </>
      }
      actions={<Actions name={name} members={members} hasPast={revisions.length > 1} />}
    >
      <Troubles troubles={troublesOfStack(name, members)} />
      <SetsUnderWay operations={backups.data?.underWay ?? []} />
      {last?.isUnderWay ? (
        <Card>
          <DeployProgress stack={name} revision={last.number} />
        </Card>
      ) : (
        <Trials stack={name} />
      )}
      <Tiers stack={name} />
      <UsageCard kind="stack" name={name} />
      <Variables stack={name} />
      {hasBackups && <StackBackups key={name} stack={name} status={backups} />}
      <div class="columns">
        <Revisions stack={name} history={history} />
        <RecentCard title="What happened" subject={name} most={8} />
      </div>
    </View>
  );
}

interface ActionsProps {
  name: string;
  members: readonly ServiceSummary[];
  hasPast: boolean;
}

const Actions = ({ name, members, hasPast }: ActionsProps) => (
  <>
    <LinkButton icon={ScrollText} href={to.logs({ stack: name })}>
      Logs
    </LinkButton>
    {hasPast && (
      <ActionButton icon={Undo2} action={{ kind: 'roll-back-stack', stack: name }}>
        Roll back
      </ActionButton>
    )}
    {hasRole('deploy') && (
      <LinkButton icon={Upload} href={to.deploy({ stack: name })}>
        Deploy
      </LinkButton>
    )}
    {members.filter(({ activity }) => activity === 'canary').length > 1 && (
      <ActionButton look="primary" icon={BadgeCheck} action={{ kind: 'promote-stack', stack: name }}>
        Promote all
      </ActionButton>
    )}
  </>
);

const Missing = ({ name }: { name: string }) => (
  <Empty icon={Layers} title="There is no such stack">
    <p>It was removed, or has not been deployed yet.</p>
    {hasRole('deploy') && <LinkButton href={to.deploy({ stack: name })}>Deploy it</LinkButton>}
    <LinkButton href={to.backupSets({ q: name })}>Find its backup sets</LinkButton>
  </Empty>
);
