/**
 * Streams the progress of a stack's revision to the web UI until its rollout ends, as `swarm stack deploy` shows it. A
 * revision has one step for each service that it changes, and a `verdict` says how far a service has converged. A
 * `faulty` revision has succeeded, but went wrong later.
 */
import { parseTime, type Cancel, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { isRevisionHeldAtGate } from '../../../model/app-upgrade/state.js';
import { hasSucceeded } from '../../../model/convergence/checker.js';
import { describeFailureCause } from '../../../model/convergence/failure-cause.js';
import type { ConvergenceVerdict } from '../../../model/convergence/observed.js';
import { listProgressBlockers, formatProgressSummary } from '../../../model/convergence/format.js';
import { findStackRollback } from '../../../model/health/rollback-advice.js';
import {
  isRevisionInEffect,
  isRevisionInProgress,
  getRevisionDisplayState,
} from '../../../model/revision/stack-history.js';
import type { Service, StackRevision } from '../../../proto/types.js';
import { DeployLogs } from '../../../client/deploy-logs.js';
import { followRevision, type DeployState } from '../../../client/follow.js';
import { fetchStackHistory, getRevisionByNumber } from '../../../client/history.js';
import { fetchFailedTaskLogs, fetchRehearsalLogs } from '../../../client/stack/last-lines.js';
import { describeServingVersion } from '../../../client/stack/serving-version.js';
import { WAITING_MESSAGES } from '../../../client/transient-errors.js';
import type {
  DeployFailureDetails,
  StackDeployProgress,
  StackRevisionSummary,
  ServiceProgress,
} from '../../protocol/stacks.js';
import type { WebUiCallContext } from '../context.js';
import type { CallChannel } from '../call-handler.js';
import { toCommitSummary } from './follows.js';
import { listMirroredStackServices } from './services.js';

/** The minimum time between two progress messages. */
const THROTTLE_MS: Millis = 200;
/** How many reasons for a service's wait ("remarks") are shown. */
const REMARKS_MAX = 3;

/**
 * Returns the revision as the web UI shows it. For a rollback, `restores` is the number of the revision to which it
 * returns. `removal` is set if the revision records the removal of the stack.
 */
export function toStackRevisionSummary(revision: StackRevision): StackRevisionSummary {
  const { number, name, cause, restores, author, fault, created_at: createdAt, ended_at: endedAt } = revision;
  const state = getRevisionDisplayState(revision);
  const message = fault && state === 'faulty' ? fault.text : revision.message;
  return {
    number,
    name,
    cause: revision.removal ? 'removed' : cause,
    restores,
    state,
    author,
    message,
    createdAt,
    endedAt,
    isUnderWay: isRevisionInProgress(revision),
    ...(revision.commit && { commit: toCommitSummary(revision.commit) }),
  };
}

/**
 * Follows the revision until it has succeeded or failed (`until: 'over'`). A `standing` event has the rollout's current
 * state. Any other event names an `obstacle`, such as a lost connection, because of which that state may be outdated.
 */
export async function streamDeployProgress(
  { stack, revision: number }: { stack: string; revision: number },
  context: WebUiCallContext,
  channel: CallChannel<StackDeployProgress>,
): Promise<void> {
  const revision = getRevisionByNumber((await fetchStackHistory(context, stack)).revisions, stack, number);
  let deployState: DeployState = { revision, rollback: undefined, names: [], verdicts: [] };
  let obstacle = '';
  let isBackpressured = false;
  let cancel: Cancel | undefined;
  const logs = new DeployLogs(context, () => scheduleSend());
  const listServices = (): Service[] => listMirroredStackServices(stack, context.mirror.state);
  const scheduleSend = (): void => {
    cancel ??= context.clock.after(THROTTLE_MS, () => {
      cancel = undefined;
      if (isBackpressured) return scheduleSend();
      isBackpressured = !channel.write({
        ...buildProgress(deployState.revision ?? revision, deployState, listServices()),
        obstacle,
        log: logs.update(deployState),
        warnings: [],
      });
      if (isBackpressured) channel.onDrain(() => (isBackpressured = false));
    });
  };
  try {
    const result = await followRevision(context, { revision, until: 'over', deployed: revision.services }, (event) => {
      if (event.type === 'standing') [deployState, obstacle] = [event, ''];
      else obstacle = WAITING_MESSAGES[event.obstacle];
      scheduleSend();
    });
    if (result.interrupted) return;
    if (!result.revision) throw swarmError('NOT_FOUND', { kind: 'stack', ref: stack });
    const late = result.lateFailure === undefined ? [] : [`A task has failed after the deploy: ${result.lateFailure}`];
    const hasFailed = result.revision.state === 'failed' || result.lateFailure !== undefined;
    const failure = hasFailed
      ? await explainFailure(context, { ...result.revision, services: revision.services })
      : undefined;
    channel.write({
      ...buildProgress(result.revision, result, listServices()),
      obstacle: '',
      warnings: [...late, ...result.warnings],
      ...(failure && { failure }),
    });
  } finally {
    cancel?.();
    logs.stop();
  }
}

async function explainFailure(context: WebUiCallContext, revision: StackRevision): Promise<DeployFailureDetails> {
  if (isRevisionHeldAtGate(revision))
    return { tasks: await fetchRehearsalLogs(context, revision), serving: [], goodRevision: 0 };
  const since = parseTime(revision.created_at);
  const [tasks, serving, { revisions }, { troubles }] = await Promise.all([
    fetchFailedTaskLogs(context, revision.services, { since, faultyService: revision.fault?.service }),
    describeServingVersion(context, revision.services, since),
    fetchStackHistory(context, revision.stack),
    context.cluster.getHealth({}, context.call),
  ]);
  const upgradeRestore = troubles
    .flatMap(({ way_back }) => way_back ?? [])
    .find(({ stack, backup_set }) => stack === revision.stack && backup_set !== undefined);
  const isLast = revisions.at(-1)?.number === revision.number;
  return {
    tasks,
    serving: isLast ? serving : [],
    goodRevision: (isLast && findStackRollback(revisions)?.revision) || 0,
    ...(isLast && upgradeRestore && { upgradeRestore }),
  };
}

/**
 * Builds one progress message. `names` and `verdicts` are parallel lists of the services. In the result, `share` is a
 * service's progress from 0 to 1, and `rollback` is the number of the revision that rolls this one back, or 0.
 */
function buildProgress(revision: StackRevision, { rollback, names, verdicts }: DeployState, live: readonly Service[]) {
  const byName = new Map(names.map((name, index) => [name, verdicts[index]]));
  const services = revision.steps.map(({ service: name, removes }, index): ServiceProgress => {
    const verdict = removes ? undefined : byName.get(name);
    if (verdict)
      return {
        name,
        ...toServiceProgress(
          verdict,
          live.find(({ spec }) => spec.name === name),
        ),
      };
    if (removes && index < revision.steps_done) return { name, phase: 'done', text: 'removed', share: 1, remarks: [] };
    const text = isRevisionInProgress(revision) ? 'waits for its turn' : 'not changed';
    return { name, phase: 'queued', text, share: 0, remarks: [] };
  });
  return {
    revision: toStackRevisionSummary(revision),
    services: isRevisionInEffect(revision) ? services : [],
    rollback: rollback?.number ?? 0,
  };
}

function toServiceProgress(verdict: ConvergenceVerdict, service: Service | undefined): Omit<ServiceProgress, 'name'> {
  const { phase, running, wanted, message } = verdict;
  /**
   * `pause` describes a wait that the update's own settings cause, such as its delay. `awaited` describes any other
   * wait.
   */
  const waitReason = verdict.pause ?? verdict.awaited;
  const text = formatProgressSummary(verdict);
  if (hasSucceeded(verdict)) return { phase: 'done', text, share: 1, remarks: [] };
  const share = wanted === 0 ? 0 : running / wanted;
  if (phase === 'waiting')
    return {
      phase,
      text,
      share,
      remarks: [...listProgressBlockers(verdict).slice(0, REMARKS_MAX), ...(waitReason ? [waitReason] : [])],
    };
  if (phase === 'awaits_promotion') return { phase, text, share, remarks: message ? [message] : [] };
  const cause = service ? describeFailureCause(service, verdict) : message;
  return { phase: 'failed', text: formatProgressSummary(verdict, 'new tasks'), share, remarks: cause ? [cause] : [] };
}
