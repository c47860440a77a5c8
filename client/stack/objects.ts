/**
 * Executes a deploy plan's operations on networks, secrets and configs. These operations do no harm if the rest of the
 * plan is never executed.
 */
import { hasCode, getErrorMessage } from '../../lib/errors.js';
import { withSuccessors } from '../../model/revision/successors.js';
import type { RecoverObjectsResponse } from '../../proto/gen/swarm/v1/RecoverObjectsResponse.js';
import type { ServiceSpec } from '../../proto/types.js';
import {
  createEmptyChanges,
  toPlanStep,
  type ObjectOperation,
  type DeployPlan,
  type ServiceOperation,
} from '../../stackfiles/plan/operations.js';
import { withIds } from '../../stackfiles/plan/plan.js';
import type { DeployContext, DeployReporter } from '../context.js';
import { retryUntilNetworkRemoved, createNetwork } from '../create-network.js';
import type { RegistryAuthLookup, PlannedDeploy } from './make-plan.js';

type SecretOrConfigOperation = ObjectOperation<'secret'> | ObjectOperation<'config'>;

/**
 * Creates and updates the objects that services need. Returns the plan's service operations, with the objects' ids and
 * the registry credentials filled in.
 */
export async function prepareObjects(
  context: DeployContext,
  { plan, credentials }: PlannedDeploy,
  report: DeployReporter,
): Promise<ServiceOperation[]> {
  const ids = new Map<string, string>();
  for (const operation of plan.operations) {
    if (operation.kind === 'service' || operation.action === 'remove') continue;
    report({ type: 'step', step: toPlanStep(operation) });
    const id =
      operation.kind === 'network'
        ? (operation.current?.id ?? (await createNetwork(context, operation.spec, report)))
        : await applySecretOrConfigOperation(context, operation, report);
    ids.set(`${operation.kind} ${operation.name}`, id);
  }
  const recreatedByOldId = await recoverRemovedObjects(context, plan, report);
  const services: ServiceOperation[] = [];
  for (const operation of plan.operations.filter((operation) => operation.kind === 'service')) {
    if (operation.action === 'remove') services.push(operation);
    else {
      const spec = withIds(await withCredentials(operation.spec, credentials), (kind, name) =>
        ids.get(`${kind} ${name}`),
      );
      services.push({ ...operation, spec: withSuccessors(spec, (id) => recreatedByOldId[id]) });
    }
  }
  return services;
}

/**
 * If the plan rolls back the removal of a stack (`recovered` is set), asks the managers to recreate the stack's
 * objects, since only they have the secrets' data. `restores` is the number of the stored deploy to return to. Returns
 * the new objects (`successors`) by their old ids.
 */
async function recoverRemovedObjects(
  context: DeployContext,
  { stack, restores: revision = 0, recovered }: DeployPlan,
  report: DeployReporter,
): Promise<RecoverObjectsResponse['successors']> {
  if (!recovered) return {};
  const { cluster, call } = context;
  const { successors } = await retryUntilNetworkRemoved(context, report, () =>
    cluster.recoverObjects({ stack, revision }, call),
  );
  for (const object of Object.values(successors))
    report({ type: 'step', step: { action: 'create', ...object, ...createEmptyChanges() } });
  return successors;
}

/**
 * Removes the secrets and configs that the plan has found unused, except those that a stored revision needs. What the
 * revisions need (`payloads`) is fetched again here, because there may be a new revision: after the plan was made, the
 * managers may have saved the stack's previous state as a revision.
 */
export async function removeUnusedSecretsAndConfigs(
  context: DeployContext,
  { operations }: DeployPlan,
  report: DeployReporter,
): Promise<void> {
  const removals = operations.filter(
    (operation): operation is SecretOrConfigOperation => operation.kind !== 'service' && operation.action === 'remove',
  );
  if (removals.length === 0) return;
  const neededIds = new Set((await context.cluster.getRevisionNeeds({}, context.call)).payloads.map(({ id }) => id));
  for (const operation of removals.filter(({ current }) => !neededIds.has(current?.id ?? ''))) {
    report({ type: 'step', step: toPlanStep(operation) });
    await applySecretOrConfigOperation(context, operation, report);
  }
}

/** Returns the id of the secret or config. */
async function applySecretOrConfigOperation(
  context: DeployContext,
  operation: SecretOrConfigOperation,
  report: DeployReporter,
): Promise<string> {
  const { cluster, call } = context;
  const { kind, name } = operation;
  switch (operation.action) {
    case 'create':
      return operation.kind === 'secret'
        ? (await cluster.createSecret({ spec: operation.spec }, call)).id
        : (await cluster.createConfig({ spec: operation.spec }, call)).id;
    case 'update': {
      const target = { ref: operation.current.id, version: operation.current.version.index };
      return operation.kind === 'secret'
        ? (await cluster.updateSecret({ ...target, spec: operation.spec }, call)).id
        : (await cluster.updateConfig({ ...target, spec: operation.spec }, call)).id;
    }
    case 'unchanged':
      return operation.current.id;
    case 'remove': {
      const request = { ref: operation.current.id, when_unused: false };
      // If a service has started to use the object meanwhile, the object stays until the next deploy.
      await cluster[kind === 'secret' ? 'removeSecret' : 'removeConfig'](request, call).catch((error: unknown) => {
        if (hasCode(error, 'NOT_FOUND')) return;
        const isUnknown = hasCode(error, 'OUTCOME_UNKNOWN');
        report({ type: 'not-removed', kind, name, why: getErrorMessage(error), isUnknown });
      });
      return request.ref;
    }
  }
}

async function withCredentials(spec: ServiceSpec, credentials: RegistryAuthLookup): Promise<ServiceSpec> {
  const container = spec.task_template.container_spec;
  const registry_auth = await credentials(container.image);
  if (registry_auth === '') return spec;
  return {
    ...spec,
    task_template: { ...spec.task_template, container_spec: { ...container, pull_options: { registry_auth } } },
  };
}
