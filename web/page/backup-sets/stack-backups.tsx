/**
 * The section about backup sets in a stack's view. Backup problems are not shown here, since they are listed with the
 * stack's other problems. A set is "suspect" if its data has shrunk so much that it does not count as a good backup
 * until a user accepts it.
 */
import { Archive } from 'lucide-preact';
import type { ProtectedStack, BackupSetsStatus } from '../../protocol/backup-sets.js';
import { ActionButton } from '../actions/action-button.js';
import type { CallState } from '../link/calls.js';
import { Card, DescriptionList } from '../ui/layout.js';
import { WithResponse } from '../ui/states.js';
import { RelativeTime } from '../ui/text.js';
import { formatSize } from '../ui/format.js';
import { OperationHistory, RestoreTestStatus } from '../volumes/operations.js';
import { StoredBackupSets } from './stored.js';

export function StackBackups({ stack, status }: { stack: string; status: CallState<BackupSetsStatus> }) {
  const { stacks: [backedUpStack] = [], underWay = [], history = [] } = status.data ?? {};
  const actions = backedUpStack && !underWay.some((operation) => operation.stack === stack) && (
    <BackupActions {...backedUpStack} />
  );
  const lastStored = history.find(
    ({ kind, state }) => kind === 'backup' && ['succeeded', 'suspect', 'partial'].includes(state),
  );
  return (
    <>
      <div class="columns">
        <Card title="Backups" aside={actions}>
          <WithResponse response={status} lines={5}>
            {() =>
              backedUpStack ? (
                <BackupPolicyDetails {...backedUpStack} />
              ) : (
                <p class="soft">No service of this stack is backed up now.</p>
              )
            }
          </WithResponse>
        </Card>
        <OperationHistory operations={history} pageSize={3} />
      </div>
      <StoredBackupSets stack={stack} version={lastStored?.id ?? ''} />
    </>
  );
}

const BackupActions = ({ name: stack, suspectAt }: ProtectedStack) => (
  <>
    {suspectAt && <ActionButton action={{ kind: 'back-up-stack', stack, accept: true }}>Accept</ActionButton>}
    <ActionButton icon={Archive} action={{ kind: 'back-up-stack', stack, accept: false }}>
      Back up now
    </ActionButton>
  </>
);

/**
 * `policy.target` names the storage for the backups. A restore test restores a backup as a temporary copy of the stack.
 */
function BackupPolicyDetails(stack: ProtectedStack) {
  const { policy, method, givenUp, lastGood, dailyUpload, suspectAt, partial, testedAt, hasFailedTest } = stack;
  const lastGoodBackupSet = lastGood && (
    <>
      <RelativeTime time={lastGood.time} />, {formatSize(lastGood.bytes)}, <code>{lastGood.id}</code>
    </>
  );
  const partialSet = partial && (
    <>
      <RelativeTime time={partial.time} />, without {partial.missing.join(', ')}
    </>
  );
  return (
    <DescriptionList
      items={[
        ['Last good set', lastGoodBackupSet ?? 'None yet'],
        ['Kept on', stack.holders.join(', ')],
        ['Suspect set', suspectAt && <RelativeTime time={suspectAt} />],
        ['Partial set', partialSet],
        ['Next', policy.nextAt && <RelativeTime time={policy.nextAt} />],
        ['Schedule', policy.schedule ? <code>{policy.schedule}</code> : 'On request'],
        ['Target', policy.target],
        ['Method', method],
        ['Given up', givenUp],
        ['Upload', dailyUpload !== null && `${formatSize(dailyUpload)} a day`],
        ['Retention', policy.keep],
        ['Excluded', policy.excluded.join(', ')],
        ['Restore tested', <RestoreTestStatus key="tested" testedAt={testedAt} hasFailedTest={hasFailedTest} />],
        ['Test schedule', policy.testSchedule && <code>{policy.testSchedule}</code>],
      ]}
    />
  );
}
