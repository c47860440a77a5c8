/**
 * Plans the changes of a stack's services: compares the services in the stack files with those in the cluster. A
 * migration is a service that runs once, and must succeed before its dependents are updated. A pre-deploy job is a
 * migration that the key `x-pre-deploy` adds for a service, which is called its owner.
 */
import { swarmError } from '../../lib/errors.js';
import { isSameTaskTemplate } from '../../model/revision/version.js';
import { parseVariableSecretName } from '../../model/variables/names.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { matchesImageReference } from '../../model/image/reference.js';
import { DERIVED_LABELS_LABEL, RETIRED_ROLLBACK_LABEL } from '../../model/labels.js';
import { makeServiceSpec, isSameMessage } from '../../proto/objects.js';
import { mapSecrets } from '../../model/route/secrets.js';
import { isNewRun, getServiceMode } from '../../model/service/mode.js';
import { normalizeTaskSpec } from '../../model/task/normalize-spec.js';
import { differsOnlyInPolicies } from '../../model/volume/policy.js';
import type { Network, Platform, Service, ServiceSpec } from '../../proto/types.js';
import { STACK_IMAGE_LABEL, STACK_LABEL } from '../convert/convert.js';
import { sortDependentsFirst } from '../../model/stack/dependency-order.js';
import { diffFields, type FieldChange } from '../../model/words/field-changes.js';
import type { StackSpecs } from '../stack-specs.js';
import { createEmptyChanges, type ServiceOperation } from './operations.js';
import { diffServiceSpecs } from '../../model/words/differences.js';
import { FORCED_RESTARTS_KEY } from '../../model/words/service.js';
import { withNetworkNames } from '../../model/network/targets.js';
import { type NetworkPlanner } from './networks.js';
import { withServiceImage, getPreDeployTarget } from './pre-deploy.js';
import type { ObjectPlanner } from './objects.js';
import { sortForDeploy } from '../../model/stack/deploy-order.js';

/**
 * The digest and platforms of each image that was looked up, by its name in the specifications. A value is undefined if
 * the registry was asked but did not answer.
 */
export type ResolvedImages = ReadonlyMap<string, { image: string; platforms: Platform[] } | undefined>;

interface ServicePlanInput {
  stack: string;
  wanted: Pick<StackSpecs, 'services' | 'defaultRestartJobs' | 'linkedDependencies'>;
  services: readonly Service[];
  networks: NetworkPlanner;
  secrets: ObjectPlanner<'secret'>;
  configs: ObjectPlanner<'config'>;
  images: ResolvedImages;
  /** The names of the migrations whose last run has failed. */
  failedJobs?: ReadonlySet<string>;
  prune: boolean;
  unpruned?: readonly string[];
}

/**
 * Returns the removals first, with dependents before their dependencies. The other services follow, each after its
 * dependencies. Throws for any problem, before anything is changed.
 */
export function planServices(input: ServicePlanInput): ServiceOperation[] {
  const { stack, wanted, services, networks, secrets, configs, images, failedJobs = new Set(), prune } = input;
  const stackServices = services.filter(({ spec }) => spec.labels[STACK_LABEL] === stack);
  const byName = new Map(stackServices.map((service) => [service.spec.name, service]));
  const specs = wanted.services.map((service) => {
    const current = byName.get(service.name ?? '') ?? null;
    const spec = keepLiveSettings(makeServiceSpec(keepScale(service, current)), current, images);
    return { current, spec: networks.withReferences(resolveSecretAndConfigReferences(spec, secrets, configs)) };
  });
  const planned = new Map(specs.map(({ spec }) => [spec.name, spec]));
  const findOwner = (job: ServiceSpec): ServiceSpec | undefined => planned.get(getPreDeployTarget(job) ?? '');
  const pairs = specs.map(({ current, spec }) => {
    const owner = findOwner(spec);
    const finalSpec = owner ? withServiceImage(owner, spec) : spec;
    if (failedJobs.has(spec.name)) return { current, spec: withForcedRun(finalSpec) };
    if (!current) return { current, spec: finalSpec };
    const kept = wanted.defaultRestartJobs?.includes(spec.name) ? keepRestartPolicy(finalSpec, current) : finalSpec;
    const linked = keepDependencies(kept, current, wanted.linkedDependencies?.[spec.name] ?? []);
    return { current, spec: postponeLabelRecord(linked, current) };
  });
  const isPruned = (spec: ServiceSpec): boolean =>
    prune && !input.unpruned?.includes(getPreDeployTarget(spec) ?? spec.name);
  // A pre-deploy job is removed when its owner no longer has the `x-pre-deploy` key, even without `prune`, since the
  // key is just a setting of the owner.
  const servicesToRemove = stackServices.filter(
    ({ spec }) => !planned.has(spec.name) && (isPruned(spec) || findOwner(spec)),
  );
  const changes = sortForDeploy(pairs).map(({ current, spec }) => {
    const change = { why: explainJobChange(spec, failedJobs), ...planServiceChange(current, spec, networks.stored) };
    return failedJobs.has(spec.name) ? describeAsRetry(change) : change;
  });
  return [...planServiceRemovals(servicesToRemove), ...changes.map(resumeStoppedUpdate)];
}

