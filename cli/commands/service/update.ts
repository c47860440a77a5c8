/**
 * `swarm service update`: applies the flags to a service's current specification, submits it, and waits for the rolling
 * update.
 */
import type { Command } from 'commander';
import type { SkipBackupOption } from '../../../client/skip-backup.js';
import { swarmError } from '../../../lib/errors.js';
import { withTag } from '../../../model/image/reference.js';
import { validateAutoscaledReplicas } from '../../../model/service/scaling.js';
import { isRollingBack } from '../../../model/service/update-state.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { updateServiceWithRetry } from '../../../client/change-service.js';
import type { ConsentOptions } from '../../../model/questions/consent.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import type { ExitCode } from '../../exit-codes.js';
import { applyAutoUpdateFailureAction } from '../../flags/auto-update.js';
import { checkReadyFlags } from '../../flags/ready-flags.js';
import { applyCapabilityFlags } from '../../flags/capabilities.js';
import { checkHealthFlags } from '../../flags/container-flags.js';
import {
  addFlags,
  applyFlags,
  boolFlag,
  isFlagGiven,
  textFlag,
  hideDefaultsInHelp,
  type FlagDefinition,
} from '../../flags/define.js';
import { getContainerSpec, createServiceDraft, type ServiceDraft } from '../../flags/draft.js';
import { addUnsupportedFlags } from '../../flags/unsupported.js';
import { setConcurrency, setReplicas } from '../../flags/mode.js';
import { pruneVolumePolicies } from '../../flags/volume-policies.js';
import { updateListFlags } from '../../flags/service-edits.js';
import { commonFlags } from '../../flags/service-flags.js';
import { parseShellWords } from '../../flags/words.js';
import { runAndReportDisruptions } from '../disruptions.js';
import { addConsentOptions } from '../consent.js';
import { createSkipBackupOption } from '../skip-backup.js';
import { applyDefaultOrder } from './order.js';
import { addImageOptions, type ImageFlags } from './prepare.js';
import { rollBack } from './rollback.js';
import { submitService } from './submit.js';
import { addTimeoutOption, addWaitOptions, waitForConvergence, type WaitFlags } from '../await-services.js';
import type { AddCommand } from '../shared.js';

const imageFlag = textFlag<ServiceDraft>('--image <string>', 'Image of the service', (draft, value) => {
  getContainerSpec(draft).image = withTag(value);
});

const replicasFlag = textFlag<ServiceDraft>('--replicas <uint>', 'Number of tasks', (draft, value, flag) =>
  setReplicas(draft.spec, flag, value),
);

const updateFlags: readonly FlagDefinition<ServiceDraft>[] = [
  imageFlag,
  textFlag('--args <command>', 'Service command args', (draft, value, flag) => {
    getContainerSpec(draft).args = parseShellWords(flag, value);
  }),
  boolFlag('--force', 'Force update even if no changes require it', (draft, value) => {
    if (value) draft.spec.task_template.force_update++;
  }),
  textFlag(
    '--max-concurrent <uint>',
    'Number of job tasks to run concurrently (default equal to --replicas)',
    (draft, value, flag) => setConcurrency(draft.spec, flag, value),
  ),
  replicasFlag,
  ...updateListFlags,
  ...commonFlags,
];

