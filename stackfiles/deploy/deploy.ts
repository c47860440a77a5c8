/**
 * Executes a plan, until all its services are stored. The caller then waits for their tasks.
 * Normally the services are submitted as one revision, which the leader applies even if the client exits. If the
 * cluster keeps no revisions, or the stack is too large for one, the client applies the changes itself.
 */
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import { checkRollbackWithinAvailable } from '../../model/revision/rollback-within.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { FolderConversion } from '../../proto/gen/swarm/v1/FolderConversion.js';
import type { ServiceSpec, StackRevision } from '../../proto/types.js';
import { stepOf, type ServiceOperation } from '../plan/operations.js';
import type { Context, Report } from './context.js';
import { sendFilesets } from './filesets.js';
import { followRevision, type FollowProgress } from './follow.js';
import { handOver, type DeployOptions } from './hand-over.js';
import type { Planned } from './make-plan.js';
import { prepareObjects, removeUnused } from './objects.js';
import { outlookOf } from './outlook.js';
import { changeStepByStep } from './step-by-step.js';

export type Deployed = {
  /** The specifications of the plan, as they were sent. */
  specs: ServiceSpec[];
  /** A wait was interrupted. Without a revision, the rest of the plan has not been executed. */
  interrupted: boolean;
} & (
  | {
      /** The leader decides whether the deploy succeeds: see `followRevision`. */
      revision: StackRevision;
      /**
       * Whether all services have their new specifications. False if the revision has ended before that, or waits for
       * the promotion of canaries.
       */
      isStored: boolean;
    }
  | {
      revision: null;
      /** The caller passes these services to `waitForServices`. */
      services: { id: string; name: string }[];
    }
);

/** The managers validate the whole plan first, so that an invalid plan is refused before the first change. */
export async function deploy(
  context: Context,
  planned: Planned,
  options: DeployOptions,
  report: Report,
): Promise<Deployed> {
  const { plan, history } = planned;
  report({ type: 'checked', ...(await checkPlan(context, planned, options)) });
  if (plan.orphans) report({ type: 'orphans', services: plan.orphans });
  await sendFilesets(context, plan, planned.filesets ?? [], report);
  const operations = await prepareObjects(context, planned, report);
  const deployed =
    (history.unavailable === undefined ? await byLeader(context, planned, operations, options, report) : undefined) ??
    (await byCommand(context, operations, options, report));
  const isStored = deployed.revision ? deployed.isStored : !deployed.interrupted;
  if (isStored) await removeUnused(context, plan, report);
  return deployed;
}

/** Validates the plan without changing anything. Throws the error with which a deploy would be refused. */
export async function checkPlan(
  context: Context,
  planned: Planned,
  options: DeployOptions,
): Promise<{ warnings: readonly string[]; downtimes: readonly ServiceDowntime[] }> {
  const { unavailable } = planned.history;
  if (unavailable !== undefined) checkNeedsNoRevision(planned, options, unavailable);
  if (options.rollbackWithin) checkRollbackWithinAvailable(await context.cluster.getCluster({}, context.call));
  const { warnings, downtimes = [], olderData = [] } = await outlookOf(context, planned, { withNotes: false });
  if (olderData.length > 0 && !options.acceptOlderData)
    throw swarmError('OLDER_DATA', { changes: olderData.join('. ') });
  return { warnings, downtimes };
}

function checkNeedsNoRevision(
  { plan }: Planned,
  { rollbackOnFailure, rollbackWithin }: DeployOptions,
  why: string,
): void {
  if (rollbackWithin) throw swarmError('DEPLOY_NEEDS_REVISION', { what: '--rollback-within', why });
  if (rollbackOnFailure) throw swarmError('DEPLOY_NEEDS_REVISION', { what: '--rollback-on-failure', why });
  if (plan.setVariables) throw swarmError('DEPLOY_NEEDS_REVISION', { what: '--set-env', why });
  if (plan.converted) throw swarmError('DEPLOY_NEEDS_REVISION', { what: '--convert-folders', why });
  // Without a revision, the client could not keep an old migration from running again.
  if (plan.restores !== undefined) throw swarmError('DEPLOY_NEEDS_REVISION', { what: 'stack rollback', why });
}

const specsOf = (operations: readonly ServiceOperation[]): ServiceSpec[] =>
  operations.flatMap(({ spec }) => spec ?? []);

async function byCommand(
  context: Context,
  operations: readonly ServiceOperation[],
  options: DeployOptions,
  report: Report,
): Promise<Deployed> {
  const services = await changeStepByStep(context, operations, report, options);
  return { specs: specsOf(operations), interrupted: !services, revision: null, services: services ?? [] };
}

/** Returns undefined if the stack is too large for a revision. */
async function byLeader(
  context: Context,
  planned: Planned,
  operations: readonly ServiceOperation[],
  options: DeployOptions,
  report: Report,
): Promise<Deployed | undefined> {
  const handed = await handOver(context, planned, operations, options).catch((error: unknown) => {
    if (!hasCode(error, 'STACK_TOO_LARGE')) throw error;
    checkNeedsNoRevision(planned, options, messageOf(error));
    report({ type: 'no-revision', why: messageOf(error) });
  });
  if (!handed) return undefined;
  const { revision, isOwn } = handed;
  const specs = specsOf(operations);
  if (revision && isOwn) {
    const following = { revision, until: 'stored', deployed: specs } as const;
    const { revision: now, interrupted } = await followRevision(context, following, stepReporter(operations, report));
    const isStored = !interrupted && now !== undefined && now.steps_done === now.steps.length;
    return { specs, interrupted, revision, isStored };
  }
  for (const operation of operations) report({ type: 'step', step: stepOf(operation) });
  if (revision) return { specs, interrupted: false, revision, isStored: true };
  const services = operations.flatMap(({ name, spec, current }) => (spec && current ? [{ id: current.id, name }] : []));
  return { specs, interrupted: false, revision, services };
}

/**
 * Returns a listener that reports each operation once the leader has applied it, and what the next operation waits for.
 */
function stepReporter(operations: readonly ServiceOperation[], report: Report): (progress: FollowProgress) => void {
  let told = 0;
  let toldWait = -1;
  let toldPhase: FolderConversion['phase'] | undefined;
  return (progress) => {
    if (progress.type !== 'standing' || !progress.revision) return;
    const { steps, steps_done: done, state, conversion } = progress.revision;
    if (conversion && conversion.phase !== toldPhase) report({ type: 'converting', conversion });
    toldPhase = conversion?.phase;
    for (const { service, removes } of steps.slice(told, done)) {
      const operation = operations.find(({ name, action }) => name === service && removes === (action === 'remove'));
      if (operation) report({ type: 'step', step: stepOf(operation) });
    }
    told = Math.max(told, done);
    const givers = steps[done]?.port_givers ?? [];
    if (state !== 'applying' || givers.length === 0 || toldWait === done) return;
    toldWait = done;
    report({ type: 'waiting-for-port', services: givers });
  };
}
