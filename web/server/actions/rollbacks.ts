/** `swarm service rollback` and `swarm stack rollback`. */
import * as v from 'valibot';
import { must } from '../../../lib/assert.js';
import { earlierVersion } from '../../../model/revision/service-history.js';
import { awaitsPromotion } from '../../../model/service/canary.js';
import { isNewRun } from '../../../model/service/mode.js';
import { deploy } from '../../../stackfiles/deploy/deploy.js';
import { makeRollbackPlan } from '../../../stackfiles/deploy/make-rollback.js';
import {
  historyForRollback,
  planServiceRollback,
  rollBackService,
} from '../../../stackfiles/deploy/service-rollback.js';
import { name } from '../row.js';
import { needless, revision, swarm, type Kinds } from './kind.js';
import { servicePlanOf } from './service-plan.js';
import { getService } from './services.js';
import { stackPlanOf } from './stack-plan.js';

export const rollbackKinds: Kinds<'roll-back' | 'roll-back-stack'> = {
  'roll-back': {
    shape: v.object({ kind: v.literal('roll-back'), service: name, revision }),
    async prepare(action, context) {
      const service = await getService(context, action.service);
      const history = await historyForRollback(context, service, action.revision);
      const rollback = planServiceRollback(service, history, action.revision ?? earlierVersion(history)?.number);
      const { number, target: spec } = rollback;
      const command = swarm('service', 'rollback', ...(number === undefined ? [] : ['--to', number]), spec.name);
      if (rollback.isNeedless)
        return needless(command, `service ${spec.name} has the version of revision ${number} already`);
      const hasFailed = history.some((each) => each.number === number && each.outcome === 'failed');
      const why = number === undefined ? 'undoes its last change' : `back to revision ${number}`;
      const notes = [
        ...(awaitsPromotion(service) ? ['the canaries stop'] : []),
        ...(isNewRun(spec, service.spec) ? ['the job runs again'] : []),
      ];
      const warnings = hasFailed ? [`the version of revision ${number} has failed before`] : [];
      const text = `service ${spec.name} is being rolled back${number === undefined ? '' : ` to revision ${number}`}`;
      return {
        plan: await servicePlanOf(context, { command, service, spec, why, notes, warnings }),
        run: () => rollBackService(context, rollback).then(() => ({ text })),
      };
    },
  },

  'roll-back-stack': {
    shape: v.object({ kind: v.literal('roll-back-stack'), stack: name, revision }),
    async prepare({ stack, revision: to }, context) {
      const planned = await makeRollbackPlan(context, { stack, to, credentials: () => Promise.resolve('') });
      const number = must(planned.plan.restores, 'the revision of a rollback');
      const command = swarm('stack', 'rollback', stack, number);
      const plan = await stackPlanOf(context, planned, command);
      if (plan.isNothing) return needless(command, `stack ${stack} is as in revision ${number} already`);
      const note = `the stack returns to revision ${number}. Numbers of replicas and the data of volumes stay`;
      // The leader carries out the revision, so there is no need to watch it.
      const onInterrupt = (interrupt: () => void) => context.clock.after(0, interrupt);
      return {
        plan: { ...plan, notes: [note, ...plan.notes] },
        async run() {
          await deploy({ ...context, onInterrupt }, planned, {}, () => undefined);
          return { text: `stack ${stack} is being rolled back to revision ${number}` };
        },
      };
    },
  },
};
