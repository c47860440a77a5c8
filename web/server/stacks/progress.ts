/**
 * Streams the progress of a stack's revision to the web UI until the revision ends, as `swarm stack deploy` shows it.
 */
import type { Cancel, Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { hasSucceeded } from '../../../model/convergence/judge.js';
import type { Verdict } from '../../../model/convergence/observed.js';
import { hindrances, overall } from '../../../model/convergence/words.js';
import { concernsServices, isUnderWay, stateOf } from '../../../model/revision/stack-history.js';
import type { StackRevision } from '../../../proto/types.js';
import { followRevision, type DeployState } from '../../../stackfiles/deploy/follow.js';
import { readHistory, revisionNumbered } from '../../../stackfiles/deploy/history.js';
import { WAITING_FOR } from '../../../stackfiles/deploy/obstacle.js';
import type { Progress, Revision, ServiceProgress } from '../../protocol/stacks.js';
import type { Context } from '../context.js';
import type { Channel } from '../row.js';

/** The minimum time between two progress messages. */
const PAUSE: Millis = 200;
const REMARKS_MAX = 3;

export function revisionOf(revision: StackRevision): Revision {
  const { number, name, cause, restores, author, fault, created_at: createdAt, ended_at: endedAt } = revision;
  const state = stateOf(revision);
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
    isUnderWay: isUnderWay(revision),
  };
}

export async function sendProgress(
  { stack, revision: number }: { stack: string; revision: number },
  context: Context,
  channel: Channel<Progress>,
): Promise<void> {
  const revision = revisionNumbered((await readHistory(context, stack)).revisions, stack, number);
  let standing: DeployState = { revision, rollback: undefined, names: [], verdicts: [] };
  let obstacle = '';
  let isBehind = false;
  let cancel: Cancel | undefined;
  const sendSoon = (): void => {
    cancel ??= context.clock.after(PAUSE, () => {
      cancel = undefined;
      if (isBehind) return sendSoon();
      isBehind = !channel.write({ ...progressOf(standing.revision ?? revision, standing), obstacle, warnings: [] });
      if (isBehind) channel.onDrain(() => (isBehind = false));
    });
  };
  try {
    const end = await followRevision(context, { revision, until: 'over', deployed: revision.services }, (news) => {
      if (news.type === 'standing') [standing, obstacle] = [news, ''];
      else obstacle = WAITING_FOR[news.obstacle];
      sendSoon();
    });
    if (end.interrupted) return;
    if (!end.revision) throw swarmError('NOT_FOUND', { kind: 'stack', ref: stack });
    channel.write({ ...progressOf(end.revision, end), obstacle: '', warnings: end.warnings });
  } finally {
    cancel?.();
  }
}

function progressOf(revision: StackRevision, { rollback, names, verdicts }: DeployState) {
  const byName = new Map(names.map((name, index) => [name, verdicts[index]]));
  const services = revision.steps.map(({ service: name, removes }, index): ServiceProgress => {
    const verdict = removes ? undefined : byName.get(name);
    if (verdict) return { name, ...worded(verdict) };
    if (removes && index < revision.steps_done) return { name, phase: 'done', text: 'removed', share: 1, remarks: [] };
    const text = isUnderWay(revision) ? 'waits for its turn' : 'not changed';
    return { name, phase: 'queued', text, share: 0, remarks: [] };
  });
  return {
    revision: revisionOf(revision),
    services: concernsServices(revision) ? services : [],
    rollback: rollback?.number ?? 0,
  };
}

function worded(verdict: Verdict): Omit<ServiceProgress, 'name'> {
  const { phase, running, wanted, message } = verdict;
  const pause = verdict.pause ?? verdict.awaited;
  const text = overall(verdict);
  if (hasSucceeded(verdict)) return { phase: 'done', text, share: 1, remarks: [] };
  const share = wanted === 0 ? 0 : running / wanted;
  if (phase === 'waiting')
    return { phase, text, share, remarks: [...hindrances(verdict).slice(0, REMARKS_MAX), ...(pause ? [pause] : [])] };
  return { phase: phase === 'awaits_promotion' ? phase : 'failed', text, share, remarks: message ? [message] : [] };
}
