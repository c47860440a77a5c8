/**
 * Converts the plan of a stack's deploy or rollback to the form that the web UI shows for confirmation. The plan's
 * `basis` is a hash of its steps and of the stack's last change by a user. When the user confirms, the action is
 * refused if that hash has changed, so only what was shown is carried out.
 */
import { formatShortList } from '../../../lib/short-list.js';
import { maskDifferences } from '../../../model/access/passwords.js';
import { describeDowntimes } from '../../../model/disruption/format.js';
import { findLastRequestedRevision } from '../../../model/revision/stack-history.js';
import type { WarningRuleAccess } from '../../../model/warnings/proposal.js';
import { deploy } from '../../../client/stack/deploy.js';
import type { DeployOptions } from '../../../client/stack/submit-revision.js';
import type { PlannedDeploy } from '../../../client/stack/make-plan.js';
import { predictPlanImpact } from '../../../client/stack/impact.js';
import { listOperationEffects } from '../../../stackfiles/plan/effects.js';
import type { PlannedChange, ActionPlan } from '../../protocol/actions.js';
import type { WebUiCallContext } from '../context.js';
import { computeBasis } from './basis.js';
import { withQuestions } from './consent.js';

/** The most tasks that the plan lists by name for one change. */
export const TASKS_NAMED_MAX = 6;

/**
 * Asks the scheduler to predict the effects on tasks. Throws the error with which the managers would refuse the plan.
 */
export async function buildStackPlan(
  access: WarningRuleAccess,
  planned: PlannedDeploy,
  command: string,
  options: DeployOptions = {},
): Promise<ActionPlan> {
  const { plan, history } = planned;
  const {
    services,
    warnings,
    notes = [],
    downtimes = [],
    questions,
    appUpgrade,
  } = await predictPlanImpact(access, planned, options);
  const changes = plan.operations.flatMap((operation): PlannedChange[] => {
    const { action: verb, kind, name, differences } = operation;
    if (verb === 'unchanged') return [];
    const why = kind === 'network' ? '' : (operation.why ?? '');
    const effects = [
      ...((kind === 'service' && operation.files) || []).map((text) => ({ kind: 'note', text }) as const),
      ...listOperationEffects(operation, plan, services, TASKS_NAMED_MAX),
    ];
    return [{ verb, kind, name, why, differences: maskDifferences(differences), effects }];
  });
  const unchangedCount = plan.operations.filter(
    ({ kind, action }) => kind === 'service' && action === 'unchanged',
  ).length;
  const unchangedNote =
    unchangedCount === 1 ? '1 other service stays as it is' : `${unchangedCount} other services stay as they are`;
  const removed = changes.flatMap(({ verb, kind, name }) =>
    verb === 'remove' && kind === 'service' && !changes.some((other) => other.verb === 'create' && other.name === name)
      ? name
      : [],
  );
  const steps = plan.operations.map(({ action, kind, name, changes: fields }) => [action, kind, name, fields]);
  const actionPlan = {
    command,
    losses: removed.length > 0 ? [`this removes ${formatShortList(removed)}. Named volumes stay`] : [],
    downtimes: describeDowntimes(downtimes),
    changes,
    notes: changes.length === 0 ? [] : [...(unchangedCount > 0 ? [unchangedNote] : []), ...notes],
    warnings: warnings.slice(questions.length),
    isNothing: changes.length === 0,
    ...(appUpgrade?.backup && !appUpgrade.rehearses && { canRehearse: true as const }),
    basis: computeBasis([plan.stack, plan.restores, findLastRequestedRevision(history.revisions)?.request_id, steps]),
  };
  return withQuestions(actionPlan, questions, plan.stack);
}

/**
 * Stores the stack's new version (a revision), and returns without watching the rollout, which the leader carries out
 * by itself. `deploy` would wait for it, so it is interrupted at once.
 */
export async function submitWithoutWaiting(
  context: WebUiCallContext,
  planned: PlannedDeploy,
  options: DeployOptions = {},
): Promise<void> {
  const onInterrupt = (interrupt: () => void) => context.clock.after(0, interrupt);
  await deploy({ ...context, onInterrupt }, planned, options, () => undefined);
}
