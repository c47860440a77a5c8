/** Carries out a plan, one operation after the other. */
import { hasCode, messageOf } from '../../lib/errors.js';
import { isJob } from '../../model/service/mode.js';
import type { Service, ServiceSpec } from '../../proto/types.js';
import { dependsOn } from '../../model/stack/dependency-order.js';
import { stepOf, type ObjectOperation, type Operation, type ServiceOperation } from '../plan/operations.js';
import { withIds } from '../plan/plan.js';
import { takesPortOf } from '../../model/stack/port-order.js';
import { changeService } from './change-service.js';
import type { Context, Report } from './context.js';
import { createNetwork } from './create-network.js';
import { waitForDependents } from './dependents.js';
import type { Credentials, Planned } from './make-plan.js';
import { waitForServices } from './wait.js';

export interface Applied {
  /** The services that the stack has afterwards. */
  services: { id: string; name: string }[];
  /** A wait was interrupted, so the rest of the plan is not done. */
  interrupted: boolean;
}

type Update = Extract<ServiceOperation, { spec: ServiceSpec }>;
type PayloadOperation = ObjectOperation<'secret'> | ObjectOperation<'config'>;

/** Throws the first error of the managers. What was done before it stays, and another deploy does the rest. */
export async function apply(context: Context, { plan, credentials }: Planned, report: Report): Promise<Applied> {
  const { operations } = plan;
  const ids = new Map<string, string>();
  const complete = async (spec: ServiceSpec): Promise<ServiceSpec> =>
    withIds(await withCredentials(spec, credentials), (kind, name) => ids.get(`${kind} ${name}`));
  const perform = async (operation: Operation): Promise<string> => {
    if (operation.kind === 'service') return performOnService(context, operation, complete);
    if (operation.kind !== 'network') return performOnPayload(context, operation, report);
    return operation.action === 'create' ? createNetwork(context, operation.spec, report) : operation.current.id;
  };
  const services: Applied['services'] = [];
  const removed: Service[] = [];
  const updated: Update[] = [];
  const specs = new Map(
    operations.flatMap((one) => (one.kind === 'service' && one.spec ? [[one.name, one.spec]] : [])),
  );
  for (const operation of operations) {
    if (operation.kind === 'service') {
      const { interrupted } =
        operation.action === 'remove'
          ? await waitForDependents(context, removed, operation.current)
          : await waitForPorts(context, portGivers(updated, operation, specs), report);
      if (interrupted) return { services, interrupted };
      if (operation.action === 'remove') removed.push(operation.current);
      if (operation.action === 'update') updated.push(operation);
    }
    report({ type: 'step', step: stepOf(operation) });
    const id = await perform(operation);
    ids.set(`${operation.kind} ${operation.name}`, id);
    if (operation.kind === 'service' && operation.action !== 'remove') services.push({ id, name: operation.name });
  }
  return { services, interrupted: false };
}

/**
 * While an update may roll back, its service keeps the ports that it gives up. So a service that takes one over waits
 * until the update has ended, unless the update itself waits for this service. Returns the updates that `next` waits
 * for. `specs`: those of all services of the stack, by name.
 */
function portGivers(updated: readonly Update[], next: Update, specs: ReadonlyMap<string, ServiceSpec>): Update[] {
  return updated.filter((one) => {
    const mayComeBack = one.spec.update_config?.failure_action === 'rollback';
    return mayComeBack && takesPortOf(next, one) && !dependsOn(one.spec, next.name, specs);
  });
}

async function waitForPorts(context: Context, givers: Update[], report: Report): Promise<{ interrupted: boolean }> {
  if (givers.length === 0) return { interrupted: false };
  report({ type: 'waiting-for-port', services: givers.map(({ name }) => name) });
  return waitForServices(context, { serviceIds: givers.flatMap(({ current }) => (current ? [current.id] : [])) });
}

/** Returns the id of the service. */
async function performOnService(
  context: Context,
  operation: ServiceOperation,
  complete: (spec: ServiceSpec) => Promise<ServiceSpec>,
): Promise<string> {
  const { cluster, call } = context;
  if (operation.action === 'create') {
    return (await cluster.createService({ spec: await complete(operation.spec) }, call)).id;
  }
  const { id } = operation.current;
  if (operation.action === 'remove') {
    await cluster.removeService({ ref: id }, call).catch(unlessGone);
    return id;
  }
  const spec = await complete(operation.spec);
  // Credentials are never shown, so only the managers can tell whether they are new. No task restarts for them, but a
  // job would run again.
  const hasCredentials = spec.task_template.container_spec.pull_options !== null && !isJob(spec);
  if (operation.action === 'update' || hasCredentials) await changeService(context, operation.current, spec);
  return id;
}

/** Ignores that another user has already removed the object. */
function unlessGone(error: unknown): void {
  if (!hasCode(error, 'NOT_FOUND')) throw error;
}

/** Returns the id of the secret or config. */
async function performOnPayload(context: Context, operation: PayloadOperation, report: Report): Promise<string> {
  const { cluster, call } = context;
  const { kind, name } = operation;
  switch (operation.action) {
    case 'create':
      return operation.kind === 'secret'
        ? (await cluster.createSecret({ spec: operation.spec }, call)).id
        : (await cluster.createConfig({ spec: operation.spec }, call)).id;
    case 'update': {
      const read = { ref: operation.current.id, version: operation.current.version.index };
      return operation.kind === 'secret'
        ? (await cluster.updateSecret({ ...read, spec: operation.spec }, call)).id
        : (await cluster.updateConfig({ ...read, spec: operation.spec }, call)).id;
    }
    case 'unchanged':
      return operation.current.id;
    case 'remove': {
      const request = { ref: operation.current.id, when_unused: false };
      // If a service has started to use it meanwhile, it stays until the next deploy.
      await cluster[kind === 'secret' ? 'removeSecret' : 'removeConfig'](request, call).catch((error: unknown) => {
        if (hasCode(error, 'NOT_FOUND')) return;
        const isUnknown = hasCode(error, 'OUTCOME_UNKNOWN');
        report({ type: 'not-removed', kind, name, why: messageOf(error), isUnknown });
      });
      return request.ref;
    }
  }
}

async function withCredentials(spec: ServiceSpec, credentials: Credentials): Promise<ServiceSpec> {
  const container = spec.task_template.container_spec;
  const registry_auth = await credentials(container.image);
  if (registry_auth === '') return spec;
  return {
    ...spec,
    task_template: { ...spec.task_template, container_spec: { ...container, pull_options: { registry_auth } } },
  };
}
