/**
 * Applies the service changes of a plan from the client, one after the other. This is the fallback for a deploy that
 * cannot be stored as a revision. Normally the leader does the same work (manager/services/deploys/steps.ts).
 */
import { hasCode } from '../../lib/errors.js';
import { isJob } from '../../model/service/mode.js';
import { portGivers } from '../../model/stack/port-order.js';
import type { Service } from '../../proto/types.js';
import { stepOf, type ServiceOperation } from '../plan/operations.js';
import { changeService } from './change-service.js';
import { encodeConsent, type DataConsent } from './consent.js';
import type { Context, Report } from './context.js';
import { waitForDependents } from './dependents.js';
import { waitForServices } from './wait.js';

/**
 * Returns the services that the stack has afterwards, or undefined if a wait was interrupted. Throws the first error of
 * the managers. Earlier changes stay in effect, and another deploy applies the rest.
 */
export async function changeStepByStep(
  context: Context,
  operations: readonly ServiceOperation[],
  report: Report,
  consent: DataConsent = {},
): Promise<{ id: string; name: string }[] | undefined> {
  const givers = portGivers(operations.filter((one) => one.action !== 'remove'));
  const services: { id: string; name: string }[] = [];
  const removed: Service[] = [];
  for (const operation of operations) {
    const awaited = services.filter(({ name }) => givers.get(operation.name)?.includes(name));
    const { interrupted } =
      operation.action === 'remove'
        ? await waitForDependents(context, removed, operation.current)
        : await waitForPorts(context, awaited, report);
    if (interrupted) return undefined;
    report({ type: 'step', step: stepOf(operation) });
    const id = await perform(context, operation, consent);
    if (operation.action === 'remove') removed.push(operation.current);
    else services.push({ id, name: operation.name });
  }
  return services;
}

/** Waits for the updates of the services that release a port which the next service needs. */
async function waitForPorts(
  context: Context,
  givers: readonly { id: string; name: string }[],
  report: Report,
): Promise<{ interrupted: boolean }> {
  if (givers.length === 0) return { interrupted: false };
  report({ type: 'waiting-for-port', services: givers.map(({ name }) => name) });
  return waitForServices(context, { serviceIds: givers.map(({ id }) => id) });
}

/** Returns the id of the service. */
async function perform(context: Context, operation: ServiceOperation, consent: DataConsent): Promise<string> {
  const { cluster, call } = context;
  if (operation.action === 'create')
    return (await cluster.createService({ spec: operation.spec, ...encodeConsent(consent) }, call)).id;
  const { id } = operation.current;
  if (operation.action === 'remove') {
    await cluster.removeService({ ref: id }, call).catch(unlessGone);
    return id;
  }
  const { spec } = operation;
  // Stored credentials are never returned, so only the managers can tell whether these differ. New credentials restart
  // no task, but would make a job run again.
  const hasCredentials = spec.task_template.container_spec.pull_options !== null && !isJob(spec);
  if (operation.action === 'update' || hasCredentials) await changeService(context, operation.current, spec, consent);
  return id;
}

/** Ignores the error if another user has already removed the object. */
function unlessGone(error: unknown): void {
  if (!hasCode(error, 'NOT_FOUND')) throw error;
}
