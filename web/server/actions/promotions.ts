/**
 * The web UI's actions for `swarm service promote` and `swarm stack promote`. Canaries are tasks of a new version that
 * run beside the old tasks. Promoting them lets the update continue. An action's `prepare` returns a preview (`plan`)
 * for the user to confirm, and a function `run` that carries the action out.
 */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { collectItems } from '../../../lib/listing.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isAwaitingPromotion, getCanaryPhase } from '../../../model/service/canary.js';
import type { Service } from '../../../proto/types.js';
import type { PlannedChange } from '../../protocol/actions.js';
import type { WebUiCallContext } from '../context.js';
import { nameSchema } from '../call-handler.js';
import {
  createChange,
  createPlan,
  formatSwarmCommand,
  type ActionHandlers,
  type PreparedAction,
} from './action-handler.js';
import { computeSpecDifferences, listServiceEffects, forecastSpecs } from './service-plan.js';
import { fetchService } from './services.js';

export const promotionActions: ActionHandlers<'promote' | 'promote-stack'> = {
  promote: {
    schema: v.object({ kind: v.literal('promote'), service: nameSchema }),
    async prepare({ service: ref }, context) {
      const service = await fetchService(context, ref);
      return preparePromotion(context, 'service', service.spec.name, [service]);
    },
  },

  'promote-stack': {
    schema: v.object({ kind: v.literal('promote-stack'), stack: nameSchema }),
    async prepare({ stack }, context) {
      const filters = { label: { values: [`${STACK_LABEL}=${stack}`] } };
      const listed = await collectItems((await context.cluster.listServices({ filters }, context.call)).services);
      const members = listed.map(({ service }) => service);
      return preparePromotion(context, 'stack', stack, members);
    },
  },
};

async function preparePromotion(
  context: WebUiCallContext,
  kind: 'service' | 'stack',
  subject: string,
  services: readonly Service[],
): Promise<PreparedAction> {
  const waiting = services.filter(isAwaitingPromotion);
  if (waiting.length === 0) throw swarmError('NO_CANARIES', { what: `${kind} ${subject}` });
  const specs = waiting.map(({ spec }) => spec);
  const forecast = await forecastSpecs(context, specs);
  const planServiceChange = async ({ spec, previous_spec: stable }: Service): Promise<PlannedChange> =>
    createChange('update', 'service', spec.name, {
      differences: stable ? await computeSpecDifferences(context, stable, spec) : [],
      effects: [
        { kind: 'replace', text: 'the canaries replace the old tasks beside them' },
        ...listServiceEffects(spec, forecast),
      ],
    });
  const promotions = waiting.map(({ id, version }) => ({ ref: id, version: version.index }));
  return {
    plan: createPlan(formatSwarmCommand(kind, 'promote', subject), specs, {
      changes: await Promise.all(waiting.map(planServiceChange)),
      warnings: waiting
        .filter((service) => getCanaryPhase(service) === 'starting')
        .map(({ spec }) => `the canaries of ${spec.name} are still starting. They can be promoted when they serve`),
    }),
    async run() {
      await context.cluster.promote({ promotions }, context.call);
      return { text: `the canaries of ${kind} ${subject} are promoted, and the update continues` };
    },
  };
}
