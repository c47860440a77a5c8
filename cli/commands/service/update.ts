import type { Command } from 'commander';
import { swarmError } from '../../../lib/errors.js';
import { withTag } from '../../../model/image/reference.js';
import { checkAutoscaled } from '../../../model/service/scaling.js';
import { isRollingBack } from '../../../model/service/update-state.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { changeService } from '../../../stackfiles/deploy/change-service.js';
import type { DataConsent } from '../../../stackfiles/deploy/consent.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import type { ExitCode } from '../../exit-codes.js';
import { settleFailureAction } from '../../flags/auto-update.js';
import { checkReadyFlags } from '../../flags/ready-flags.js';
import { settleCapabilities } from '../../flags/capabilities.js';
import { checkHealthFlags } from '../../flags/container-flags.js';
import { addFlags, applyFlags, bool, isGiven, text, withoutDefaults, type Flag } from '../../flags/define.js';
import { container, startDraft, type Draft } from '../../flags/draft.js';
import { addLeftOut } from '../../flags/left-out.js';
import { setConcurrency, setReplicas } from '../../flags/mode.js';
import { settleVolumePolicies } from '../../flags/volume-policies.js';
import { updateLists } from '../../flags/service-edits.js';
import { commonFlags } from '../../flags/service-flags.js';
import { parseWords } from '../../flags/words.js';
import { reportingDisruptions } from '../disruptions.js';
import { createOlderDataOption } from '../older-data.js';
import { settleOrder } from './order.js';
import { addImageOptions, type ImageFlags } from './prepare.js';
import { rollBack } from './rollback.js';
import { submit } from './submit.js';
import { addTimeoutOption, addWaitOptions, converge, type WaitFlags } from '../await-services.js';
import type { AddCommand } from '../shared.js';

const image = text<Draft>('--image <string>', 'Image of the service', (draft, value) => {
  container(draft).image = withTag(value);
});

const replicas = text<Draft>('--replicas <uint>', 'Number of tasks', (draft, value, flag) =>
  setReplicas(draft.spec, flag, value),
);

const updateFlags: readonly Flag<Draft>[] = [
  image,
  text('--args <command>', 'Service command args', (draft, value, flag) => {
    container(draft).args = parseWords(flag, value);
  }),
  bool('--force', 'Force update even if no changes require it', (draft, value) => {
    if (value) draft.spec.task_template.force_update++;
  }),
  text(
    '--max-concurrent <uint>',
    'Number of job tasks to run concurrently (default equal to --replicas)',
    (draft, value, flag) => setConcurrency(draft.spec, flag, value),
  ),
  replicas,
  ...updateLists,
  ...commonFlags,
];

interface Options extends DataConsent, WaitFlags, ImageFlags {
  rollback?: boolean;
  ignoreQuorum?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<service>', 'name, id or the beginning of an id')
    .option('--rollback', 'Roll back to the previous specification')
    .option('--ignore-quorum', 'Let the update in progress stop members of a clustered store while others are down')
    .addOption(createOlderDataOption());
  addTimeoutOption(addWaitOptions(addImageOptions(addFlags(command, updateFlags))));
  addLeftOut(command, ['credential-spec', 'isolation']);
  withoutDefaults(command);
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
      if (!options.rollback && !options.ignoreQuorum) return update(app, command, ref, options);
      const [name, flag] = options.rollback ? ['rollback', '--rollback'] : ['ignoreQuorum', '--ignore-quorum'];
      if (othersGiven(command, name))
        throw swarmError('USAGE', { why: `other flags may not be combined with ${flag}` });
      return options.rollback ? rollBack(app, ref, options) : forceUpdate(app, ref, options);
    }),
  );
};

async function update(app: App, command: Command, ref: string, options: Options): Promise<ExitCode> {
  checkHealthFlags((flag) => isGiven(command, flag));
  checkReadyFlags((flag) => isGiven(command, flag));
  const service = await app.cluster.getService({ ref });
  const draft = startDraft(makeServiceSpec(service.spec), app.io, service.endpoint?.ports);
  if (service.former_routes?.are_served) draft.formerRoutes = service.former_routes.routes;
  applyFlags(command, updateFlags, draft);
  if (isGiven(command, replicas)) checkAutoscaled(draft.spec);
  settleCapabilities(draft);
  settleVolumePolicies(draft.spec);
  settleFailureAction(draft, command, service.spec);
  await settleOrder(app, draft, command, service.spec);
  const send = (spec: ServiceSpec, consent: DataConsent): Promise<Service> =>
    changeService(contextOf(app), service, spec, consent);
  const resolveImage = options.resolveImage && isGiven(command, image);
  return reportingDisruptions(app, [service], options, () =>
    submit(app, { draft, before: service, send, ref }, { ...options, resolveImage }),
  );
}

async function forceUpdate(app: App, ref: string, options: Options): Promise<ExitCode> {
  const { id, version } = await app.cluster.getService({ ref });
  const service = await app.cluster.updateService({ ref: id, version: version.index, ignore_quorum: true });
  const { name } = service.spec;
  app.io.out(`${ref}\n`);
  const waiting = { services: [{ id, name }], hint: `swarm service ps ${name}`, rollback: isRollingBack(service) };
  return converge(app, waiting, options);
}

function othersGiven(command: Command, own: string): boolean {
  const alone = new Set([own, 'detach', 'quiet', 'acceptOlderData']);
  return command.options.some((option) => {
    const name = option.attributeName();
    return !option.hidden && !alone.has(name) && command.getOptionValueSource(name) === 'cli';
  });
}
