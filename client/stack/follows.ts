/** Reads which git branches stacks follow, and what a user's change means for that. */
import { hasCode, SwarmError } from '../../lib/errors.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import { getFollowDetails, isAttemptInProgress } from '../../model/follow/state.js';
import { judgeHeadCommit } from '../../model/follow/verdict.js';
import type { ReadFollowLogRequest } from '../../proto/gen/swarm/v1/ReadFollowLogRequest.js';
import type { ReadFollowLogResponse } from '../../proto/gen/swarm/v1/ReadFollowLogResponse.js';
import type { VariableList } from '../../proto/gen/swarm/v1/VariableList.js';
import type { StackFollow } from '../../proto/types.js';

const LIVE_LINES_SHOWN = 200;

/** Without `stack`, returns those of all stacks. */
export async function fetchStackFollows(
  { cluster, call }: ClusterAccess<'listStackFollows'>,
  stack = '',
): Promise<StackFollow[]> {
  return (await cluster.listStackFollows({ stack }, call)).follows;
}

/** Returns the end of the last commit's log, or of the failed fetch. A running deploy's log is not stored yet. */
export async function fetchFollowLog(access: ClusterAccess<'readFollowLog'>, follow: StackFollow): Promise<string> {
  const { id: stack, attempt } = follow;
  const { log } = getFollowDetails(follow);
  if (log !== '' || !attempt || !isAttemptInProgress(attempt)) return log;
  const { lines } = await fetchLiveLog(access, { stack, attempt_id: attempt.id, from: 0, tail: LIVE_LINES_SHOWN });
  return lines.join('\n');
}

/**
 * Returns lines that the deploy of a commit has printed so far. They only accompany its result, so there are none while
 * the leader does not answer.
 */
export function fetchLiveLog(
  { cluster, call }: ClusterAccess<'readFollowLog'>,
  request: ReadFollowLogRequest,
): Promise<ReadFollowLogResponse> {
  return cluster.readFollowLog(request, call).catch((error: unknown) => {
    if (!(error instanceof SwarmError)) throw error;
    return { lines: [], next: request.from };
  });
}

/**
 * Keys such as `image` and `x-route` get a plain variable only from a deploy of the files. So after a change of one,
 * this has a followed stack's branch deployed, or else somebody's next push would apply it. A sealed variable does the
 * same for a head that may lack it. Returns the record after that request, or a sentence on why there was none.
 * Returns undefined if the change needs no deploy from a branch.
 */
export async function deployBranchWithVariables(
  access: ClusterAccess<'listStackFollows' | 'controlStackFollow'>,
  stack: string,
  { before, stored }: { before: VariableList; stored: VariableList },
): Promise<{ requested: StackFollow } | { delay: string } | undefined> {
  if (formatVersions(before) === formatVersions(stored)) return undefined;
  const [follow] = await fetchStackFollows(access, stack);
  const changesPlainValues = formatPlainValues(before) !== formatPlainValues(stored);
  if (!follow || !(changesPlainValues || mayLackVariables(follow))) return undefined;
  const effect = changesPlainValues
    ? 'keys such as "image" and "x-route" get the change only with the next commit that is deployed'
    : 'the last commit is not tried again with the change';
  const describeDelay = (why: string, flag: string): { delay: string } => ({
    delay: `${effect}, since ${why}. To deploy it now: swarm stack follow ${stack} ${flag}`,
  });
  if (follow.pause) return describeDelay('deploys are paused', '--resume');
  if (hasReleaseFailed(follow)) return describeDelay('the last one has failed', '--now');
  try {
    return { requested: await access.cluster.controlStackFollow({ stack, action: 'check', commit: '' }, access.call) };
  } catch (error) {
    if (!hasCode(error, 'ACCESS_REFUSED')) throw error;
    return describeDelay('only an administrator may deploy this branch', '--now');
  }
}

const formatPlainValues = ({ variables }: VariableList): string =>
  JSON.stringify(variables.flatMap(({ name, value, is_plain }) => (is_plain ? `${name}=${value}` : [])).sort());

const formatVersions = ({ variables }: VariableList): string => variables.map(({ secret_id }) => secret_id).join();

/** Whether the head has read the variables, and has not got as far as a release. */
function mayLackVariables(follow: StackFollow): boolean {
  const verdict = judgeHeadCommit(follow);
  if (!verdict || verdict.revision > 0 || follow.pause || hasReleaseFailed(follow)) return false;
  return verdict.outcome === 'failed' || verdict.outcome === 'deploying' || verdict.waitsFor === 'consent';
}

/** Who sets a variable has not asked for another try of a release that has failed. */
function hasReleaseFailed(follow: StackFollow): boolean {
  const verdict = judgeHeadCommit(follow);
  return verdict?.outcome === 'failed' && (verdict.revision > 0 || verdict.errorCode === 'FOLLOW_RELEASE_FAILED');
}
