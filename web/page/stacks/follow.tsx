/** The card of a stack that follows a git branch: its source, its last commit, and what a user has to do. */
import { BadgeCheck, Pause, Play, RefreshCw, Settings, Unlink } from 'lucide-preact';
import type { ActionByKind } from '../../protocol/actions.js';
import type { StackFollowSummary } from '../../protocol/follows.js';
import { ActionButton } from '../actions/action-button.js';
import { AdviceText } from '../actions/advice.js';
import { Card, DescriptionList } from '../ui/layout.js';
import { Notice, StatusBadge } from '../ui/status.js';
import { CopyableCommand, Sentence } from '../ui/text.js';
import { CommitVerdicts } from './follow-commits.js';
import { FollowLog } from './follow-log.js';
import { FOLLOW_STATUSES, toFollowAction } from './follow-status.js';

export function StackFollowCard({ follow }: { follow: StackFollowSummary }) {
  const { settings, state, text, message, log, attempt, ssh } = follow;
  const status = FOLLOW_STATUSES[state];
  const hasFailed = state === 'failed' || state === 'unreachable';
  const needsKey = state === 'unreachable' || (state === 'checking' && !attempt);
  return (
    <Card title="Git" aside={<StatusBadge {...status} />}>
      <div class="column stacks-follow">
        {status.tone !== 'good' && (
          <div role="status">
            <Notice tone={status.tone}>
              <strong>
                <Sentence text={text} />
              </strong>
              {state !== 'paused' && state !== 'checking' && message && (
                <p>
                  <AdviceText text={message} />
                </p>
              )}
            </Notice>
          </div>
        )}
        <DescriptionList
          items={[
            ['Repository', <code key="url">{settings.url}</code>],
            ['Branch', <bdi key="branch">{settings.branch}</bdi>],
            ['Folder', settings.folder],
            ['Compose files', settings.composeFiles],
            ['Role of commits', settings.isAdmin && 'admin'],
            ['Commit statuses', <Sentence key="statuses" text={follow.statuses} />],
            ['Host key', ssh && <code>{ssh.hostFingerprint}</code>],
          ]}
        />
        {follow.commits.length > 0 && <CommitVerdicts commits={follow.commits} />}
        {ssh && (
          <details open={needsKey}>
            <summary class="soft small">Deploy key</summary>
            <div class="column tight">
              <p class="small">Add this key to the repository, with the right to read only. Then click Check now.</p>
              <CopyableCommand text={ssh.deployKey} what="deploy key" />
            </div>
          </details>
        )}
        {log && <FollowLog log={log} isOpen={hasFailed || state === 'preparing' || state === 'deploying'} />}
        <FollowButtons follow={follow} />
      </div>
    </Card>
  );
}

function FollowButtons({ follow: { stack, settings, state, attempt } }: { follow: StackFollowSummary }) {
  const control = (action: ActionByKind<'control-follow'>['action'], commit = '') =>
    ({ kind: 'control-follow', stack, action, commit }) as const;
  return (
    <div class="row">
      {state === 'awaits_consent' && attempt && (
        <ActionButton variant="primary" icon={BadgeCheck} action={control('approve', attempt.fullId)}>
          Approve
        </ActionButton>
      )}
      {state === 'paused' ? (
        <ActionButton variant="primary" icon={Play} action={control('resume')}>
          Resume
        </ActionButton>
      ) : (
        <>
          <ActionButton icon={RefreshCw} action={control('check')}>
            Check now
          </ActionButton>
          <ActionButton icon={Pause} action={control('pause')}>
            Pause
          </ActionButton>
        </>
      )}
      <ActionButton icon={Settings} action={toFollowAction(stack, settings)}>
        Settings
      </ActionButton>
      <ActionButton icon={Unlink} action={{ kind: 'unfollow-stack', stack }}>
        Stop following
      </ActionButton>
    </div>
  );
}
