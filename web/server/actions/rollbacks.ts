/**
 * The web UI's actions for `swarm service rollback` and `swarm stack rollback`. Each returns a plan for the user to
 * confirm, and a function that runs it. `isNeedless` and `isNothing` mean that the rollback would change nothing.
 */
import * as v from 'valibot';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { findRollbackScope } from '../../../model/convergence/paused.js';
import { findPreviousVersion } from '../../../model/revision/service-history.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { isAwaitingPromotion } from '../../../model/service/canary.js';
import { isNewRun } from '../../../model/service/mode.js';
import type { Service } from '../../../proto/types.js';
import { fetchStackHistory } from '../../../client/history.js';
import { makeRollbackPlan } from '../../../client/stack/make-rollback.js';
import { planServiceRollback, rollBackService } from '../../../client/service-rollback.js';
import type { WebUiCallContext } from '../context.js';
import { nameSchema } from '../call-handler.js';
import {
  createNoOpAction,
  revisionSchema,
  formatSwarmCommand,
  type ActionHandlers,
  type PreparedAction,
} from './action-handler.js';
import { buildServicePlan } from './service-plan.js';
import { fetchService } from './services.js';
import { submitWithoutWaiting, buildStackPlan } from './stack-plan.js';

export const rollbackActions: ActionHandlers<'roll-back' | 'roll-back-stack'> = {
  'roll-back': {
    schema: v.object({ kind: v.literal('roll-back'), service: nameSchema, revision: revisionSchema }),
    async prepare(action, context) {
      const service = await fetchService(context, action.service);
      const stack = await findDeployingStack(context, service);
      if (stack !== undefined) return prepareDeployAbort(context, stack, service, action.revision);
      const { revisions: history } = await context.cluster.listServiceRevisions({ ref: service.id }, context.call);
      // A second click must not undo the rollback of the first.
      const latest = history.at(-1);
      const byDefault = latest?.cause === 'rolled_back' ? latest : findPreviousVersion(history);
      const rollback = planServiceRollback(service, history, action.revision ?? byDefault?.number);
      const { number, target: spec } = rollback;
      const command = formatSwarmCommand(
        'service',
        'rollback',
        ...(number === undefined ? [] : ['--to', number]),
        spec.name,
      );
      if (rollback.isNeedless)
        return createNoOpAction(
          command,
          `service ${spec.name} ${number === undefined ? 'is rolled back' : `has the version of revision ${number}`} already`,
          rollback.warnings,
        );
      const hasFailed = history.some((entry) => entry.number === number && entry.outcome === 'failed');
      const reason = number === undefined ? 'undoes its last change' : `back to revision ${number}`;
      const notes = [
        ...(isAwaitingPromotion(service) ? ['the canaries stop'] : []),
        ...(isNewRun(spec, service.spec) ? ['the job runs again'] : []),
      ];
      const warnings = [
        ...(hasFailed ? [`the version of revision ${number} has failed before`] : []),
        ...rollback.warnings,
      ];
      const text = `service ${spec.name} is being rolled back${number === undefined ? '' : ` to revision ${number}`}`;
      const plan = await buildServicePlan(context, {
        command,
        service,
        spec,
        reason,
        notes,
        warnings,
        isRollback: true,
      });
      return { plan, run: () => rollBackService(context, rollback, plan.consent).then(() => ({ text })) };
    },
  },

  'roll-back-stack': {
    schema: v.object({ kind: v.literal('roll-back-stack'), stack: nameSchema, revision: revisionSchema }),
    prepare: ({ stack, revision: toRevision }, context) => prepareStackRollback(context, stack, toRevision),
  },
};

/**
 * Returns the name of the stack whose deploy created the service's current version, if that deploy is still in
 * progress.
 */
async function findDeployingStack(context: WebUiCallContext, service: Service): Promise<string | undefined> {
  const stack = findRollbackScope(service)?.stack;
  if (!stack) return undefined;
  const latestRevision = (await fetchStackHistory(context, stack)).revisions.at(-1);
  return latestRevision?.cause === 'deployed' && isRevisionInProgress(latestRevision) ? stack : undefined;
}

/** Rolls back the whole stack, since rolling back one service would leave the rest of the deploy's changes running. */
async function prepareDeployAbort(
  context: WebUiCallContext,
  stack: string,
  { spec }: Service,
  toRevision?: number,
): Promise<PreparedAction> {
  const reason = `service ${spec.name} is part of the deploy of stack ${stack}, which is under way`;
  if (toRevision)
    throw swarmError('USAGE', { why: `${reason}. Roll back the whole stack, or wait for the end of the deploy` });
  const prepared = await prepareStackRollback(context, stack);
  const { plan } = prepared;
  return {
    ...prepared,
    plan: { ...plan, warnings: [`${reason}. So the whole stack is rolled back`, ...plan.warnings] },
  };
}

async function prepareStackRollback(
  context: WebUiCallContext,
  stack: string,
  toRevision?: number,
): Promise<PreparedAction> {
  const planned = await makeRollbackPlan(context, { stack, to: toRevision, credentials: () => Promise.resolve('') });
  const number = must(planned.plan.restores, 'the revision of a rollback');
  const command = formatSwarmCommand('stack', 'rollback', stack, number);
  const plan = await buildStackPlan(context, planned, command);
  if (plan.isNothing)
    return createNoOpAction(command, `stack ${stack} already matches revision ${number}`, planned.plan.warnings);
  const note = `the stack returns to revision ${number}. Replica counts and volume data are not changed`;
  return {
    plan: { ...plan, notes: [note, ...plan.notes] },
    async run() {
      await submitWithoutWaiting(context, planned, plan.consent);
      return { text: `stack ${stack} is being rolled back to revision ${number}` };
    },
  };
}
