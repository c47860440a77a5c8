/** What keeps the head of a branch from being deployed now, and what excuses a failure. Each of them passes. Pure. */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isCheckRequested } from '../../../model/follow/state.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isAwaitingPromotion } from '../../../model/service/canary.js';
import { stackAllows, volumeAllows } from '../../../model/volume/arbiter.js';
import type { FollowAttempt, StackFollow, Volume, WaitingCommit } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';

/** By the number of earlier interruptions. The last one outlasts an election, or the restart of an engine. */
const RETRY_DELAYS: readonly Millis[] = [5_000, 60_000];

/** Errors that say nothing about the commit, although their rows do not call them retryable. */
const PASSING_CODES = ['DEPLOY_OVERTAKEN', 'OUT_OF_DATE', 'STACK_BUSY', 'DATA_IN_TRANSITION', 'VOLUME_BUSY'];
/** Errors that the state of the stack's hosts and data cannot have caused. */
const CONTENT_CODES = /^(BUILD_|FOLLOW_|GIT_|INVALID_|VARIABLE_|STACK_FILE_INVALID$|UNCONFINED$)/;

export const isInterrupted = (attempt: FollowAttempt | null): boolean =>
  attempt?.state === 'cancelled' && attempt.error_code !== '';

/** Whether the stack's running build may finish, although the branch has a newer commit. */
export function isBuildInGrace(follow: StackFollow, now: Millis): boolean {
  const { attempt } = follow;
  if (attempt?.state !== 'preparing' || isCheckRequested(follow)) return false;
  const doublings = attempt.superseded_builds - limits.follow_superseded_builds_max;
  return doublings >= 0 && now < parseTime(attempt.started_at) + limits.follow_build_grace_ms * 2 ** doublings;
}

/** Returns why the deploy of `head` must wait. Whether there is room for its build is known only to the leader. */
export function findHold(moment: StoreMoment, follow: StackFollow, head: string): WaitingCommit['hold'] {
  const { view, now } = moment;
  const { id: stack, attempt } = follow;
  if (!stackAllows(view.stackBackups.get(stack), 'deploy')) return 'operation';
  if (isCheckRequested(follow)) return 'none';
  if (attempt?.commit.id === head && isInterrupted(attempt)) {
    const disturbance = findDisturbance(view, stack);
    if (disturbance) return disturbance;
    if (now < parseTime(attempt.ended_at) + (RETRY_DELAYS[attempt.interruptions] ?? 0)) return 'backoff';
  }
  return isRollingOut(moment, stack) ? 'release' : 'none';
}

/** Canaries that wait for a user hold nothing up, and neither does a rollout that never ends. */
function isRollingOut({ view, now }: StoreMoment, stack: string): boolean {
  const revision = view.stackRevisions.byStack(stack).findLast(isRevisionInProgress);
  return (
    revision !== undefined &&
    now - parseTime(revision.created_at) < limits.follow_deploy_ms &&
    !listStackServices(view, stack).some(isAwaitingPromotion)
  );
}

/** Whether the commit gets another try after this failure, once what has caused it is over. */
export function isPassingFailure(
  view: StoreView,
  { id: stack }: StackFollow,
  attempt: FollowAttempt,
  { code, retryable }: { code: string; retryable: boolean },
): boolean {
  if (attempt.interruptions + 1 >= limits.follow_interruptions_max) return false;
  if (retryable || PASSING_CODES.includes(code)) return true;
  if (CONTENT_CODES.test(code)) return false;
  return findDisturbance(view, stack) !== undefined || hasLostHostSince(view, stack, parseTime(attempt.started_at));
}

const listVolumesInUse = (view: StoreView, stack: string): Volume[] =>
  [...view.volumes.values()].filter(({ in_use, stacks }) => in_use && stacks.includes(stack));

/** A host counts only if the stack cannot do without it: it has data, or a service that runs nowhere else. */
function findDisturbance(view: StoreView, stack: string): 'operation' | 'host' | undefined {
  const volumes = listVolumesInUse(view, stack);
  // What refuses a one-off task also keeps the tasks of a release from starting.
  const isDataBusy =
    !stackAllows(view.stackBackups.get(stack), 'deploy') || volumes.some((each) => !volumeAllows(view, each, 'run'));
  if (isDataBusy) return 'operation';
  const isAway = ({ node_id }: { node_id: string }): boolean =>
    (view.nodes.get(node_id)?.status.state ?? 'ready') !== 'ready';
  const isStranded = listStackServices(view, stack).some(({ id, stopped, spec: { mode } }) => {
    const tasks = [...view.tasks.byService(id)];
    const shouldRun = !stopped && (mode.replicated?.replicas ?? 0) > 0;
    return shouldRun && tasks.some(isAway) && !tasks.some((task) => task.status.state === 'running' && !isAway(task));
  });
  return isStranded || volumes.some(isAway) ? 'host' : undefined;
}

const hasLostHostSince = (view: StoreView, stack: string, since: Millis): boolean =>
  listStackServices(view, stack).some(({ id }) =>
    [...view.tasks.byService(id)].some(({ node_id }) => {
      const downSince = view.nodes.get(node_id)?.status.down_since;
      return downSince !== undefined && downSince !== '' && parseTime(downSince) >= since;
    }),
  );
