/** Tells the web UI which git branches stacks follow, as `swarm stack follow` does. */
import * as v from 'valibot';
import { computeKeyFingerprint } from '../../../model/follow/remote.js';
import { describeFollowState, getFollowDetails, getFollowState } from '../../../model/follow/state.js';
import { describeStatusQueue } from '../../../model/follow/status-queue.js';
import { listCommitVerdicts } from '../../../model/follow/verdict.js';
import { formatCommitId } from '../../../model/revision/commit.js';
import type { GitCommit, StackFollow } from '../../../proto/types.js';
import { fetchFollowLog, fetchStackFollows } from '../../../client/stack/follows.js';
import type { FollowCalls, GitCommitSummary, StackFollowSummary } from '../../protocol/follows.js';
import { defineLiveQuery, type CallHandlerMap } from '../call-handler.js';
const COMMITS_SHOWN = 4;

export const followHandlers: CallHandlerMap<FollowCalls> = {
  // The mirror does not have these records, so a change shows only with the next interval.
  follows: defineLiveQuery(
    'view',
    v.object({ stack: v.pipe(v.string(), v.maxLength(512)) }),
    async ({ stack }, context) =>
      Promise.all(
        (await fetchStackFollows(context, stack)).map(async (follow) => ({
          ...toFollowSummary(follow),
          log: stack === '' ? '' : await fetchFollowLog(context, follow),
        })),
      ),
    { minMs: 500, maxMs: 1_500 },
  ),
};

export const toCommitSummary = (commit: GitCommit): GitCommitSummary => ({
  id: formatCommitId(commit),
  author: commit.author,
  subject: commit.subject,
});

function toFollowSummary(follow: StackFollow): StackFollowSummary {
  const { id: stack, spec, attempt, deploy_key: deployKey, host_key } = follow;
  return {
    stack,
    settings: {
      url: spec.url,
      branch: spec.branch,
      folder: spec.folder,
      composeFiles: spec.compose_files.join(', '),
      buildNode: spec.build_node,
      webUrl: spec.web_url,
      isAdmin: spec.role === 'admin',
    },
    state: getFollowState(follow),
    text: describeFollowState(follow),
    ...getFollowDetails(follow),
    statuses: describeStatusQueue(follow),
    commits: listCommitVerdicts(follow)
      .slice(0, COMMITS_SHOWN)
      .map(({ commit, outcome, summary, since, warnings }) => ({
        commit: toCommitSummary(commit),
        outcome,
        summary,
        since,
        warnings,
      })),
    ...(attempt && {
      attempt: {
        commit: toCommitSummary(attempt.commit),
        fullId: attempt.commit.id,
        startedAt: attempt.started_at,
        revision: attempt.revision,
      },
    }),
    ...(host_key !== '' && { ssh: { deployKey, hostFingerprint: computeKeyFingerprint(host_key) } }),
  };
}
