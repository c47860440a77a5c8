/**
 * Waits for a revision of a stack (one deploy or rollback, which the leader carries out) to finish, and then for the
 * automatic rollback if one follows.
 */
import { parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { stackWayBack, withWayBack } from '../../../model/health/way-back.js';
import { keptPolicyWarnings } from '../../../model/revision/kept-policies.js';
import { concernsServices, isUnderWay } from '../../../model/revision/stack-history.js';
import type { ServiceSpec, StackRevision } from '../../../proto/types.js';
import { followRevision, type FollowProgress } from '../../../stackfiles/deploy/follow.js';
import { readHistory } from '../../../stackfiles/deploy/history.js';
import { readObjects } from '../../../stackfiles/deploy/make-plan.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { VerdictView } from '../../progress/verdicts.js';
import { chooseDisplay, type WaitFlags } from '../await-services.js';
import { showLastLines } from './last-lines.js';

const WATCHING = 'Checking the responses of the routes, for up to a minute';

/** `deployed` are the desired specifications of the revision, or empty if they are unknown. */
export async function awaitRevision(
  app: App,
  started: StackRevision,
  deployed: readonly ServiceSpec[],
  flags: WaitFlags,
): Promise<ExitCode> {
  const { io } = app;
  const { stack, number } = started;
  const view = new VerdictView(io, chooseDisplay(app, flags), {
    ...flags,
    hint: `swarm stack ps ${shellQuote(stack)}`,
  });
  const report = (progress: FollowProgress): void => {
    if (progress.type === 'reconnecting') return view.showObstacle(progress.obstacle);
    const { revision } = progress;
    if (!revision || !concernsServices(revision)) return;
    view.show(progress, notesOn(revision));
  };
  const following = { revision: started, until: 'ended', deployed } as const;
  const end = await followRevision(contextOf(app), following, report).catch((error: unknown) => {
    view.leave();
    throw error;
  });
  if (end.interrupted) {
    view.leave(end);
    return exitCodes.interrupted;
  }
  const { revision, rollback } = end;
  const name = `revision ${number} of stack ${stack}`;
  const fail = (text: string): ExitCode => {
    io.err(`Error: ${text}\n`);
    return exitCodes.failed;
  };
  if (!revision) return app.fail(swarmError('DEPLOY_SUPERSEDED', { what: `stack ${stack}`, how: 'removed' }));
  // Without a request id, the leader itself has created this revision, to roll back a failed deploy.
  if (revision.request_id === '')
    app.result.add({ rollback: { revision: number, restores: revision.restores, state: revision.state } });
  if (revision.state === 'superseded')
    return app.fail(swarmError('DEPLOY_SUPERSEDED', { what: name, how: `superseded: ${revision.message}` }));
  if (rollback || revision.state === 'failed')
    app.result.addError(swarmError('DEPLOY_FAILED', { what: name, why: revision.message }));
  const failure = { since: parseTime(started.created_at), blamed: revision.fault?.service };
  if (rollback) {
    fail(`${name} has failed: ${revision.message}`);
    await showLastLines(app, deployed, failure);
    const target = rollback.restores === 0 ? 'removing its services' : `returning to revision ${rollback.restores}`;
    io.err(`Rolling back stack ${stack}: ${target}\n`);
    await warnOfKeptPolicies(app, rollback);
    const code = await awaitRevision(app, rollback, [], flags);
    return code === exitCodes.interrupted ? code : exitCodes.failed;
  }
  const code = view.conclude(end);
  if (isUnderWay(revision)) return exitCodes.awaitsPromotion;
  if (revision.state === 'failed') {
    await showLastLines(app, deployed, failure);
    if (revision.timeout > 0 && revision.cause === 'deployed')
      io.err(`Nothing is rolled back, and this release may still start. ${await howToEnd(app, stack)}\n`);
    // If the view has printed errors of services, these say more than the revision's message.
    return fail(`${name} has failed${code === exitCodes.failed ? '' : `: ${revision.message}`}`);
  }
  if (!flags.quiet || revision.request_id === '') io.err(`${successOf(revision)}\n`);
  if (!flags.quiet && revision.watched_services.length > 0)
    io.err(
      `The leader still watches ${revision.watched_services.join(', ')}. If a task fails, "swarm status" will say so\n`,
    );
  await warnOfFault(app, revision);
  return exitCodes.done;
}

function notesOn(revision: StackRevision): string[] {
  if (!isUnderWay(revision)) return [];
  if (revision.settled_at !== '') return [WATCHING];
  return revision.cause === 'deployed' && revision.message !== '' ? [`The deploy is ${revision.message}`] : [];
}

/**
 * Warns if the revision has a fault, such as crashes or error responses after its start, and so does not count as good.
 */
export async function warnOfFault(app: App, { stack, fault }: StackRevision): Promise<void> {
  if (!fault) return;
  const back = stackWayBack((await readHistory(contextOf(app), stack)).revisions);
  const advice = withWayBack(`Use "swarm service logs ${fault.service}" to see why`, back);
  app.result.add({ fault: { kind: fault.kind, service: fault.service } });
  app.warn([`${fault.text}. ${advice}`]);
}

/**
 * Warns about the policies of the failed deploy that stay in effect. An automatic rollback prints no plan that would
 * show them.
 */
async function warnOfKeptPolicies(app: App, { stack, restores }: StackRevision): Promise<void> {
  const context = contextOf(app);
  const target = (await readHistory(context, stack)).revisions.find(({ number }) => number === restores);
  if (!target) return;
  const live = (await readObjects(context)).services.map(({ spec }) => spec);
  app.warn(keptPolicyWarnings(target.services, live));
}

async function howToEnd(app: App, stack: string): Promise<string> {
  const back = stackWayBack((await readHistory(contextOf(app), stack)).revisions);
  return back
    ? `To end it: swarm stack rollback ${shellQuote(stack)} ${back.revision}`
    : `No earlier release was good. To remove the stack: swarm stack rm ${shellQuote(stack)}`;
}

function successOf({ stack, number, cause, restores }: StackRevision): string {
  if (cause !== 'rolled_back') return `Stack ${stack} is deployed as revision ${number}`;
  const state = restores === 0 ? 'has no services again' : `is back at revision ${restores}`;
  return `Stack ${stack} ${state} (stored as revision ${number})`;
}
