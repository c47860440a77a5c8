/** Waits until the leader has done the check that a user has requested, and has deployed what it found. */
import { classifyTransientError } from '../../client/transient-errors.js';
import { sleep, type Millis } from '../../lib/clock.js';
import { isErrorCode, SwarmError, swarmError } from '../../lib/errors.js';
import { describeFollowState, getFollowDetails, getFollowState } from '../../model/follow/state.js';
import { formatCommitId } from '../../model/revision/commit.js';
import { isAwaitingPromotion, needsManualPromotion } from '../../model/service/canary.js';
import type { StackFollow } from '../../proto/types.js';
import type { App } from '../app.js';
import { fetchStackServices } from '../commands/stack/load.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import { toFollowJson } from '../render/follow.js';
import { CommitLogPrinter } from './log-printer.js';

/** The record tells the end, and costs little. No watch has it. */
const RECORD_POLL_INTERVAL: Millis = 100;
/** While the record stays the same, the log and the services are read only after this many polls. */
const POLLS_PER_PROGRESS = 5;

/** `requested` is the record right after the request. Throws the error of a failed fetch, build or deploy. */
export async function waitForCommit(app: App, requested: StackFollow): Promise<ExitCode> {
  const { io } = app;
  const stack = requested.id;
  const wait = { isInterrupted: false, line: '' };
  const logPrinter = new CommitLogPrinter(app, requested);
  const stopListening = io.onInterrupt(() => (wait.isInterrupted = true));
  try {
    for (let follow = requested; !wait.isInterrupted; follow = await waitForChange(app, follow)) {
      const line = `Stack ${stack}: ${describeFollowState(follow)}\n`;
      const isOver = hasEnded(follow, requested);
      if (isOver) await logPrinter.printNewLines(follow);
      if (line !== wait.line) io.err((wait.line = line));
      app.result.add({ follow: toFollowJson(follow) });
      if (isOver) return reportEnd(follow, logPrinter);
      await logPrinter.printNewLines(follow);
      if (follow.attempt?.state === 'deploying' && (await fetchStackServices(app, stack)).some(needsUser)) {
        io.err(`Its canaries wait. To go on: swarm stack promote ${stack}\n`);
        return exitCodes.awaitsPromotion;
      }
    }
  } finally {
    stopListening();
  }
  io.err(`The leader continues. Use "swarm stack follow ${stack}" to check its progress.\n`);
  return exitCodes.interrupted;
}

const needsUser: typeof isAwaitingPromotion = (service) =>
  isAwaitingPromotion(service) && needsManualPromotion(service);

/** Returns the record when it has changed, or when progress is due. */
async function waitForChange(app: App, last: StackFollow): Promise<StackFollow> {
  for (let polls = 1; ; polls++) {
    await sleep(app.io.clock, RECORD_POLL_INTERVAL);
    const follow = await fetchFollow(app, last);
    if (follow.version.index !== last.version.index || polls === POLLS_PER_PROGRESS) return follow;
  }
}

/** Outlasts a change of leader. */
async function fetchFollow(app: App, last: StackFollow): Promise<StackFollow> {
  const { follows } = await app.cluster.listStackFollows({ stack: last.id }).catch((error: unknown) => {
    if (!classifyTransientError(error)) throw error;
    return { follows: [last] };
  });
  if (!follows[0]) throw swarmError('STACK_NOT_FOLLOWING', { stack: last.id });
  return follows[0];
}

function hasEnded(follow: StackFollow, requested: StackFollow): boolean {
  const state = getFollowState(follow);
  if (state === 'paused') return true;
  const getsAnotherTry = state === 'cancelled' && follow.tried_commit === '';
  // A host may never come back.
  const isHeldBriefly = state === 'waiting' && follow.waiting?.hold !== 'host';
  const isWorking = getsAnotherTry || isHeldBriefly || ['checking', 'preparing', 'deploying'].includes(state);
  return follow.checks_done >= requested.checks_requested && !isWorking;
}

function reportEnd(follow: StackFollow, logPrinter: CommitLogPrinter): ExitCode {
  const { id: stack, attempt, fetch_failure: fetchFailure, deploy_key: deployKey } = follow;
  const state = getFollowState(follow);
  if (state === 'deployed' || state === 'unchanged') return exitCodes.done;
  if (state === 'paused') throw swarmError('FOLLOW_PAUSED', { stack });
  const { message } = getFollowDetails(follow);
  const code = (state === 'unreachable' ? fetchFailure : attempt)?.error_code ?? '';
  let advice = '';
  if (state === 'failed' || state === 'waiting') logPrinter.printEnd(follow);
  if (state === 'failed' && attempt?.revision)
    advice = `\nPush a fix, or try it again: swarm stack follow ${stack} --now`;
  if (state === 'awaits_consent' && attempt)
    advice = `\nTo deploy it as it is: swarm stack follow ${stack} --approve ${formatCommitId(attempt.commit)}`;
  if (code === 'GIT_UNREACHABLE' && deployKey !== '')
    advice = `\nThe repository must have this deploy key:\n${deployKey}`;
  throw new SwarmError(
    isErrorCode(code) ? code : 'DEPLOY_SUPERSEDED',
    (message || 'the deploy was cancelled') + advice,
  );
}
