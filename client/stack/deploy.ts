/**
 * Executes the plan of a stack deploy, until all its services are stored. The caller then waits for their tasks.
 * Normally the services are submitted as one revision, which the leader applies even if the client exits. If the
 * cluster keeps no revisions, or the stack is too large for one, the client applies the changes itself.
 */
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { describeUpgradeBackup } from '../../model/app-upgrade/text.js';
import {
  findLastGoodStackRevision,
  isRevisionInProgress,
  listRevisionsSinceRemoval,
} from '../../model/revision/stack-history.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { FolderConversion } from '../../proto/gen/swarm/v1/FolderConversion.js';
import type { ServiceSpec, StackRevision } from '../../proto/types.js';
import { hasChanges, toPlanStep, type ServiceOperation } from '../../stackfiles/plan/operations.js';
import { checkAnswered } from '../../model/questions/question.js';
import type { DeployContext, DeployProgress, DeployReporter } from '../context.js';
import { reportRehearsal } from './rehearsal.js';
import { sendFilesets } from './filesets.js';
import { followRevision, type FollowProgress } from '../follow.js';
import { submitRevision, type DeployOptions } from './submit-revision.js';
import type { PlannedDeploy } from './make-plan.js';
import { prepareObjects, removeUnusedSecretsAndConfigs } from './objects.js';
import { predictPlanImpact } from './impact.js';
import { applyStepByStep } from './step-by-step.js';
import { selectNews } from './news.js';

