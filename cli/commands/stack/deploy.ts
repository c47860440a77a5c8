/**
 * `swarm stack deploy`: reads the stack's Compose files, computes a plan (the objects to create, update and remove),
 * and executes it. The managers store each deploy as a numbered revision, which the help also calls a release.
 * Afterwards, the command prints the status of the stack's routes, the URLs that the swarm's reverse proxy serves.
 */
import { Option } from 'commander';
import { formatReleaseName } from '../../../model/revision/commit.js';
import { validateRollbackWithin } from '../../../model/revision/rollback-within.js';
import { formatRouteUrl } from '../../../model/route/hosts.js';
import { hasChanges } from '../../../stackfiles/plan/operations.js';
import { exitCodes } from '../../exit-codes.js';
import { addResultFormat, createYesOption } from '../../flags/scripting.js';
import { parseDuration } from '../../flags/units.js';
import { acceptWithFlag, addConsentOptions } from '../consent.js';
import { printRouteStatus } from '../route/print-status.js';
import type { AddCommand } from '../shared.js';
import { createSkipBackupOption } from '../skip-backup.js';
import { addDeployOptions, executePlan, type DeployFlags } from './execute-plan.js';
import { readGitCommit } from './git.js';
import { STACK_OPERAND_HELP } from './load.js';
import { addPlanOptions, addDetailOptions, type StackPlanFlags } from './options.js';
import { planFromFiles } from './plan-files.js';
import { printPlan } from './plan.js';
import { buildDeployRequest } from './request.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('[stack]', STACK_OPERAND_HELP);
  addPlanOptions(command, {
    build: 'Build the images of services with "build" on this machine, and send them to the nodes',
    prune: 'Prune services that are no longer referenced (secrets and configs too)',
    registryAuth: 'Send registry authentication details to the nodes',
  });
  addResultFormat(addDetailOptions(command), app);
  command.addOption(new Option('--dry-run', 'Show what would change, and do not deploy'));
  addConsentOptions(addDeployOptions(command));
  command.addOption(createSkipBackupOption());
  command.addOption(
    new Option('--rehearse', 'First try the deploy on an isolated copy of the stack and its data').conflicts('backup'),
  );
  command.option(
    '--rollback-on-failure',
    'If the deploy fails, or its tasks keep crashing soon after, roll back the whole stack',
  );
  command.option(
    '--rollback-within <duration>',
    'The same, for crashes and error responses in this time after the deploy, such as 30m',
    (text) => validateRollbackWithin(parseDuration('--rollback-within', text)),
  );
  command.option('-m, --message <text>', 'Name of the release (default: the git commit of the stack file)');
  command.addOption(
    createYesOption('Do not ask before a deploy from another git repository, or over an edit in the web UI'),
  );
  acceptWithFlag(command, '--yes', ['OTHER_REPOSITORY', 'REPLACED_EDIT']);
  command.addHelpText(
    'after',
    `
Waits until every task runs what the file says. With --detach, the command does not wait.
Deploying the same files again changes nothing, unless an image tag has a new digest.
The managers finish a deploy even if this command is killed. With --rollback-on-failure, they
also undo it: when a service fails, when its routes answer clearly worse than before, after
--timeout, or else after 10 minutes without progress. They also undo a release that keeps
crashing in the 10 minutes after its deploy. The command does not wait for these.

Before a pulled image replaces one that writes data, the stack is backed up.
If that fails, no service is changed. With --rehearse, the same holds unless the new version
becomes healthy on a restored copy of that backup.

A deploy that would leave data behind for an empty volume or folder asks first. In a script, it
needs the --accept that the error names.

With --build, no registry is needed. Each image is named by its files and settings, so a build
with the same result restarts no task.

With --convert-folders, paths such as ./data leave their host, so that their data can move. Their
services pause for the end of the copy, and the originals stay. A return to them needs
--accept-older-data.

Examples:
  swarm stack deploy --build shop
  swarm stack deploy -c shop.yml shop
  swarm stack deploy --rehearse shop
  swarm stack deploy --set-env TAG=1.4.2 shop
  swarm stack deploy -c shop.yml -c shop.prod.yml --prune shop
  swarm stack deploy -c shop.yml --rollback-on-failure --timeout 5m shop
  swarm stack deploy -c shop.yml --rollback-within 30m -m "New basket" shop
  swarm stack deploy --dry-run -c shop.yml shop`,
  );
  command.action(
    app.action<StackPlanFlags & DeployFlags & { dryRun?: boolean }>(async ([operand], options) => {
      const { request, planned } = await planFromFiles(app, (heldWarnings) =>
        buildDeployRequest(app, operand, { ...options, heldWarnings }),
      );
      if (options.dryRun) return printPlan(app, planned, options);
      const commit = await readGitCommit(app.io, request.workingDir);
      const message = options.message ?? (commit ? formatReleaseName(commit) : '');
      const code = await executePlan(app, planned, { ...options, message, commit });
      const specs = planned.plan.operations.flatMap((operation) =>
        operation.kind === 'service' && operation.spec ? [operation.spec] : [],
      );
      app.result.add({ routes: [...new Set(specs.flatMap(({ routes }) => routes.map(formatRouteUrl)))] });
      if (code === exitCodes.done && !options.quiet)
        await printRouteStatus(app, specs, { onlyIfPending: !options.verbose && !hasChanges(planned.plan) });
      return code;
    }),
  );
};
