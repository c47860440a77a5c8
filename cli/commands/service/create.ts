/**
 * `swarm service create`: builds a service specification from the flags, submits it, and waits until the service has
 * converged. `applyDefaultOrder` picks the update order (start-first or stop-first) if no flag sets it.
 */
import { swarmError } from '../../../lib/errors.js';
import { deriveServiceName, withTag } from '../../../model/image/reference.js';
import { validateAutoscaledReplicas } from '../../../model/service/scaling.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { createWithDefaultName, pickDefaultName } from '../../../model/service/default-name.js';
import { isJob } from '../../../model/service/mode.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { encodeConsent, type ConsentOptions } from '../../../model/questions/consent.js';
import type { Io } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { applyAutoUpdateFailureAction } from '../../flags/auto-update.js';
import { checkReadyFlags } from '../../flags/ready-flags.js';
import { applyCapabilityFlags } from '../../flags/capabilities.js';
import { checkHealthFlags } from '../../flags/container-flags.js';
import { addFlags, applyFlags, collectValues, isFlagGiven } from '../../flags/define.js';
import { createServiceDraft } from '../../flags/draft.js';
import { addUnsupportedFlags } from '../../flags/unsupported.js';
import { parseServiceMode, type ModeFlags } from '../../flags/mode.js';
import { readEnvFile } from '../../flags/pairs.js';
import { createListFlags } from '../../flags/service-edits.js';
import { commonFlags } from '../../flags/service-flags.js';
import { addTimeoutOption, addWaitOptions, type WaitFlags } from '../await-services.js';
import { addConsentOptions } from '../consent.js';
import type { AddCommand } from '../shared.js';
import { applyDefaultOrder } from './order.js';
import { addImageOptions, type ImageFlags } from './prepare.js';
import { submitService } from './submit.js';

interface Options extends WaitFlags, ModeFlags, ImageFlags, ConsentOptions {
  name?: string;
  envFile?: string[];
}

const createFlags = [...createListFlags, ...commonFlags];
const MODES = '"replicated", "global", "replicated-job", "global-job"';

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<image>')
    .argument('[command...]', "replaces the image's CMD")
    .passThroughOptions()
    .option('--name <string>', 'Service name (made from the image when not given)')
    .option('--mode <string>', `Service mode (${MODES}) (default "replicated")`)
    .option('--replicas <uint>', 'Number of tasks')
    .option('--max-concurrent <uint>', 'Number of job tasks to run concurrently (default equal to --replicas)')
    .option('--env-file <list>', 'Read in a file of environment variables', collectValues);
  addConsentOptions(command);
  addTimeoutOption(addWaitOptions(addImageOptions(addFlags(command, createFlags))));
  addUnsupportedFlags(command, ['credential-spec', 'isolation']);
  command.addHelpText(
    'after',
    `
Waits until every task has stayed up for half a second, or until the job is complete. With --detach, the command does not wait.

Examples:
  swarm service create --name web --replicas 3 --network front --publish 8080:80 nginx:1.27
  swarm service create --name shop --route shop.example.com:8080 shop/web:2
  swarm service create --name admin --publish 9000:80 --network name=front,alias=panel my/admin
  swarm service create --name agent --mode global --mount type=bind,source=/proc,target=/host/proc,readonly my/agent
  swarm service create --name db --secret source=db-password,target=pw,mode=0400 postgres:16
  swarm service create --name report --mode replicated-job --replicas 10 --max-concurrent 2 alpine sh -c 'echo done'`,
  );
  command.action(
    app.action<Options>(async (operands, options) => {
      const [image = '', ...args] = operands;
      checkHealthFlags((flag) => isFlagGiven(command, flag));
      checkReadyFlags((flag) => isFlagGiven(command, flag));
      const draft = createServiceDraft(createBaseSpec(image, args, options, app.io), app.io);
      applyFlags(command, createFlags, draft);
      applyCapabilityFlags(draft);
      applyAutoUpdateFailureAction(draft, command);
      const { spec } = draft;
      if (options.replicas !== undefined) validateAutoscaledReplicas(spec);
      if (isJob(spec) && (spec.update_config ?? spec.rollback_config)) {
        throw swarmError('USAGE', { why: 'update and rollback configuration is not supported for jobs' });
      }
      applyDefaultOrder(draft, command);
      const context = createClusterContext(app);
      const isNamed = options.name !== undefined;
      if (!isNamed) spec.name = await pickDefaultName(context, image); // warnings need the name before the service exists
      /** Creates the service. `submitService` calls it, with the user's consents. */
      const send = (_: ServiceSpec, consent: ConsentOptions): Promise<Service> =>
        isNamed
          ? app.cluster.createService({ spec, ...encodeConsent(consent) })
          : createWithDefaultName(context, spec, encodeConsent(consent));
      return submitService(app, { draft, send }, options);
    }),
  );
};

function createBaseSpec(image: string, args: string[], options: Options, io: Io): ServiceSpec {
  const envFromFiles = (options.envFile ?? []).flatMap((path) => readEnvFile(path, io.readFile(path), io.env));
  return makeServiceSpec({
    name: options.name ?? deriveServiceName(image),
    mode: parseServiceMode(options),
    // Set `init` to false explicitly, as `docker service create` does. The default in an engine's configuration applies
    // only to `docker run`.
    task_template: { container_spec: { image: withTag(image), args, env: envFromFiles, init: false } },
  });
}