export type DeployResult = {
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

/**
 * Executes the plan. First the managers validate the whole plan, so that an invalid plan is refused before the first
 * change. The client then uploads the local files that services mount ("filesets"), creates networks, secrets and
 * configs, and applies the services. Last, it removes unused secrets and configs ("payloads").
 */
export async function deploy(
  context: DeployContext,
  planned: PlannedDeploy,
  options: DeployOptions,
  report: DeployReporter,
): Promise<DeployResult> {
  const { plan } = planned;
  const remarks: DeployProgress[] = [{ type: 'checked', ...(await checkPlan(context, planned, options)) }];
  if (plan.orphans)
    remarks.push({ type: 'orphans', services: plan.orphans, ...(plan.inactive && { inactive: plan.inactive }) });
  for (const news of remarks.flatMap((remark) => selectNews(remark, planned))) report(news);
  await sendFilesets(context, plan, planned.filesets ?? [], report);
  const operations = await prepareObjects(context, planned, report);
  const result =
    (await deployThroughLeader(context, planned, operations, options, report)) ??
    (await deployFromClient(context, operations, options, report));
  const isStored = result.revision ? result.isStored : !result.interrupted;
  if (isStored) await removeUnusedSecretsAndConfigs(context, plan, report);
  return result;
}

/**
 * Validates the plan without changing anything. Throws the error with which a deploy would be refused, such as
 * that of a question which `options` do not answer.
 */
export async function checkPlan(
  context: DeployContext,
  planned: PlannedDeploy,
  options: DeployOptions,
): Promise<{ warnings: readonly string[]; downtimes: readonly ServiceDowntime[]; notes: readonly string[] }> {
  // There is nothing to refuse, and its warnings would not be news.
  if (planned.unchanged) return { warnings: [], downtimes: [], notes: [] };
  if (planned.plan.restores === undefined) checkNetworksInternal(planned);
  const {
    warnings,
    downtimes = [],
    questions,
    appUpgrade = null,
  } = await predictPlanImpact(context, planned, { ...options, withNotes: false });
  checkAnswered(questions, options);
  return {
    warnings: [...warnings, ...listRollbackTargetWarnings(planned, options)],
    downtimes,
    notes: describeUpgradeBackup(appUpgrade),
  };
}

/** Other differences from an existing network are only a warning, but this one would leave out a protection. */
function checkNetworksInternal({ plan }: PlannedDeploy): void {
  const open = plan.operations.find(
    (operation) =>
      operation.kind === 'network' && operation.spec.internal && operation.current?.spec.internal === false,
  );
  if (open) throw swarmError('NETWORK_NOT_INTERNAL', { name: open.name });
}

/** A deploy that this one supersedes never counts as good, so a rollback skips it even if its tasks serve now. */
function listRollbackTargetWarnings(
  { plan, history }: PlannedDeploy,
  { rollbackOnFailure, rollbackWithin }: DeployOptions,
): Warning[] {
  if (!(rollbackOnFailure || rollbackWithin) || !hasChanges(plan)) return [];
  const revisions = listRevisionsSinceRemoval(history.revisions);
  const [last, target] = [revisions.at(-1), findLastGoodStackRevision(revisions)];
  if (last?.cause !== 'deployed' || !isRevisionInProgress(last) || !target) return [];
  return [
    createWarning(
      'unfinished_revision',
      `revision ${last.number} of stack ${plan.stack} has not finished, so a failure of this deploy may undo it too, and return to revision ${target.number}`,
    ),
  ];
}

/**
 * Throws if the deploy uses a feature that works only with a revision. `why` says why this deploy cannot have a
 * revision.
 */
function checkNeedsNoRevision(
  { plan }: PlannedDeploy,
  { rollbackOnFailure, rollbackWithin, rehearse }: DeployOptions,
  why: string,
): void {
  if (rehearse) throw swarmError('DEPLOY_NEEDS_REVISION', { what: '--rehearse', why });
  if (rollbackWithin) throw swarmError('DEPLOY_NEEDS_REVISION', { what: '--rollback-within', why });
  if (rollbackOnFailure) throw swarmError('DEPLOY_NEEDS_REVISION', { what: '--rollback-on-failure', why });
  if (plan.setVariables) throw swarmError('DEPLOY_NEEDS_REVISION', { what: '--set-env', why });
  if (plan.converted) throw swarmError('DEPLOY_NEEDS_REVISION', { what: '--convert-folders', why });
  // `restores` is set if the deploy is a rollback to an earlier revision. Without a revision, nothing would stop the
  // rollback from running an old database migration again.
  if (plan.restores !== undefined) throw swarmError('DEPLOY_NEEDS_REVISION', { what: 'stack rollback', why });
}

const listSpecs = (operations: readonly ServiceOperation[]): ServiceSpec[] =>
  operations.flatMap(({ spec }) => spec ?? []);

async function deployFromClient(
  context: DeployContext,
  operations: readonly ServiceOperation[],
  options: DeployOptions,
  report: DeployReporter,
): Promise<DeployResult> {
  const services = await applyStepByStep(context, operations, report, options);
  return { specs: listSpecs(operations), interrupted: !services, revision: null, services: services ?? [] };
}

/**
 * Submits the revision, and waits until its services are stored. Returns undefined if the stack is too large for a
 * revision. `submitRevision` returns no revision if there is nothing to do, and `isOwn: false` if an equal revision was
 * already in progress.
 */
async function deployThroughLeader(
  context: DeployContext,
  planned: PlannedDeploy,
  operations: readonly ServiceOperation[],
  options: DeployOptions,
  report: DeployReporter,
): Promise<DeployResult | undefined> {
  const submitted = await submitRevision(context, planned, operations, options).catch((error: unknown) => {
    if (!hasCode(error, 'STACK_TOO_LARGE')) throw error;
    checkNeedsNoRevision(planned, options, getErrorMessage(error));
    report({ type: 'no-revision', why: getErrorMessage(error) });
  });
  if (!submitted) return undefined;
  const { revision, isOwn } = submitted;
  const specs = listSpecs(operations);
  if (revision && isOwn) {
    const followOptions = { revision, until: 'stored', deployed: specs } as const;
    const [rehearsal, reportSteps] = [reportRehearsal(context, report), createStepReporter(operations, report)];
    const { revision: latest, interrupted } = await followRevision(context, followOptions, (progress) => {
      if (progress.type === 'standing') rehearsal.update(progress.revision);
      reportSteps(progress);
    }).finally(rehearsal.stop);
    const isStored = !interrupted && latest !== undefined && latest.steps_done === latest.steps.length;
    return { specs, interrupted, revision, isStored };
  }
  for (const operation of operations) report({ type: 'step', step: toPlanStep(operation) });
  if (revision) return { specs, interrupted: false, revision, isStored: true };
  const services = operations.flatMap(({ name, spec, current }) => (spec && current ? [{ id: current.id, name }] : []));
  return { specs, interrupted: false, revision, services };
}

/**
 * Returns a listener that reports each operation once the leader has applied it. If the next operation waits for other
 * services to release a published port (`port_givers`), the listener reports those services.
 *
 * Progress events of the type 'standing' carry the revision's current state. Its `conversion` is the progress of
 * `--convert-folders`, which copies host folders into volumes.
 */
function createStepReporter(
  operations: readonly ServiceOperation[],
  report: DeployReporter,
): (progress: FollowProgress) => void {
  let reportedSteps = 0;
  let reportedWaitStep = -1;
  let reportedGate = '';
  let reportedPhase: FolderConversion['phase'] | undefined;
  return (progress) => {
    if (progress.type !== 'standing' || !progress.revision) return;
    const { steps, steps_done: stepsDone, state, conversion, upgrade_gate: gate } = progress.revision;
    const gateStep = gate?.backup_id ? `${gate.phase} ${gate.backup_id}` : reportedGate;
    if (gate && gateStep !== reportedGate) report({ type: 'upgrade-gate', gate });
    reportedGate = gateStep;
    if (conversion && conversion.phase !== reportedPhase) report({ type: 'converting', conversion });
    reportedPhase = conversion?.phase;
    for (const { service, removes } of steps.slice(reportedSteps, stepsDone)) {
      const operation = operations.find(({ name, action }) => name === service && removes === (action === 'remove'));
      if (operation) report({ type: 'step', step: toPlanStep(operation) });
    }
    reportedSteps = Math.max(reportedSteps, stepsDone);
    const portHolders = steps[stepsDone]?.port_givers ?? [];
    if (state !== 'applying' || portHolders.length === 0 || reportedWaitStep === stepsDone) return;
    reportedWaitStep = stepsDone;
    report({ type: 'waiting-for-port', services: portHolders });
  };
}
