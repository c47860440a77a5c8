/**
 * `swarm stack rm`: removes a stack's services, secrets, configs and networks. For some hours a rollback can undo that,
 * because the managers keep the stack's history of revisions (its earlier deploys). --purge deletes that history too,
 * and --volumes also the volumes and the variables that the cluster stores for the stack.
 */
import { Option } from 'commander';
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../../lib/errors.js';
import { formatCount } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { Service } from '../../../proto/types.js';
import { waitForDependents } from '../../../client/dependents.js';
import { fetchStackHistory } from '../../../client/history.js';
import { waitForTasksToStop } from '../../../client/wait.js';
import { sortDependentsFirst } from '../../../model/stack/dependency-order.js';
import { NO_VARIABLES } from '../../../stackfiles/variables/stored.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { joinLines } from '../../render/escape.js';
import { confirm, isInteractive } from '../../confirm.js';
import { createYesOption } from '../../flags/scripting.js';
import { runForEach, buildListRequest, type AddCommand } from '../shared.js';
import { getMaxStopGracePeriod } from '../../../model/service/defaults.js';
import { validateStackName } from '../../../model/stack/name.js';
import { fetchStackServices, suggestSimilarStack } from './load.js';
import { findStackVolumes, removeVolumeCopies } from './rm-volumes.js';

interface RemovableObject {
  kind: 'service' | 'secret' | 'config' | 'network';
  id: string;
  name: string;
}
interface StackObjects {
  services: Service[];
  resources: RemovableObject[];
}
const REMOVE_METHODS = {
  service: 'removeService',
  secret: 'removeSecret',
  config: 'removeConfig',
  network: 'removeNetwork',
} as const;

/** Delay between attempts to remove a network, which is in use until its tasks have stopped. */
const RETRY_DELAY_MS = 500;

interface Options {
  detach?: boolean;
  purge?: boolean;
  volumes?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command.argument('<stack...>').addHelpText(
    'after',
    `
Removes a stack's services, secrets, configs and networks. Volumes stay. Each service stops before the services that it depends on.
For ${limits.removal_kept_hours} hours, "swarm stack rollback" brings the stack back. --purge and --volumes need the role admin, ask on a
terminal, and also work for a stack that is removed already. External volumes, those of other stacks, and backups always stay.

Examples:
  swarm stack rm --detach=false shop
  swarm stack rm --volumes pr-42`,
  );
  command
    .addOption(new Option('-d, --detach', 'Do not wait for stack removal (default true)'))
    .option('--purge', 'Delete the history and the secrets at once, so that no rollback is possible')
    .addOption(
      new Option('-v, --volumes', 'Purge the stack, and delete its volumes and its stored variables').implies({
        purge: true,
      }),
    )
    .addOption(createYesOption());
  command.action(
    app.action<Options>(async (stacks, options) => {
      stacks.forEach(validateStackName);
      const removedServices: Service[] = [];
      const codes: ExitCode[] = [];
      const code = await runForEach(app, stacks, async (stack) => {
        if (!codes.includes(exitCodes.interrupted))
          codes.push(
            await (options.purge
              ? purgeStack(app, stack, removedServices, options)
              : removeStack(app, stack, removedServices)),
          );
      });
      if (codes.includes(exitCodes.interrupted)) return exitCodes.interrupted;
      if (options.detach === false && !(await waitUntilTasksEnd(app, removedServices))) return exitCodes.interrupted;
      return codes.includes(exitCodes.failed) ? exitCodes.failed : code;
    }),
  );
};

async function removeStack(app: App, stack: string, removedServices: Service[]): Promise<ExitCode> {
  const objects = await listStackObjects(app, stack);
  if (objects.services.length + objects.resources.length === 0) return reportNothingFound(app, stack);
  const code = await removeObjects(app, stack, objects, removedServices);
  if (code !== exitCodes.done) return code;
  const removalRecord = (
    await fetchStackHistory(createClusterContext(app), stack, { withServices: false })
  ).revisions.at(-1)?.removal;
  if (removalRecord)
    app.io.err(
      `Volumes and stored variables stay. To undo this within ${formatCount(removalRecord.hours_left, 'hour')}: swarm stack rollback ${shellQuote(stack)}\n`,
    );
  return code;
}

/**
 * Removes the stack for good. With `volumes`, also deletes its volumes on all nodes (each node has its own "copy" of a
 * local volume). Some must be `kept`, such as those that other stacks use. Begins with a dry run, so that a refusal by
 * the managers comes before anything is removed.
 */
