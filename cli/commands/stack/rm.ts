import { Option } from 'commander';
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Service } from '../../../proto/types.js';
import { waitForDependents } from '../../../stackfiles/deploy/dependents.js';
import { waitForEnd } from '../../../stackfiles/deploy/wait.js';
import { dependentsFirst } from '../../../model/stack/dependency-order.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { forEach, listRequest, type AddCommand } from '../shared.js';
import { graceOf } from '../../../model/service/defaults.js';
import { checkStackName } from '../../../model/stack/name.js';
import { stackServices, stackSuggestion } from './load.js';

interface Removal {
  kind: 'service' | 'secret' | 'config' | 'network';
  id: string;
  name: string;
}
const METHODS = {
  service: 'removeService',
  secret: 'removeSecret',
  config: 'removeConfig',
  network: 'removeNetwork',
} as const;

/** How often to retry the removal of a network. Tasks are in it until they have stopped. */
const RETRY_MS = 500;

export const addCommand: AddCommand = (command, app) => {
  command.argument('<stack...>').addHelpText(
    'after',
    `
Removes a stack's services, secrets, configs and networks. Volumes stay. Each service stops before the services that it depends on.

Example: remove a stack and wait until its containers have stopped:
  swarm stack rm --detach=false shop`,
  );
  command.addOption(new Option('-d, --detach', 'Do not wait for stack removal (default true)'));
  command.action(
    app.action<{ detach?: boolean }>(async (stacks, { detach }) => {
      stacks.forEach(checkStackName);
      const removed: Service[] = [];
      let failed = false;
      let interrupted = false;
      const code = await forEach(app, stacks, async (stack) => {
        if (interrupted) return;
        const { services, rest } = await everythingOf(app, stack);
        if (services.length + rest.length === 0)
          app.io.err(`Nothing found in stack: ${stack}${await stackSuggestion(app, stack)}\n`);
        let isLeft = false;
        for (const service of services) {
          ({ interrupted } = await waitForDependents(contextOf(app), removed, service));
          if (interrupted) return app.io.err(`Stack ${stack} is not completely removed: run the command again.\n`);
          const { id, spec } = service;
          if (await remove(app, { kind: 'service', id, name: spec.name }, 0)) removed.push(service);
          else isLeft = failed = true;
        }
        if (isLeft) return; // a service that stays needs the rest
        const grace = graceOf(services.map(({ spec }) => spec.task_template));
        for (const removal of rest) if (!(await remove(app, removal, grace))) failed = true;
      });
      if (interrupted) return exitCodes.interrupted;
      const result: ExitCode = failed ? exitCodes.failed : code;
      if (detach !== false || removed.length === 0) return result;
      const serviceIds = removed.map(({ id }) => id);
      return (await waitForEnd(contextOf(app), { serviceIds })).interrupted ? exitCodes.interrupted : result;
    }),
  );
};

/**
 * Returns all objects of a stack. Services come first, because they use the rest. Each comes after those that depend on
 * it.
 */
async function everythingOf(app: App, stack: string): Promise<{ services: Service[]; rest: Removal[] }> {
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
      if (hasCode(error, 'NOT_FOUND')) return true; // another user was faster
      if (--tries > 0 && hasCode(error, 'IN_USE')) await sleep(io.clock, RETRY_MS);
      else {
        io.err(`Failed to remove ${kind} ${name}: ${messageOf(error)}\n`);
        return false;
      }
    }
  }
}
