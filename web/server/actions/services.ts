/** The web UI's actions for `swarm service scale` and `swarm service update`. */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { counted } from '../../../lib/format.js';
import { familiarImage } from '../../../lib/human.js';
import { withTag } from '../../../model/image/reference.js';
import { isJob } from '../../../model/service/mode.js';
import { scaled } from '../../../model/service/scaling.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import { makeServiceSpec, sameMessage } from '../../../proto/objects.js';
import type { Service } from '../../../proto/types.js';
import { changeService } from '../../../stackfiles/deploy/change-service.js';
import { pinImage } from '../../../stackfiles/deploy/pin-image.js';
import type { Context } from '../context.js';
import { name } from '../row.js';
import { needless, swarm, typed, type Kinds, type Prepared } from './kind.js';
import { servicePlanOf, type Update } from './service-plan.js';

export const getService = ({ cluster, call }: Context, ref: string): Promise<Service> =>
  cluster.getService({ ref }, call);

export const serviceKinds: Kinds<'scale' | 'set-image' | 'restart'> = {
  scale: {
    shape: v.object({
      kind: v.literal('scale'),
      service: name,
      replicas: v.pipe(v.number(), v.safeInteger(), v.minValue(0)),
    }),
    async prepare({ service: ref, replicas }, context) {
      const service = await getService(context, ref);
      const spec = scaled(service.spec, replicas);
      const command = swarm('service', 'scale', `${spec.name}=${replicas}`);
      const tasks = counted(replicas, 'replica');
      if (sameMessage(spec, service.spec)) return needless(command, `service ${spec.name} has ${tasks} already`);
      const notes = spec.autoscale ? ['the service is autoscaled, so the number will follow its load again'] : [];
      return update(context, { command, service, spec, notes }, `service ${spec.name} is being scaled to ${tasks}`);
    },
  },

  'set-image': {
    shape: v.object({ kind: v.literal('set-image'), service: name, image: typed(1024) }),
    async prepare({ service: ref, image }, context) {
      if (image === '') throw swarmError('MISSING_FIELD', { field: 'image', expected: 'a name such as nginx:1.28' });
      const service = await getService(context, ref);
      const spec = makeServiceSpec(service.spec);
      spec.task_template.container_spec.image = withTag(image);
      const warnings = await pinImage(context, spec);
      const command = swarm('service', 'update', '--image', image, spec.name);
      if (sameMessage(spec, service.spec)) return needless(command, `service ${spec.name} has this image already`);
      const done = `service ${spec.name} is being updated to ${familiarImage(spec.task_template.container_spec.image)}`;
      return update(context, { command, service, spec, warnings }, done);
    },
  },

  restart: {
    shape: v.object({ kind: v.literal('restart'), service: name }),
    async prepare({ service: ref }, context) {
      const service = await getService(context, ref);
      const spec = makeServiceSpec(service.spec);
      spec.task_template.force_update++;
      const command = swarm('service', 'update', '--force', spec.name);
      const done = isJob(spec) ? `job ${spec.name} runs again` : `service ${spec.name} is being restarted`;
      return update(context, { command, service, spec }, done);
    },
  },
};

async function update(context: Context, asked: Update, done: string): Promise<Prepared> {
  const { service, spec, notes = [] } = asked;
  const ofPause = isUpdatePaused(service) ? ['the paused update continues with this change'] : [];
  return {
    plan: await servicePlanOf(context, { ...asked, notes: [...notes, ...ofPause] }),
    run: () => changeService(context, service, spec).then(() => ({ text: done })),
  };
}
