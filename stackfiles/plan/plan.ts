/**
 * Computes the operations that bring the cluster to the state in the stack's files. The result is data, which the
 * caller executes.
 */
import { must } from '../../lib/assert.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { Config, Network, Secret, Service, ServiceSpec, Task } from '../../proto/types.js';
import type { PlanOperation, DeployPlan, ServiceOperation } from './operations.js';
import { mapNetworkTargets } from '../../model/network/targets.js';
import { mapSecrets, listSecretRefs } from '../../model/route/secrets.js';
import { listDependentRestartWarnings } from './dependents.js';
import { NetworkPlanner } from './networks.js';
import { ObjectPlanner } from './objects.js';
import { getPreDeployTarget } from './pre-deploy.js';
import { planServices, type ResolvedImages } from './services.js';
import type { StackSpecs } from '../stack-specs.js';

export interface PlanInput {
  stack: string;
  wanted: StackSpecs;
  /** All services of the cluster, because other stacks may use secrets and configs of this one. */
  services: readonly Service[];
  networks: readonly Network[];
  secrets: readonly Secret[];
  configs: readonly Config[];
  /**
   * Ids of the cluster's secrets whose data equals that in the files. The caller finds this out, since managers never
   * return a secret's data.
   */
  sameSecrets: ReadonlySet<string>;
  /** Tasks that run or will run. The versions of secrets and configs that they use are kept. */
  tasks: readonly Task[];
  /** Ids of the secrets and configs that stored revisions refer to. */
  ofRevisions?: readonly string[];
  images: ResolvedImages;
  /** Names of the database migration jobs whose last execution has failed. */
  failedJobs?: ReadonlySet<string>;
  prune: boolean;
  /** Names of services that stay even with `prune`. */
  unpruned?: readonly string[];
}

/**
 * Order of the operations:
 * 1. Networks, secrets and configs. Services refer to them, and an error here does no harm.
 * 2. Removal of unwanted services (with `prune`), which frees what new services need.
 * 3. Services, each after those it depends on.
 * 4. Removal of unused versions of secrets and configs. A changed secret or config is stored as a new version, under a
 *    new name.
 *
 * Throws SECRET_NOT_FOUND, CONFIG_NOT_FOUND, STACK_NAME_TAKEN, MODE_CHANGE, and USAGE for an invalid network. The
 * caller must then change nothing.
 */
export function computePlan(input: PlanInput): DeployPlan {
  const { stack, wanted, prune } = input;
  const secrets = new ObjectPlanner('secret', stack, wanted.secrets, input.secrets);
  const configs = new ObjectPlanner('config', stack, wanted.configs, input.configs);
  const networks = new NetworkPlanner(stack, wanted.networks, input.networks);
  const objectOperations: PlanOperation[] = [
    ...networks.planOperations(),
    ...secrets.planOperations(({ id }) => input.sameSecrets.has(id)),
    ...configs.planOperations(({ spec }, { data }) => data.equals(spec.data)),
  ];
  const services = planServices({ ...input, networks, secrets, configs });
  throwAll([...networks.missing, ...secrets.missing, ...configs.missing]);
  const isRemoval = ({ action }: ServiceOperation): boolean => action === 'remove';
  const used = collectUsedSecretAndConfigIds(input, services);
  const operations: PlanOperation[] = [
    ...objectOperations,
    ...services.filter(isRemoval),
    ...services.filter((operation) => !isRemoval(operation)),
    ...secrets.planRemovals(used, prune),
    ...configs.planRemovals(used, prune),
  ];
  const orphans = findOrphans(input, services);
  const inactive = orphans.filter((name) => wanted.inactiveServices?.includes(name));
  const warnings = listDependentRestartWarnings(services, wanted.restartsWith);
  return {
    stack,
    operations,
    ...(orphans.length > 0 && { orphans }),
    ...(inactive.length > 0 && { inactive }),
    ...(warnings.length > 0 && { warnings }),
  };
}

/**
 * Returns the stack's running services that are not in the plan. Jobs of `x-pre-deploy` (a command that runs before a
 * service is updated) are left out, since users know them only as a key of their service.
 */
function findOrphans({ stack, services }: PlanInput, operations: readonly ServiceOperation[]): string[] {
  const planned = new Set(operations.map(({ name }) => name));
  return services
    .filter(
      ({ spec, stopped }) => spec.labels[STACK_LABEL] === stack && !stopped && getPreDeployTarget(spec) === undefined,
    )
    .map(({ spec }) => spec.name)
    .filter((name) => !planned.has(name))
    .sort();
}

/** Throws a single error unchanged. Several errors are combined into one, with a line for each. */
function throwAll(errors: readonly SwarmError[]): void {
  const [first, ...others] = errors;
  if (first && others.length === 0) throw first;
  if (first) throw swarmError('USAGE', { why: errors.map(({ message }) => message).join('\n') });
}

/**
 * Returns the ids of secrets and configs that are in use after the operations: by specifications, by the previous
 * specifications that a rollback would need, by stored revisions, or by tasks.
 */
function collectUsedSecretAndConfigIds(
  { services, tasks, ofRevisions = [] }: PlanInput,
  operations: readonly ServiceOperation[],
): ReadonlySet<string> {
  const planned = new Map(operations.map((operation) => [operation.current?.id, operation]));
  const specs = services.flatMap((service) => {
    const operation = planned.get(service.id);
    // Keep the secrets and configs of a removed service. The deploy first stores the current state as a revision
    // (unless one has it already), and a rollback to that revision needs them.
    if (operation?.action === 'remove') return [service.spec];
    // An update normally replaces `previous_spec` by the current specification. After an unfinished or failed update,
    // the managers keep the old `previous_spec` for rollbacks instead.
    const { state } = service.update_status ?? { state: 'none' };
    const isUpdateSettled = state === 'none' || state === 'completed' || state === 'rollback_completed';
    const previous = operation?.action === 'update' && isUpdateSettled ? null : service.previous_spec;
    return [operation?.spec, service.spec, previous];
  });
  specs.push(...operations.map(({ spec }) => spec));
  const consumers = [...specs.flatMap((spec) => spec ?? []), ...tasks.map(({ spec }) => ({ task_template: spec }))];
  return new Set([
    ...ofRevisions,
    ...consumers.flatMap((consumer) => [
      ...listSecretRefs(consumer).map(({ secret_id }) => secret_id),
      ...consumer.task_template.container_spec.configs.map(({ config_id }) => config_id),
    ]),
  ]);
}

/**
 * Fills in the ids of the networks, secrets and configs that were created earlier in the deploy. `findId` returns them
 * by kind and name.
 */
export function withIds(
  spec: ServiceSpec,
  findId: (kind: 'network' | 'secret' | 'config', name: string) => string | undefined,
): ServiceSpec {
  const container = spec.task_template.container_spec;
  const container_spec = {
    ...container,
    configs: container.configs.map((ref) => ({
      ...ref,
      config_id: ref.config_id || must(findId('config', ref.config_name), ref.config_name),
    })),
  };
  const withSecretIds = mapSecrets({ ...spec, task_template: { ...spec.task_template, container_spec } }, (ref) => ({
    secret_id: ref.secret_id || must(findId('secret', ref.secret_name), ref.secret_name),
  }));
  return mapNetworkTargets(withSecretIds, (target) => findId('network', target) ?? target);
}
