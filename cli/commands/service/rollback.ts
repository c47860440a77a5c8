/**
 * `swarm service rollback`: returns a service to an earlier revision.
 *
 * Before the rollback, the command warns about downtime and about changes to the service's data directories. The
 * earlier revision may lack data that the service has written. The user must agree to that, with a flag
 * or at a prompt. Afterwards, the command warns about rules, such as a
 * password, that the service's HTTP routes have lost. It also reports the HTTP requests that the rollback has
 * disrupted.
 */
import type { SkipBackupOption } from '../../../client/skip-backup.js';
import { swarmError } from '../../../lib/errors.js';
import { forecastServiceChange } from '../../../model/disruption/forecasts.js';
import { isRollingBack } from '../../../model/service/update-state.js';
import { listAppUpgradeWarnings } from '../../../model/warnings/app-upgrades.js';
import { listDataDirectoryWarnings } from '../../../model/warnings/data-directories.js';
import type { ConsentOptions } from '../../../model/questions/consent.js';
import { planServiceRollback, rollBackService } from '../../../client/service-rollback.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { describeRollback } from '../../render/service-history.js';
import { joinLines } from '../../render/escape.js';
import { addWaitOptions, waitForConvergence, type WaitFlags } from '../await-services.js';
import { runAndReportDisruptions } from '../disruptions.js';
import { announceDowntimes } from '../downtime.js';
import { addConsentOptions, runWithConsentPrompts } from '../consent.js';
import { listNetworks, type AddCommand } from '../shared.js';
import { createSkipBackupOption } from '../skip-backup.js';

interface Options extends WaitFlags, ConsentOptions, SkipBackupOption {
  to?: string;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<service>', 'name, id or the beginning of an id')
    .option('--to <revision>', 'Return to this revision of "swarm service history", with the present replicas');
  addConsentOptions(command).addOption(createSkipBackupOption());
  command.addHelpText(
    'after',
    `
Without --to, the command undoes the last change, even if that was a scaling. It skips versions that did not run well.
It never undoes a rollback, so it is safe to repeat. Registry credentials are never rolled back. A job runs again,
unless it has a schedule.

Examples:
  swarm service rollback web
  swarm service rollback --to 3 web`,
  );
  addWaitOptions(command).action(app.action<Options>(([ref = ''], options) => rollBack(app, ref, options)));
};

/** Restores an earlier specification, and waits until its tasks run. Throws NO_PREVIOUS_SPEC. */
export async function rollBack(app: App, ref: string, options: Options): Promise<ExitCode> {
  const revision = options.to === undefined ? undefined : parseRevisionNumber(options.to);
  const service = await app.cluster.getService({ ref });
  const { id, spec } = service;
  const context = createClusterContext(app);
  const { revisions: history } = await app.cluster.listServiceRevisions({ ref: service.id });
  const networks = await listNetworks(app);
  const rollback = planServiceRollback(service, history, revision);
  app.warn(rollback.warnings);
  const waitOptions = { services: [{ id, name: spec.name }], hint: `swarm service ps ${spec.name}`, rollback: true };
  if (rollback.isNeedless) {
    app.io.out(`${ref}\n`);
    if (revision === undefined && isRollingBack(service)) return waitForConvergence(app, waitOptions, options);
    if (!options.quiet)
      app.io.err(
        revision === undefined
          ? `${spec.name} is already rolled back, so there is nothing to do. For another revision, use --to.\n`
          : `${spec.name} already has the version of revision ${revision}. Nothing was changed.\n`,
      );
    return exitCodes.done;
  }
  const change = { spec: rollback.target, before: spec };
  const { skipBackup } = options;
  const intent = { isRollback: true, skipsBackup: skipBackup };
  announceDowntimes(app, await forecastServiceChange(context, { ...change, ...intent }));
  app.warn(await listDataDirectoryWarnings({ services: [change] }, context));
  app.warn(await listAppUpgradeWarnings({ services: [change], ...intent }, context));
  const updatedService = await runWithConsentPrompts(app, options, (consent) =>
    rollBackService(context, rollback, { ...consent, skipBackup }),
  );
  app.io.out(`${ref}\n`);
  if (!options.quiet)
    app.io.err(joinLines(describeRollback({ from: spec, to: updatedService.spec, history, networks })));
  return runAndReportDisruptions(app, { updated: [service] }, options, () =>
    waitForConvergence(app, waitOptions, options),
  );
}

function parseRevisionNumber(value: string): number {
  if (/^[1-9]\d{0,14}$/.test(value.trim())) return Number(value);
  throw swarmError('INVALID_FIELD', { field: '--to', value, expected: 'a number that "swarm service history" lists' });
}
