/** The web UI's actions for `swarm service promote` and `swarm stack promote`. */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { collect } from '../../../lib/listing.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { awaitsPromotion, canaryPhase } from '../../../model/service/canary.js';
import type { Service } from '../../../proto/types.js';
import type { Change } from '../../protocol/actions.js';
import type { Context } from '../context.js';
import { name } from '../row.js';
import { change, planOf, swarm, type Kinds, type Prepared } from './kind.js';
import { differencesOf, effectsOn, forecastSpecs } from './service-plan.js';
import { getService } from './services.js';

export const promotionKinds: Kinds<'promote' | 'promote-stack'> = {
  promote: {
    shape: v.object({ kind: v.literal('promote'), service: name }),
    async prepare({ service: ref }, context) {
      const service = await getService(context, ref);
      return promotion(context, 'service', service.spec.name, [service]);
    },
  },

  'promote-stack': {
    shape: v.object({ kind: v.literal('promote-stack'), stack: name }),
    async prepare({ stack }, context) {
      const filters = { label: { values: [`${STACK_LABEL}=${stack}`] } };
      const listed = await collect((await context.cluster.listServices({ filters }, context.call)).services);
      const members = listed.map(({ service }) => service);
      return promotion(context, 'stack', stack, members);
    },
  },
};

async function promotion(
  context: Context,
  kind: 'service' | 'stack',
  subject: string,
  services: readonly Service[],
): Promise<Prepared> {
  const waiting = services.filter(awaitsPromotion);
  if (waiting.length === 0) throw swarmError('NO_CANARIES', { what: `${kind} ${subject}` });
  const specs = waiting.map(({ spec }) => spec);
  const forecast = await forecastSpecs(context, specs);
  const changeOf = async ({ spec, previous_spec: stable }: Service): Promise<Change> =>
    change('update', 'service', spec.name, {
      differences: stable ? await differencesOf(context, stable, spec) : [],
      effects: [
        { kind: 'replace', text: 'the canaries replace the old tasks beside them' },
        ...effectsOn(spec, forecast),
      ],
    });
  const promotions = waiting.map(({ id, version }) => ({ ref: id, version: version.index }));
  return {
    plan: planOf(swarm(kind, 'promote', subject), specs, {
      changes: await Promise.all(waiting.map(changeOf)),
      warnings: waiting
        .filter((service) => canaryPhase(service) === 'starting')
        .map(({ spec }) => `the canaries of ${spec.name} are still starting. They can be promoted when they serve`),
    }),
    async run() {
      await context.cluster.promote({ promotions }, context.call);
      return { text: `the canaries of ${kind} ${subject} are promoted, and the update continues` };
    },
  };
}