interface Options extends ConsentOptions, SkipBackupOption, WaitFlags, ImageFlags {
  rollback?: boolean;
  ignoreQuorum?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<service>', 'name, id or the beginning of an id')
    .option('--rollback', 'Roll back to the previous specification')
    .option('--ignore-quorum', 'Let the update in progress stop members of a clustered store while others are down');
  addConsentOptions(command);
  command.addOption(createSkipBackupOption());
  addTimeoutOption(addWaitOptions(addImageOptions(addFlags(command, updateFlags))));
  addUnsupportedFlags(command, ['credential-spec', 'isolation']);
  hideDefaultsInHelp(command);
  command.addHelpText(
    'after',
    `
Settings that you do not name stay as they are. The command waits until every task runs the new specification, or until
the job is complete. The exit code is 1 if the update is paused or rolled back. With --detach, the command does not wait.

Some options, such as --device, have no -add and -rm variants. They replace the whole list, so name every value that you want to
keep. An empty value clears the list.

Examples:
  swarm service update --image nginx:1.28 --update-parallelism 2 --update-delay 10s web
  swarm service update --env-add LEVEL=debug --env-rm TRACE web
  swarm service update --network-add back --publish-rm 80 --publish-add 8081:80 web
  swarm service update --secret-rm db-password --secret-add source=db-password.v2,target=db-password web
  swarm service update --force web`,
  );
  command.action(
    app.action<Options>(([ref = ''], options) => {
      if (!options.rollback && !options.ignoreQuorum) return updateService(app, command, ref, options);
      const [name, flag] = options.rollback ? ['rollback', '--rollback'] : ['ignoreQuorum', '--ignore-quorum'];
      if (hasOtherFlags(command, name))
        throw swarmError('USAGE', { why: `other flags may not be combined with ${flag}` });
      return options.rollback ? rollBack(app, ref, options) : continueIgnoringQuorum(app, ref, options);
    }),
  );
};

/**
 * Handles an ordinary update. The flags edit a draft, which is a copy of the service's specification. If the user has
 * chosen no update order (stop-first or start-first), a default is filled in.
 *
 * While a stack deploy moves HTTP routes between services, the reverse proxies may still serve the service's previous
 * routes (`former_routes`). The draft then carries those too, for the flags that edit routes.
 */
async function updateService(app: App, command: Command, ref: string, options: Options): Promise<ExitCode> {
  checkHealthFlags((flag) => isFlagGiven(command, flag));
  checkReadyFlags((flag) => isFlagGiven(command, flag));
  const service = await app.cluster.getService({ ref });
  const draft = createServiceDraft(makeServiceSpec(service.spec), app.io, service.endpoint?.ports);
  if (service.former_routes?.are_served) draft.formerRoutes = service.former_routes.routes;
  applyFlags(command, updateFlags, draft);
  if (isFlagGiven(command, replicasFlag)) validateAutoscaledReplicas(draft.spec);
  applyCapabilityFlags(draft);
  pruneVolumePolicies(draft.spec);
  applyAutoUpdateFailureAction(draft, command, service.spec);
  applyDefaultOrder(draft, command, service.spec);
  const send = (spec: ServiceSpec, consent: ConsentOptions): Promise<Service> =>
    updateServiceWithRetry(createClusterContext(app), service, spec, { ...consent, skipBackup: options.skipBackup });
  const resolveImage = options.resolveImage && isFlagGiven(command, imageFlag);
  return runAndReportDisruptions(app, { updated: [service] }, options, () =>
    submitService(app, { draft, current: service, send, ref }, { ...options, resolveImage }),
  );
}

/**
 * For --ignore-quorum. The members of a clustered database, such as etcd, normally stop only while all others are up.
 * This lets the update in progress continue regardless.
 */
async function continueIgnoringQuorum(app: App, ref: string, options: Options): Promise<ExitCode> {
  const { id, version } = await app.cluster.getService({ ref });
  const service = await app.cluster.updateService({ ref: id, version: version.index, ignore_quorum: true });
  const { name } = service.spec;
  app.io.out(`${ref}\n`);
  const waitOptions = { services: [{ id, name }], hint: `swarm service ps ${name}`, rollback: isRollingBack(service) };
  return waitForConvergence(app, waitOptions, options);
}

function hasOtherFlags(command: Command, flagName: string): boolean {
  const allowed = new Set([flagName, 'detach', 'quiet', 'accept', 'acceptOlderData', 'acceptEmptyData']);
  return command.options.some((option) => {
    const name = option.attributeName();
    return !option.hidden && !allowed.has(name) && command.getOptionValueSource(name) === 'cli';
  });
}
