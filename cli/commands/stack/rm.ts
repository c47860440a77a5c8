import { Option } from 'commander';
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, messageOf } from '../../../lib/errors.js';
import { counted } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { Service } from '../../../proto/types.js';
import { waitForDependents } from '../../../stackfiles/deploy/dependents.js';
import { readHistory } from '../../../stackfiles/deploy/history.js';
import { waitForEnd } from '../../../stackfiles/deploy/wait.js';
import { dependentsFirst } from '../../../model/stack/dependency-order.js';
import { NO_VARIABLES } from '../../../stackfiles/variables/stored.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { asLines } from '../../render/visible.js';
import { confirm, forEach, listRequest, type AddCommand } from '../shared.js';
import { graceOf } from '../../../model/service/defaults.js';
import { checkStackName } from '../../../model/stack/name.js';
import { stackServices, stackSuggestion } from './load.js';
import { findStackVolumes, removeCopies } from './rm-volumes.js';

interface Removal {
  kind: 'service' | 'secret' | 'config' | 'network';
  id: string;
  name: string;
}
interface Objects {
  services: Service[];
  rest: Removal[];
}
const METHODS = {
  service: 'removeService',
  secret: 'removeSecret',
  config: 'removeConfig',
  network: 'removeNetwork',
} as const;

/** Delay between attempts to remove a network, which is in use until its tasks have stopped. */
const RETRY_MS = 500;

interface Options {
  detach?: boolean;
  purge?: boolean;
  volumes?: boolean;
  yes?: boolean;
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
    .option('-y, --yes', 'Do not ask for confirmation');
  command.action(
    app.action<Options>(async (stacks, options) => {
      stacks.forEach(checkStackName);
      const removed: Service[] = [];
      const codes: ExitCode[] = [];
      const code = await forEach(app, stacks, async (stack) => {
        if (!codes.includes(exitCodes.interrupted))
          codes.push(
            await (options.purge ? removeForGood(app, stack, removed, options) : removeStack(app, stack, removed)),
          );
      });
      if (codes.includes(exitCodes.interrupted)) return exitCodes.interrupted;
      if (options.detach === false && !(await haveEnded(app, removed))) return exitCodes.interrupted;
      return codes.includes(exitCodes.failed) ? exitCodes.failed : code;
    }),
  );
};

async function removeStack(app: App, stack: string, removed: Service[]): Promise<ExitCode> {
  const objects = await everythingOf(app, stack);
  if (objects.services.length + objects.rest.length === 0) return nothingFound(app, stack);
  const code = await removeAll(app, stack, objects, removed);
  if (code !== exitCodes.done) return code;
  const removal = (await readHistory(contextOf(app), stack, { withServices: false })).revisions.at(-1)?.removal;
  if (removal)
    app.io.err(
      `Volumes and stored variables stay. To undo this within ${counted(removal.hours_left, 'hour')}: swarm stack rollback ${shellQuote(stack)}\n`,
    );
  return code;
}

async function removeForGood(
  app: App,
  stack: string,
  removed: Service[],
  { volumes, yes }: Options,
): Promise<ExitCode> {
  const { cluster, io } = app;
  await cluster.purgeStack({ stack, dry_run: true }, { readsOnly: true });
  const [objects, { revisions }] = await Promise.all([everythingOf(app, stack), readHistory(contextOf(app), stack)]);
  const specs = [...revisions.flatMap(({ services }) => services), ...objects.services.map(({ spec }) => spec)];
  const { copies = [], kept = [] } = volumes ? await findStackVolumes(app, stack, specs) : {};
  const names = [...new Set(copies.map(({ name }) => name))];
  io.err(asLines(kept));
  const { variables } = volumes ? await cluster.listStackVariables({ stack }) : NO_VARIABLES;
  if (specs.length + objects.rest.length + names.length + variables.length === 0) await nothingFound(app, stack);
  else if (io.terminalSize && !yes) {
    const data = names.length > 0 ? ` and the data in ${names.join(', ')}` : '';
    if (!(await confirm(app, `Delete stack ${stack}${data}? This cannot be undone.`))) {
      io.err(`Stack ${stack} was not changed.\n`);
      return exitCodes.failed;
    }
  }
  let code = await removeAll(app, stack, objects, removed);
  if (code === exitCodes.done && volumes) {
    if (!(await haveEnded(app, objects.services))) return exitCodes.interrupted;
    // List the volumes again, since a task may have started on another node in the meantime.
    code = await removeCopies(app, (await findStackVolumes(app, stack, specs)).copies);
  }
  // Keep the history after a failure: the next attempt needs it to find the volumes.
  if (code === exitCodes.done) await cluster.purgeStack({ stack, with_variables: volumes === true });
  else io.err(`Stack ${stack} is not purged yet.\n`);
  return code;
}

