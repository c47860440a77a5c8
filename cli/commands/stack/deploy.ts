import { Option } from 'commander';
import { checkRollbackWithin } from '../../../model/revision/rollback-within.js';
import { routeUrl } from '../../../model/route/hosts.js';
import { makePlan } from '../../../stackfiles/deploy/make-plan.js';
import type { Io } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { exitCodes } from '../../exit-codes.js';
import { addResultFormat } from '../../flags/scripting.js';
import { parseDuration } from '../../flags/units.js';
import { printProgress } from '../../progress/deploy.js';
import { createOlderDataOption } from '../older-data.js';
import { tellWhereServed } from '../route/served.js';
import type { AddCommand } from '../shared.js';
import { addDeployOptions, carryOut, type DeployFlags } from './carry-out.js';
import { STACK_OPERAND } from './load.js';
import { addPlanOptions, addDetailOptions, type PlanOptions } from './options.js';
import { printPlan } from './plan.js';
import { readRequest } from './request.js';

/** A deploy must not hang on a slow or unusual git repository. */
const GIT_MS = 5_000;

export const addCommand: AddCommand = (command, app) => {
  command.argument('[stack]', STACK_OPERAND);
  addPlanOptions(command, {
    build: 'Build the images of services with "build" on this machine, and send them to the nodes',
    prune: 'Prune services that are no longer referenced (secrets and configs too)',
    registryAuth: 'Send registry authentication details to the nodes',
  });
  addResultFormat(addDetailOptions(command), app);
  command.addOption(new Option('--dry-run', 'Show what would change, and do not deploy'));
  addDeployOptions(command).addOption(createOlderDataOption());
  command.option('--rollback-on-failure', 'If the deploy fails, roll back the whole stack to its last good revision');
  command.option(
    '--rollback-within <duration>',
    'The same, also for a failure in this time after the deploy, such as 10m',
    (text) => checkRollbackWithin(parseDuration('--rollback-within', text)),
  );
  command.option('-m, --message <text>', 'Name of the release (default: the git commit of the stack file)');
  command.addHelpText(
    'after',
    `
Waits until every task runs what the file says. With --detach, the command does not wait.
Deploying the same files again changes nothing, unless an image tag has a new digest.
The managers finish a deploy even if this command is killed. With --rollback-on-failure, they
also undo it: when a service fails, when its routes answer clearly worse than before, after
--timeout, or else after 10 minutes without progress.

With --build, no registry is needed. Each image is named by its files and settings, so a build
with the same result restarts no task.

With --convert-folders, paths such as ./data leave their host, so that backups cover them. Their
services pause for the end of the copy, and the originals stay. A return to them needs
--accept-older-data.

Examples:
  swarm stack deploy --build shop
  swarm stack deploy -c shop.yml shop
  swarm stack deploy --set-env TAG=1.4.2 shop
  swarm stack deploy -c shop.yml -c shop.prod.yml --prune shop
  swarm stack deploy -c shop.yml --rollback-on-failure --timeout 5m shop
  swarm stack deploy -c shop.yml --rollback-within 10m -m "New basket" shop
  swarm stack deploy --dry-run -c shop.yml shop`,
  );
  command.action(
    app.action<PlanOptions & DeployFlags & { dryRun?: boolean }>(async ([operand], options) => {
      const request = await readRequest(app, operand, options);
      const planned = await makePlan(contextOf(app), request, printProgress(app));
      if (options.dryRun) return printPlan(app, planned, options);
      const message = options.message ?? (await commitOf(app.io, request.workingDir));
      const code = await carryOut(app, planned, { ...options, message });
      const specs = planned.plan.operations.flatMap((one) => (one.kind === 'service' && one.spec ? [one.spec] : []));
      app.result.add({ routes: [...new Set(specs.flatMap(({ routes }) => routes.map(routeUrl)))] });
      if (code === exitCodes.done && !options.quiet) await tellWhereServed(app, specs);
      return code;
    }),
  );
};

/**
 * Returns text such as "a1b2c3d Fix the basket" for the commit that is checked out in `folder`, with "+" after the hash
 * if tracked files are modified. Returns "" if there is no repository, or git is not installed.
 */
async function commitOf(io: Io, folder: string): Promise<string> {
  const git = (...args: string[]) =>
    io.runHelper('git', ['-C', folder, '--no-optional-locks', '-c', 'core.fsmonitor=false', ...args], '', GIT_MS);
  const commit = await git('log', '-1', '--no-show-signature', '--encoding=UTF-8', '--format=%h %s');
  if (commit.code !== 0) return '';
  const changes = await git('status', '--porcelain', '--untracked-files=no');
  const isChanged = changes.code === 0 && changes.output !== '';
  return commit.output.replace(' ', isChanged ? '+ ' : ' ').trim();
}