/**
 * Keeps a service's current restart policy in place of the default. A service that restarts after exit code 0 may rely
 * on that, unless it becomes a migration. And a changed default alone must not run a finished service again.
 */
function keepRestartPolicy(wanted: ServiceSpec, { spec: { task_template: live } }: Service): ServiceSpec {
  const task_template = { ...wanted.task_template, restart_policy: live.restart_policy };
  const staysRestarting = live.restart_policy === null && wanted.task_template.restart_policy?.condition !== 'none';
  const runsOnce = (live.restart_policy?.condition ?? 'any') !== 'any';
  return staysRestarting || (runsOnce && isSameTaskTemplate(task_template, live))
    ? { ...wanted, task_template }
    : wanted;
}

/** Any change runs a job again. So the dependencies that only its `links` imply wait for its next real change. */
function keepDependencies(wanted: ServiceSpec, { spec: live }: Service, linked: readonly string[]): ServiceSpec {
  if (linked.length === 0 || !isNewRun(wanted, live)) return wanted;
  const unlinked = { ...wanted, depends_on: wanted.depends_on.filter(({ service }) => !linked.includes(service)) };
  return isSameMessage(normalizeSpec(unlinked), normalizeSpec(live)) ? unlinked : wanted;
}

/** A service that lacks the record of its derived labels gets it with its next version, since it would run a job again. */
function postponeLabelRecord(wanted: ServiceSpec, { spec: live }: Service): ServiceSpec {
  const { [DERIVED_LABELS_LABEL]: record, ...labels } = wanted.labels;
  if (record === undefined || DERIVED_LABELS_LABEL in live.labels) return wanted;
  const [before, after] = [normalizeSpec(live), normalizeSpec({ ...wanted, labels })];
  return isSameMessage(before, after) || differsOnlyInPolicies(before, after) ? { ...wanted, labels } : wanted;
}

/** Makes a failed migration run again, since its dependents would otherwise wait forever. */
const withForcedRun = ({ task_template: task, ...spec }: ServiceSpec): ServiceSpec => ({
  ...spec,
  task_template: { ...task, force_update: task.force_update + 1 },
});

/** Hides the change of `force_update`, which only triggers the retry. No user has changed it. */
function describeAsRetry(operation: ServiceOperation): ServiceOperation {
  const differences = operation.differences.filter(({ key }) => key !== FORCED_RESTARTS_KEY);
  return { ...operation, differences, ...(differences.length === 0 && { isRetry: true }) };
}

function explainJobChange(spec: ServiceSpec, failedJobs: ReadonlySet<string>): string {
  const service = getPreDeployTarget(spec);
  if (service === undefined) return failedJobs.has(spec.name) ? 'its last run has failed' : '';
  return `x-pre-deploy of ${service}${failedJobs.has(spec.name) ? ', whose last run has failed' : ''}`;
}

export const planServiceRemovals = (services: readonly Service[]): ServiceOperation[] =>
  sortDependentsFirst(services).map((current) => {
    return { kind: 'service', action: 'remove', name: current.spec.name, ...createEmptyChanges(), current, spec: null };
  });

/** Returns the operation that gives a service this specification. `networks` supply the names for its description. */
export function planServiceChange(
  current: Service | null,
  spec: ServiceSpec,
  networks: readonly Network[],
): ServiceOperation {
  const { name } = spec;
  const after = normalizeSpec(spec);
  const displayed = withNetworkNames(after, networks);
  const differences = diffServiceSpecs(current && withNetworkNames(current.spec, networks), displayed);
  if (!current)
    return {
      kind: 'service',
      action: 'create',
      name,
      changes: listInitialFields(displayed),
      differences,
      current,
      spec,
    };
  const before = normalizeSpec(current.spec);
  if (getServiceMode(before) !== getServiceMode(spec)) {
    throw swarmError('MODE_CHANGE', { name, mode: getServiceMode(before).replaceAll('_', '-') });
  }
  const changes = diffFields(withNetworkNames(before, networks), displayed).filter(isRealChange);
  const action = isSameMessage(before, after) ? 'unchanged' : 'update';
  return { kind: 'service', action, name, changes, differences, current, spec };
}

