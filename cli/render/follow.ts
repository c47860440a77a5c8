/** The output of `swarm stack follow`. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatSpan } from '../../lib/format.js';
import { computeKeyFingerprint, parseGitRemote } from '../../model/follow/remote.js';
import { formatPollInterval } from '../../model/follow/spec.js';
import {
  describeFollowSource,
  describeFollowState,
  getFollowDetails,
  getFollowState,
} from '../../model/follow/state.js';
import { describeStatusQueue } from '../../model/follow/status-queue.js';
import { describeCommitVerdict, judgeHeadCommit, listCommitVerdicts } from '../../model/follow/verdict.js';
import { formatCommitId } from '../../model/revision/commit.js';
import { adoptWarnings } from '../../model/warnings/warning.js';
import type { GitCommit, StackFollow } from '../../proto/types.js';
import { joinLines } from './escape.js';
import { renderList, type ListColumn } from './list.js';
import { formatWarning } from './warning.js';

const formatHeadId = (commit: GitCommit | undefined): string => (commit ? formatCommitId(commit) : '');

const COLUMNS: readonly ListColumn<StackFollow>[] = [
  { key: 'Stack', header: 'STACK', value: ({ id }) => id },
  { key: 'Repository', header: 'REPOSITORY', value: ({ spec }) => spec.url },
  { key: 'Branch', header: 'BRANCH', value: ({ spec }) => spec.branch },
  { key: 'Commit', header: 'COMMIT', value: (follow) => formatHeadId(judgeHeadCommit(follow)?.commit) },
  { key: 'State', header: 'STATE', value: (follow) => getFollowState(follow).replace('_', ' ') },
];

export const renderFollowList = (follows: readonly StackFollow[]): string =>
  renderList(follows, COLUMNS, { format: '', quiet: false });

const describeHostKey = ({ host_key }: StackFollow): string =>
  host_key && `${computeKeyFingerprint(host_key)} (${host_key.split(' ')[0]})`;

export function renderFollow(follow: StackFollow, now: Millis): string {
  const { id, spec, pause, attempt, fetch_failure: failure } = follow;
  const state = getFollowState(follow);
  const [head, ...earlier] = listCommitVerdicts(follow);
  const lastTried = follow.waiting && earlier.find(({ commit }) => commit.id === attempt?.commit.id);
  const since = pause?.at ?? (state === 'unreachable' ? failure?.since : head?.since);
  const rows = {
    State:
      describeFollowState(follow) +
      (since && state !== 'checking' ? ` (${formatSpan(now - parseTime(since))} ago)` : ''),
    [state === 'awaits_consent' ? 'Question' : 'Reason']: pause
      ? ''
      : getFollowDetails(follow).message.replaceAll('\n', ' '),
    'Last commit': head && (pause || state === 'unreachable') ? describeCommitVerdict(head) : '',
    'Before it': lastTried ? describeCommitVerdict(lastTried) : '',
    Files: [...spec.compose_files, ...spec.env_files].join(', '),
    Profiles: spec.profiles.join(', '),
    Role: [spec.role, ...spec.shared].join(', with '),
    'Builds on': spec.build_node || 'the leader',
    Interval: formatPollInterval(spec),
    'Host key': describeHostKey(follow),
    'Deploy key': follow.deploy_key,
    Token: follow.has_token ? 'stored' : '',
    Statuses: describeStatusQueue(follow),
    Logins: follow.registries.join(', '),
  };
  const advice: Partial<Record<typeof state, string>> = {
    paused: `To go on: ${pause?.cause === 'stop' ? 'start the stopped services, or run ' : ''}swarm stack follow ${id} --resume`,
    failed: `To see why: swarm stack follow ${id} --log`,
    awaits_consent: `To deploy it as it is: swarm stack follow ${id} --approve ${attempt?.commit.id.slice(0, 7)}`,
  };
  return joinLines([
    `Stack ${id} follows ${describeFollowSource(follow)}`,
    ...Object.entries(rows).flatMap(([name, value]) => (value === '' ? [] : `  ${`${name}:`.padEnd(13)}${value}`)),
    ...(head?.outcome === 'live_with_warnings' ? adoptWarnings(head.warnings).map(formatWarning) : []),
    ...(advice[state] === undefined ? [] : [advice[state]]),
  ]);
}

/** Returns what a user must know or do after a change of the settings. `before` is the record until then. */
export function renderFollowSetup(follow: StackFollow, before: StackFollow | undefined): string {
  const { id, spec, host_key, deploy_key } = follow;
  const lines = [`Stack ${id} follows ${describeFollowSource(follow)}`];
  if (host_key !== '' && host_key !== before?.host_key)
    lines.push(`Pinned the host key of ${parseGitRemote(spec.url).host}: ${describeHostKey(follow)}`);
  if (deploy_key !== '' && deploy_key !== before?.deploy_key)
    lines.push(
      ...['Add this deploy key to the repository, with read access only:', '', deploy_key, ''],
      `The next poll then deploys the branch. To do that at once: swarm stack follow ${id} --now`,
    );
  return joinLines(lines);
}

export function toFollowJson(follow: StackFollow): object {
  const { spec, attempt, pause } = follow;
  return {
    stack: follow.id,
    ...spec,
    interval: formatPollInterval(spec),
    state: getFollowState(follow),
    ...getFollowDetails(follow),
    commit: attempt?.commit ?? null,
    revision: attempt?.revision || null,
    commits: listCommitVerdicts(follow).map(({ commit, outcome, waitsFor, errorCode, revision, since, warnings }) => ({
      ...{ id: commit.id, outcome, waits_for: waitsFor ?? null, error_code: errorCode || null },
      ...{ revision: revision || null, since, warnings },
    })),
    pause,
    deploy_key: follow.deploy_key,
    host_key: follow.host_key && computeKeyFingerprint(follow.host_key),
    has_token: follow.has_token,
    statuses: describeStatusQueue(follow),
    registries: follow.registries,
  };
}
