/** Converts the plan of a stack's deploy or rollback to the form that the web UI shows. */
import { maskedDifferences } from '../../../model/access/passwords.js';
import { describeDowntime } from '../../../model/disruption/words.js';
import { lastRequested } from '../../../model/revision/stack-history.js';
import type { RuleAccess } from '../../../model/warnings/proposal.js';
import { deploy } from '../../../stackfiles/deploy/deploy.js';
import type { DeployOptions } from '../../../stackfiles/deploy/hand-over.js';
import type { Planned } from '../../../stackfiles/deploy/make-plan.js';
import { outlookOf } from '../../../stackfiles/deploy/outlook.js';
import { effectsOfOperation } from '../../../stackfiles/plan/effects.js';
import type { Change, Plan } from '../../protocol/actions.js';
import type { Context } from '../context.js';
import { basisOf } from './basis.js';

export const TASKS_NAMED_MAX = 6;

/** Asks the scheduler for its forecast. Throws the error with which the managers would refuse the plan. */
export async function stackPlanOf(access: RuleAccess, planned: Planned, command: string): Promise<Plan> {
  const { plan, history } = planned;
  const { services, warnings, notes = [], downtimes = [] } = await outlookOf(access, planned);
  const changes = plan.operations.flatMap((operation): Change[] => {
    const { action: verb, kind, name, differences } = operation;
    if (verb === 'unchanged') return [];
    const why = kind === 'network' ? '' : (operation.why ?? '');
    const effects = effectsOfOperation(operation, plan, services, TASKS_NAMED_MAX);
    return [{ verb, kind, name, why, differences: maskedDifferences(differences), effects }];
  });
  const same = plan.operations.filter(({ kind, action }) => kind === 'service' && action === 'unchanged').length;
  const others = same === 1 ? '1 other service stays as it is' : `${same} other services stay as they are`;
  const steps = plan.operations.map(({ action, kind, name, changes: fields }) => [action, kind, name, fields]);
  return {
    command,
    changes,
    notes: changes.length === 0 ? [] : [...(same > 0 ? [others] : []), ...notes],
    warnings: [...downtimes.map(describeDowntime), ...warnings],
    isNothing: changes.length === 0,
    basis: basisOf([plan.stack, plan.restores, lastRequested(history.revisions)?.request_id, steps]),
  };
}

/** Stores the revision, and returns without following it, since the leader rolls it out by itself. */
export async function handToLeader(context: Context, planned: Planned, options: DeployOptions = {}): Promise<void> {
  const onInterrupt = (interrupt: () => void) => context.clock.after(0, interrupt);
  await deploy({ ...context, onInterrupt }, planned, options, () => undefined);
}