async function purgeStack(
  app: App,
  stack: string,
  removedServices: Service[],
  { volumes }: Options,
): Promise<ExitCode> {
  const { cluster, io } = app;
  await cluster.purgeStack({ stack, dry_run: true }, { isIdempotent: true });
  const [objects, { revisions }] = await Promise.all([
    listStackObjects(app, stack),
    fetchStackHistory(createClusterContext(app), stack),
  ]);
  const specs = [...revisions.flatMap(({ services }) => services), ...objects.services.map(({ spec }) => spec)];
  const { copies: volumeCopies = [], kept: keptVolumeNotes = [] } = volumes
    ? await findStackVolumes(app, stack, specs)
    : {};
  const volumeNames = [...new Set(volumeCopies.map(({ name }) => name))];
  io.err(joinLines(keptVolumeNotes));
  const { variables } = volumes ? await cluster.listStackVariables({ stack }) : NO_VARIABLES;
  if (specs.length + objects.resources.length + volumeNames.length + variables.length === 0)
    await reportNothingFound(app, stack);
  else if (isInteractive(app)) {
    const data = volumeNames.length > 0 ? ` and the data in ${volumeNames.join(', ')}` : '';
    if (!(await confirm(app, `Delete stack ${stack}${data}? This cannot be undone.`))) {
      io.err(`Stack ${stack} was not changed.\n`);
      return exitCodes.failed;
    }
  }
  let code = await removeObjects(app, stack, objects, removedServices);
  if (code === exitCodes.done && volumes) {
    if (!(await waitUntilTasksEnd(app, objects.services))) return exitCodes.interrupted;
    // List the volumes again, since a task may have started on another node in the meantime.
    code = await removeVolumeCopies(app, (await findStackVolumes(app, stack, specs)).copies);
  }
  // Keep the history after a failure: the next attempt needs it to find the volumes.
  if (code === exitCodes.done) await cluster.purgeStack({ stack, with_variables: volumes === true });
  else io.err(`Stack ${stack} is not purged yet.\n`);
  return code;
}

async function reportNothingFound(app: App, stack: string): Promise<ExitCode> {
  app.io.err(`Nothing found in stack: ${stack}${await suggestSimilarStack(app, stack)}\n`);
  return exitCodes.done;
}

/** Returns false if the user has interrupted the wait. */
const waitUntilTasksEnd = async (app: App, services: readonly Service[]): Promise<boolean> =>
  services.length === 0 ||
  !(await waitForTasksToStop(createClusterContext(app), { serviceIds: services.map(({ id }) => id) })).interrupted;

/** Appends each service that it removes to `removedServices`, the services that the command has removed so far. */
async function removeObjects(
  app: App,
  stack: string,
  { services, resources }: StackObjects,
  removedServices: Service[],
): Promise<ExitCode> {
  let code: ExitCode = exitCodes.done;
  for (const service of services) {
    if ((await waitForDependents(createClusterContext(app), removedServices, service)).interrupted) {
      app.io.err(`Stack ${stack} is not completely removed: run the command again.\n`);
      return exitCodes.interrupted;
    }
    const { id, spec } = service;
    if (await removeObject(app, { kind: 'service', id, name: spec.name }, 0)) removedServices.push(service);
    else code = exitCodes.failed;
  }
  if (code !== exitCodes.done) return code; // a remaining service still needs the resources
  const maxGracePeriod = getMaxStopGracePeriod(services.map(({ spec }) => spec.task_template));
  for (const resource of resources) if (!(await removeObject(app, resource, maxGracePeriod))) code = exitCodes.failed;
  return code;
}

/**
 * Returns all objects of a stack in removal order: services first, each after the services that depend on it, and then
 * the resources that services use.
 */
async function listStackObjects(app: App, stack: string): Promise<StackObjects> {
  const request = buildListRequest({}, { label: [`${STACK_LABEL}=${stack}`] });
  const [services, { secrets }, { configs }, { networks }] = await Promise.all([
    fetchStackServices(app, stack),
    app.cluster.listSecrets(request),
    app.cluster.listConfigs(request),
    app.cluster.listNetworks(request),
  ]);
  const toRemovable =
    (kind: RemovableObject['kind']) =>
    ({ id, spec: { name } }: { id: string; spec: { name: string } }): RemovableObject => ({ kind, id, name });
  return {
    services: sortDependentsFirst(services),
    resources: [
      ...secrets.map(toRemovable('secret')),
      ...configs.map(toRemovable('config')),
      ...networks.map(toRemovable('network')),
    ],
  };
}

/**
 * Removes one object. If that fails, for example because another stack uses it, reports the error and returns false.
 */
async function removeObject(
  { cluster, io }: App,
  { kind, id, name }: RemovableObject,
  graceMs: Millis,
): Promise<boolean> {
  io.out(`Removing ${kind} ${name}\n`);
  let attemptsLeft = kind === 'network' ? Math.ceil((limits.stop_wait_ms + graceMs) / RETRY_DELAY_MS) : 1;
  for (;;) {
    try {
      await cluster[REMOVE_METHODS[kind]]({ ref: id });
      return true;
    } catch (error) {
      if (hasCode(error, 'NOT_FOUND')) return true; // somebody else has already removed it
      if (--attemptsLeft > 0 && hasCode(error, 'IN_USE')) await sleep(io.clock, RETRY_DELAY_MS);
      else {
        io.err(`Failed to remove ${kind} ${name}: ${getErrorMessage(error)}\n`);
        return false;
      }
    }
  }
}