async function nothingFound(app: App, stack: string): Promise<ExitCode> {
  app.io.err(`Nothing found in stack: ${stack}${await stackSuggestion(app, stack)}\n`);
  return exitCodes.done;
}

/** Returns false if the user has interrupted the wait. */
const haveEnded = async (app: App, services: readonly Service[]): Promise<boolean> =>
  services.length === 0 ||
  !(await waitForEnd(contextOf(app), { serviceIds: services.map(({ id }) => id) })).interrupted;

/** Appends each service that it removes to `removedServices`, the services that the command has removed so far. */
async function removeAll(app: App, stack: string, { services, rest }: Objects, removed: Service[]): Promise<ExitCode> {
  let code: ExitCode = exitCodes.done;
  for (const service of services) {
    if ((await waitForDependents(contextOf(app), removed, service)).interrupted) {
      app.io.err(`Stack ${stack} is not completely removed: run the command again.\n`);
      return exitCodes.interrupted;
    }
    const { id, spec } = service;
    if (await remove(app, { kind: 'service', id, name: spec.name }, 0)) removed.push(service);
    else code = exitCodes.failed;
  }
  if (code !== exitCodes.done) return code; // a remaining service still needs them
  const grace = graceOf(services.map(({ spec }) => spec.task_template));
  for (const removal of rest) if (!(await remove(app, removal, grace))) code = exitCodes.failed;
  return code;
}

/**
 * Returns all objects of a stack in removal order: services first, each after the services that depend on it, and then
 * the resources that services use.
 */
async function everythingOf(app: App, stack: string): Promise<Objects> {
  const request = listRequest({}, { label: [`${STACK_LABEL}=${stack}`] });
  const [services, { secrets }, { configs }, { networks }] = await Promise.all([
    stackServices(app, stack),
    app.cluster.listSecrets(request),
    app.cluster.listConfigs(request),
    app.cluster.listNetworks(request),
  ]);
  const removal =
    (kind: Removal['kind']) =>
    ({ id, spec: { name } }: { id: string; spec: { name: string } }): Removal => ({ kind, id, name });
  return {
    services: dependentsFirst(services),
    rest: [...secrets.map(removal('secret')), ...configs.map(removal('config')), ...networks.map(removal('network'))],
  };
}

/**
 * Removes one object. If that fails, for example because another stack uses it, reports the error and returns false.
 */
async function remove({ cluster, io }: App, { kind, id, name }: Removal, graceMs: Millis): Promise<boolean> {
  io.out(`Removing ${kind} ${name}\n`);
  let tries = kind === 'network' ? Math.ceil((limits.stop_wait_ms + graceMs) / RETRY_MS) : 1;
  for (;;) {
    try {
      await cluster[METHODS[kind]]({ ref: id });
      return true;
    } catch (error) {
      if (hasCode(error, 'NOT_FOUND')) return true; // somebody else has already removed it
      if (--tries > 0 && hasCode(error, 'IN_USE')) await sleep(io.clock, RETRY_MS);
      else {
        io.err(`Failed to remove ${kind} ${name}: ${messageOf(error)}\n`);
        return false;
      }
    }
  }
}
