import type { ActionByKind } from '../../protocol/actions.js';
import type { FollowFormSettings, StackFollowSummary } from '../../protocol/follows.js';
import type { DisplayStatus } from '../ui/tone.js';

/** None is red: the stack keeps serving whatever happens to a commit. */
export const FOLLOW_STATUSES: Readonly<Record<StackFollowSummary['state'], DisplayStatus>> = {
  checking: { tone: 'busy', word: 'Checking' },
  preparing: { tone: 'busy', word: 'Preparing' },
  deploying: { tone: 'busy', word: 'Deploying' },
  deployed: { tone: 'good', word: 'Following' },
  unchanged: { tone: 'good', word: 'Following' },
  cancelled: { tone: 'idle', word: 'Cancelled' },
  waiting: { tone: 'busy', word: 'Commit waits' },
  paused: { tone: 'warn', word: 'Paused' },
  unreachable: { tone: 'warn', word: 'Cannot fetch' },
  failed: { tone: 'warn', word: 'Commit failed' },
  awaits_consent: { tone: 'warn', word: 'Waits for consent' },
};

/** The health rules whose problems the card of a followed stack shows, with buttons in place of commands. */
export const FOLLOW_RULES: readonly string[] = [
  'commit_failed',
  'commit_awaits_consent',
  'commit_waits',
  'branch_unreachable',
];

const NO_SETTINGS = { url: '', branch: '', folder: '', composeFiles: '', buildNode: '', webUrl: '', isAdmin: false };

/** With the `stack` "", the form asks for the name. */
export const toFollowAction = (
  stack: string,
  settings: FollowFormSettings = NO_SETTINGS,
): ActionByKind<'follow-stack'> => ({ kind: 'follow-stack', stack, ...settings, token: '', hostFingerprint: '' });
