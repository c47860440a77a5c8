/** `swarm service scale`: sets the number of replicas of one or more services, and waits until they have converged. */
import { Option } from 'commander';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { listAskedQuestions } from '../../../model/questions/question.js';
import type { ConsentOptions } from '../../../model/questions/consent.js';
import { buildScaledSpec } from '../../../model/service/scaling.js';
import { updateServiceWithRetry } from '../../../client/change-service.js';
import { sortDependentsFirst } from '../../../model/stack/dependency-order.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { exitCodes } from '../../exit-codes.js';
import { splitPair } from '../../flags/pairs.js';
import { waitForConvergence, type WaitFlags } from '../await-services.js';
import { addConsentOptions, runWithConsentPrompts } from '../consent.js';
import { runForEach, type AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<service=replicas...>').addHelpText('after', '\nExample:\n  swarm service scale web=5 worker=2');
  command.addOption(new Option('-d, --detach', 'Exit immediately instead of waiting for the service to converge'));
  addConsentOptions(command);
  command.action(
    app.action<WaitFlags & ConsentOptions>(async (operands, options) => {
      const requests = parseScaleOperands(operands);
      const services: { id: string; name: string }[] = [];
      const scaleAndPrint = async ({ ref, replicas }: ScaleRequest): Promise<void> => {
        services.push(await scaleService(app, { ref, replicas }, options));
        app.io.out(`${ref} scaled to ${Number(replicas)}\n`);
      };
      // These errors name the service themselves.
      const getErrorPrefix = ({ ref }: ScaleRequest, error: unknown): string =>
        hasCode(error, 'NOT_FOUND') || listAskedQuestions(error).length > 0 ? '' : `${ref}: `;
      const scaleCode = await runForEach(app, await orderScaleRequests(app, requests), scaleAndPrint, getErrorPrefix);
      const hint = services.length === 1 ? `swarm service ps ${services[0]?.name ?? ''}` : 'swarm service ls';
      const waitCode = await waitForConvergence(app, { services, hint }, options);
      return scaleCode === exitCodes.done ? waitCode : scaleCode;
    }),
  );
};

interface ScaleRequest {
  ref: string;
  replicas: string;
}

/** Parses SERVICE=REPLICAS operands. Throws USAGE for an invalid operand, before anything is scaled. */
function parseScaleOperands(operands: readonly string[]): ScaleRequest[] {
  return operands.map((text) => {
    const [ref, replicas] = splitPair(text);
    if (ref !== '' && replicas !== '') return { ref, replicas };
    const why = `invalid scale specifier '${text}': use "swarm service scale ${suggestScaleOperands(operands)}"`;
    throw swarmError('USAGE', { why });
  });
}

/** Returns the operands in the correct form, for the error message: "web 3" becomes "web=3". */
function suggestScaleOperands(operands: readonly string[]): string {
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
async function orderScaleRequests(app: App, requests: readonly ScaleRequest[]): Promise<readonly ScaleRequest[]> {
  const stopping = requests.filter(({ replicas }) => Number(replicas) === 0);
  if (stopping.length < 2) return requests;
  const results = await Promise.allSettled(stopping.map(({ ref }) => app.cluster.getService({ ref })));
  const ordered = sortDependentsFirst(
    results.flatMap((result, index) => {
      const request = stopping[index];
      return result.status === 'fulfilled' && request ? [{ request, spec: result.value.spec }] : [];
    }),
  );
  const first = new Set(ordered.map(({ request }) => request));
  return [...first, ...requests.filter((request) => !first.has(request))];
}

async function scaleService(
  app: App,
  { ref, replicas }: ScaleRequest,
  options: ConsentOptions,
): Promise<{ id: string; name: string }> {
  const count = Number(replicas);
  if (!/^\d+$/.test(replicas) || !Number.isSafeInteger(count)) {
    throw swarmError('USAGE', { why: `invalid replicas value ${replicas}: a whole number, zero or more` });
  }
  const service = await app.cluster.getService({ ref });
  const spec = buildScaledSpec(service.spec, count);
  await runWithConsentPrompts(app, options, (consent) =>
    updateServiceWithRetry(createClusterContext(app), service, spec, consent),
  );
  return { id: service.id, name: service.spec.name };
}
