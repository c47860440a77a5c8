/**
 * Applies the service changes of a stack's deploy plan one after the other, with the client making each call. This is
 * the fallback for a deploy that cannot be stored as a revision in the stack's history. Normally the leader does the
 * same work (manager/services/deploys/steps.ts).
 */
import { ignoreCodes } from '../../lib/errors.js';
import { isJob } from '../../model/service/mode.js';
import { computePortWaits } from '../../model/stack/port-order.js';
import type { Service } from '../../proto/types.js';
import { toPlanStep, type ServiceOperation } from '../../stackfiles/plan/operations.js';
import { updateServiceWithRetry } from '../change-service.js';
import { encodeConsent, type ConsentOptions } from '../../model/questions/consent.js';
import type { DeployContext, DeployReporter } from '../context.js';
import { waitForDependents } from '../dependents.js';
import type { SkipBackupOption } from '../skip-backup.js';
import { waitForServices } from '../wait.js';

/**
 * Returns the services that the stack has afterwards, or undefined if a wait was interrupted. Throws the first
 * error of the managers. Earlier changes stay in effect, and another deploy applies the rest.
 */
export async function applyStepByStep(
  context: DeployContext,
  operations: readonly ServiceOperation[],
  report: DeployReporter,
  consent: ConsentOptions & SkipBackupOption = {},
): Promise<{ id: string; name: string }[] | undefined> {
  /** By service name: the services that must release a port before this service can take it. */
  const portHolders = computePortWaits(operations.filter((operation) => operation.action !== 'remove'));
  const services: { id: string; name: string }[] = [];
  const removed: Service[] = [];
  for (const operation of operations) {
    const awaited = services.filter(({ name }) => portHolders.get(operation.name)?.includes(name));
    const { interrupted } =
      operation.action === 'remove'
        ? await waitForDependents(context, removed, operation.current)
        : await waitForPorts(context, awaited, report);
    if (interrupted) return undefined;
    report({ type: 'step', step: toPlanStep(operation) });
    const id = await applyServiceOperation(context, operation, consent);
    if (operation.action === 'remove') removed.push(operation.current);
    else services.push({ id, name: operation.name });
  }
  return services;
}

/** Waits for the updates of the services that release a port which the next service needs. */
async function waitForPorts(
  context: DeployContext,
  portHolders: readonly { id: string; name: string }[],
  report: DeployReporter,
): Promise<{ interrupted: boolean }> {
  if (portHolders.length === 0) return { interrupted: false };
  report({ type: 'waiting-for-port', services: portHolders.map(({ name }) => name) });
  return waitForServices(context, { serviceIds: portHolders.map(({ id }) => id) });
}

/** Returns the id of the service. */
async function applyServiceOperation(
  context: DeployContext,
  operation: ServiceOperation,
  consent: ConsentOptions & SkipBackupOption,
): Promise<string> {
  const { cluster, call } = context;
  if (operation.action === 'create')
    return (await cluster.createService({ spec: operation.spec, ...encodeConsent(consent) }, call)).id;
  const { id } = operation.current;
  if (operation.action === 'remove') {
    await cluster.removeService({ ref: id }, call).catch(ignoreNotFound);
    return id;
  }
  const { spec } = operation;
  // Whether the spec has registry credentials that must be sent even if the service is otherwise unchanged. The
  // managers never return stored credentials, so only they can tell whether these differ. New credentials restart no
  // task. Jobs are left out, because an update would make a job run again.
  const hasCredentials = spec.task_template.container_spec.pull_options !== null && !isJob(spec);
  if (operation.action === 'update' || hasCredentials)
    await updateServiceWithRetry(context, operation.current, spec, consent);
  return id;
}

/** Ignores the error if another user has already removed the object. */
const ignoreNotFound = ignoreCodes('NOT_FOUND');