/** The id of a secret or config that is not created yet is unknown, which is not a change. */
const isRealChange = ({ field, new: value }: FieldChange): boolean =>
  value !== null || !/\.(Secret|Config)ID$/.test(field);

/**
 * Deploying a service whose update was paused or rolled back resumes the update, even with an unchanged specification.
 * `service update` does the same.
 */
export function resumeStoppedUpdate(operation: ServiceOperation): ServiceOperation {
  if (operation.action === 'create' || operation.action === 'remove') return operation;
  const state = operation.current.update_status?.state;
  if (state !== 'paused' && state !== 'rollback_paused' && state !== 'rollback_completed') return operation;
  return {
    ...operation,
    action: 'update',
    changes: [...operation.changes, { field: 'UpdateStatus.State', old: state, new: null }],
    why: `its last update ${state === 'paused' ? 'has paused' : 'was rolled back'}`,
  };
}

/** Returns the fields of a new service that have a value. */
const listInitialFields = (spec: ServiceSpec): FieldChange[] =>
  diffFields(null, { ...spec, name: '' }).filter(({ new: value }) => value !== 0 && value !== false);

/**
 * If the file has no `replicas`, a service keeps its current scale, because a user has chosen it. A job keeps it too,
 * since a change of its scale would run it again.
 */
function keepScale(wanted: ServiceSpecInput, current: Service | null): ServiceSpecInput {
  const { replicated, replicated_job: job } = wanted.mode ?? {};
  const live = current?.spec.mode;
  if (replicated && replicated.replicas === undefined) {
    return { ...wanted, mode: { replicated: { replicas: live?.replicated?.replicas ?? 1 } } };
  }
  const hasNoJobScale = job && job.total_completions === undefined;
  return hasNoJobScale && live?.replicated_job ? { ...wanted, mode: { replicated_job: live.replicated_job } } : wanted;
}

/**
 * Keeps what the file does not set, as docker/cli's deployServices does. `force_update` always stays. The pinned digest
 * of an unchanged image stays unless the registry has just returned a digest, so a registry that is temporarily down
 * causes no restarts. As in Docker, an image that a user has changed by hand stays only if no registry was asked.
 * Platforms in the file take precedence over those of the image.
 */
function keepLiveSettings(wanted: ServiceSpec, current: Service | null, images: ResolvedImages): ServiceSpec {
  const { container_spec, placement, ...task } = wanted.task_template;
  const before = current?.spec.task_template;
  const hasSameImage = current?.spec.labels[STACK_IMAGE_LABEL] === wanted.labels[STACK_IMAGE_LABEL];
  const wasLookedUp = images.has(container_spec.image);
  const pinned =
    hasSameImage && before && (!wasLookedUp || matchesImageReference(before.container_spec.image, container_spec.image))
      ? { image: before.container_spec.image, platforms: before.placement?.platforms ?? [] }
      : undefined;
  const { image, platforms } = images.get(container_spec.image) ??
    pinned ?? { image: container_spec.image, platforms: [] };
  const retired = current?.spec.labels[RETIRED_ROLLBACK_LABEL];
  const basePlacement = placement ?? { constraints: [], preferences: [], max_replicas: 0, platforms: [] };
  return {
    ...wanted,
    labels: { ...wanted.labels, ...(retired !== undefined && { [RETIRED_ROLLBACK_LABEL]: retired }) },
    task_template: {
      ...task,
      force_update: before?.force_update ?? task.force_update,
      container_spec: { ...container_spec, image },
      placement: basePlacement.platforms.length > 0 ? basePlacement : { ...basePlacement, platforms },
    },
  };
}

/**
 * Points the service to the planned versions of its secrets and configs. Secrets that hold the stack's variables are
 * resolved already.
 */
function resolveSecretAndConfigReferences(
  spec: ServiceSpec,
  secrets: ObjectPlanner<'secret'>,
  configs: ObjectPlanner<'config'>,
): ServiceSpec {
  const container = spec.task_template.container_spec;
  const container_spec = {
    ...container,
    configs: container.configs.map((ref) => {
      const { name, id } = configs.resolveName(ref.config_name);
      return { ...ref, config_name: name, config_id: id };
    }),
  };
  return mapSecrets({ ...spec, task_template: { ...spec.task_template, container_spec } }, ({ secret_name }) => {
    if (parseVariableSecretName(secret_name)) return {};
    const { name, id } = secrets.resolveName(secret_name);
    return { secret_name: name, secret_id: id };
  });
}

/**
 * Removes differences that have no effect. Managers do not return credentials and files do not contain them, so a
 * service keeps its credentials until new ones are sent. The docker command also stores empty sections.
 */
const normalizeSpec = (spec: ServiceSpec): ServiceSpec => ({
  ...spec,
  task_template: normalizeTaskSpec(spec.task_template),
});
