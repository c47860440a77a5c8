import { Option } from 'commander';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { scaled } from '../../../model/service/scaling.js';
import { scaledVolumeWarnings } from '../../../model/warnings/unshared-volumes.js';
import { changeService } from '../../../stackfiles/deploy/change-service.js';
import { dependentsFirst } from '../../../model/stack/dependency-order.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { exitCodes } from '../../exit-codes.js';
import { splitPair } from '../../flags/pairs.js';
import { converge, type WaitFlags } from '../await-services.js';
import { forEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<service=replicas...>').addHelpText('after', '\nExample:\n  swarm service scale web=5 worker=2');
  command.addOption(new Option('-d, --detach', 'Exit immediately instead of waiting for the service to converge'));
  command.action(
    app.action<WaitFlags>(async (operands, options) => {
      const wanted = parseSpecifiers(operands);
      const services: { id: string; name: string }[] = [];
      const act = async ({ ref, replicas }: ScaleRequest): Promise<void> => {
        services.push(await scale(app, ref, replicas));
        app.io.out(`${ref} scaled to ${Number(replicas)}\n`);
      };
      const prefix = ({ ref }: ScaleRequest, error: unknown): string => (hasCode(error, 'NOT_FOUND') ? '' : `${ref}: `);
      const failed = await forEach(app, await inOrder(app, wanted), act, prefix);
      const hint = services.length === 1 ? `swarm service ps ${services[0]?.name ?? ''}` : 'swarm service ls';
      const converged = await converge(app, { services, hint }, options);
      return failed === exitCodes.done ? converged : failed;
    }),
  );
};

interface ScaleRequest {
  ref: string;
  replicas: string;
}

/** Parses SERVICE=REPLICAS operands. Throws USAGE for an invalid operand, before anything is scaled. */
function parseSpecifiers(operands: readonly string[]): ScaleRequest[] {
  return operands.map((text) => {
    const [ref, replicas] = splitPair(text);
    if (ref !== '' && replicas !== '') return { ref, replicas };
    const why = `invalid scale specifier '${text}': use "swarm service scale ${rightForm(operands)}"`;
    throw swarmError('USAGE', { why });
  });
}

/** Returns the operands in the correct form, for the error message: "web 3" becomes "web=3". */
function rightForm(operands: readonly string[]): string {
  const joined = operands.join(' ').replace(/(^| )([^ =]+)(?: ?= ?| )(\d+)(?= |$)/g, '$1$2=$3');
  return joined
    .split(' ')
    .map(splitPair)
    .map(([ref, replicas]) => `${ref || 'SERVICE'}=${replicas || 'REPLICAS'}`)
    .join(' ');
}

/**
 * Moves the services that are scaled to 0 to the front, each before the services that it depends on, because the
 * managers stop them in this order. A service that does not exist is reported later, when it is scaled.
 */
async function inOrder(app: App, wanted: readonly ScaleRequest[]): Promise<readonly ScaleRequest[]> {
  const stopping = wanted.filter(({ replicas }) => Number(replicas) === 0);
  if (stopping.length < 2) return wanted;
  const found = await Promise.allSettled(stopping.map(({ ref }) => app.cluster.getService({ ref })));
  const ordered = dependentsFirst(
    found.flatMap((each, at) => {
      const request = stopping[at];
      return each.status === 'fulfilled' && request ? [{ request, spec: each.value.spec }] : [];
    }),
  );
  const first = new Set(ordered.map(({ request }) => request));
  return [...first, ...wanted.filter((request) => !first.has(request))];
}

async function scale(app: App, ref: string, replicas: string): Promise<{ id: string; name: string }> {
  const count = Number(replicas);
  if (!/^\d+$/.test(replicas) || !Number.isSafeInteger(count)) {
    throw swarmError('USAGE', { why: `invalid replicas value ${replicas}: a whole number, zero or more` });
  }
  const service = await app.cluster.getService({ ref });
  const spec = scaled(service.spec, count);
  await changeService(contextOf(app), service, spec);
  for (const text of scaledVolumeWarnings(spec, service.spec)) app.io.err(`Warning: ${text}\n`);
  return { id: service.id, name: service.spec.name };
}
