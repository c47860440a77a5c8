/** The web UI's actions for `swarm service rollback` and `swarm stack rollback`. */
import * as v from 'valibot';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { rollbackScope } from '../../../model/convergence/paused.js';
import { earlierVersion } from '../../../model/revision/service-history.js';
import { isUnderWay } from '../../../model/revision/stack-history.js';
import { awaitsPromotion } from '../../../model/service/canary.js';
import { isNewRun } from '../../../model/service/mode.js';
import type { Service } from '../../../proto/types.js';
import { readHistory } from '../../../stackfiles/deploy/history.js';
import { makeRollbackPlan } from '../../../stackfiles/deploy/make-rollback.js';
import {
  historyForRollback,
  planServiceRollback,
  rollBackService,
} from '../../../stackfiles/deploy/service-rollback.js';
import type { Context } from '../context.js';
import { name } from '../row.js';
import { needless, revision, swarm, type Kinds, type Prepared } from './kind.js';
import { servicePlanOf } from './service-plan.js';
import { getService } from './services.js';
import { handToLeader, stackPlanOf } from './stack-plan.js';

export const rollbackKinds: Kinds<'roll-back' | 'roll-back-stack'> = {
  'roll-back': {
    shape: v.object({ kind: v.literal('roll-back'), service: name, revision }),
    async prepare(action, context) {
      const service = await getService(context, action.service);
      const stack = await stackThatDeploys(context, service);
      if (stack !== undefined) return abortOfDeploy(context, stack, service, action.revision);
      const history = await historyForRollback(context, service, action.revision);
      const rollback = planServiceRollback(service, history, action.revision ?? earlierVersion(history)?.number);
      const { number, target: spec } = rollback;
      const command = swarm('service', 'rollback', ...(number === undefined ? [] : ['--to', number]), spec.name);
      if (rollback.isNeedless)
        return needless(
          command,
          `service ${spec.name} has the version of revision ${number} already`,
          rollback.warnings,
        );
      const hasFailed = history.some((each) => each.number === number && each.outcome === 'failed');
      const why = number === undefined ? 'undoes its last change' : `back to revision ${number}`;
      const notes = [
        ...(awaitsPromotion(service) ? ['the canaries stop'] : []),
        ...(isNewRun(spec, service.spec) ? ['the job runs again'] : []),
      ];
      const warnings = [
        ...(hasFailed ? [`the version of revision ${number} has failed before`] : []),
        ...rollback.warnings,
      ];
      const text = `service ${spec.name} is being rolled back${number === undefined ? '' : ` to revision ${number}`}`;
      return {
        plan: await servicePlanOf(context, { command, service, spec, why, notes, warnings, isRollback: true }),
        run: () => rollBackService(context, rollback).then(() => ({ text })),
      };
    },
  },

  'roll-back-stack': {
    shape: v.object({ kind: v.literal('roll-back-stack'), stack: name, revision }),
    prepare: ({ stack, revision: to }, context) => stackRollback(context, stack, to),
  },
};

/** Returns the stack whose deploy created the service's current version, if that deploy is still in progress. */
async function stackThatDeploys(context: Context, service: Service): Promise<string | undefined> {
  const stack = rollbackScope(service)?.stack;
  if (!stack) return undefined;
  const last = (await readHistory(context, stack)).revisions.at(-1);
  return last?.cause === 'deployed' && isUnderWay(last) ? stack : undefined;
}

/** Rolls back the whole stack, since rolling back one service would leave the rest of the release running. */
async function abortOfDeploy(context: Context, stack: string, { spec }: Service, to?: number): Promise<Prepared> {
  const why = `service ${spec.name} is part of the deploy of stack ${stack}, which is under way`;
  if (to) throw swarmError('USAGE', { why: `${why}. Roll back the whole stack, or wait for the end of the deploy` });
  const prepared = await stackRollback(context, stack);
  const { plan } = prepared;
  return { ...prepared, plan: { ...plan, warnings: [`${why}. So the whole stack is rolled back`, ...plan.warnings] } };
}

async function stackRollback(context: Context, stack: string, to?: number): Promise<Prepared> {
  const planned = await makeRollbackPlan(context, { stack, to, credentials: () => Promise.resolve('') });
  const number = must(planned.plan.restores, 'the revision of a rollback');
  const command = swarm('stack', 'rollback', stack, number);
  const plan = await stackPlanOf(context, planned, command);
  if (plan.isNothing)
    return needless(command, `stack ${stack} already matches revision ${number}`, planned.plan.warnings);
  const note = `the stack returns to revision ${number}. Replica counts and volume data are not changed`;
  return {
    plan: { ...plan, notes: [note, ...plan.notes] },
    async run() {
      await handToLeader(context, planned);
      return { text: `stack ${stack} is being rolled back to revision ${number}` };
    },
  };
}
