/**
 * The section about backup sets (backups of a whole stack) in a stack's view. Backup problems are not shown here, since
 * they are listed with the stack's other problems. A set is "suspect" if its data has shrunk so much that it does not
 * count as a good backup until a user accepts it.
 */
import { Archive } from 'lucide-preact';
import type { ProtectedStack, SetsStatus } from '../../protocol/backup-sets.js';
import { ActionButton } from '../actions/act.js';
import type { CallState } from '../link/calls.js';
import { Card, Facts } from '../ui/layout.js';
import { Answered } from '../ui/states.js';
import { Ago } from '../ui/text.js';
import { bytesText } from '../ui/words.js';
import { History, Tested } from '../volumes/operations.js';
import { StoredSets } from './stored.js';

export function StackBackups({ stack, status }: { stack: string; status: CallState<SetsStatus> }) {
  const { stacks: [own] = [], underWay = [], history = [] } = status.data ?? {};
  const offers = own && !underWay.some((operation) => operation.stack === stack) && <Offers {...own} />;
  const lastStored = history.find(
    ({ kind, state }) => kind === 'backup' && (state === 'succeeded' || state === 'suspect'),
  );
  return (
    <>
      <div class="columns">
        <Card title="Backups" aside={offers}>
          <Answered answer={status} lines={5}>
            {() => (own ? <Protection {...own} /> : <p class="soft">No service of this stack is backed up now.</p>)}
          </Answered>
        </Card>
        <History operations={history} most={3} />
      </div>
      <StoredSets stack={stack} version={lastStored?.id ?? ''} />
    </>
  );
}

const Offers = ({ name: stack, suspectAt }: ProtectedStack) => (
  <>
    {suspectAt && <ActionButton action={{ kind: 'back-up-stack', stack, accept: true }}>Accept</ActionButton>}
    <ActionButton icon={Archive} action={{ kind: 'back-up-stack', stack, accept: false }}>
      Back up now
    </ActionButton>
  </>
);

function Protection({ policy, lastGood, suspectAt, testedAt, hasFailedTest }: ProtectedStack) {
  const last = lastGood && (
    <>
      <Ago time={lastGood.time} />, {bytesText(lastGood.bytes)}, <code>{lastGood.id}</code>
    </>
  );
  return (
    <Facts
      facts={[
        ['Last good set', last ?? 'None yet'],
        ['Suspect set', suspectAt && <Ago time={suspectAt} />],
        ['Next', policy.nextAt && <Ago time={policy.nextAt} />],
        ['Schedule', policy.schedule ? <code>{policy.schedule}</code> : 'On request'],
        ['Target', policy.target],
        ['Retention', policy.keep],
        ['Excluded', policy.excluded.join(', ')],
        ['Restore tested', <Tested key="tested" testedAt={testedAt} hasFailedTest={hasFailedTest} />],
        ['Test schedule', policy.testSchedule && <code>{policy.testSchedule}</code>],
      ]}
    />
  );
}
