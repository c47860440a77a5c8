/**
 * Converts a Compose project to specifications for the cluster, as docker/cli's cli/compose/convert does. Keys that
 * begin with `x-` are this orchestrator's extensions. For example, `x-pre-deploy` adds a job that runs before its
 * service is updated. The files may refer to "stored variables", which are values that the cluster keeps for the stack.
 * The "plain" ones among them are not secret.
 */
import { ROLLOUT_FIELDS, type RolloutField } from '../../model/disruption/default-order.js';
import { mergeDerivedLabels } from '../../model/service/derived-labels.js';
import { computeLabeledFields } from '../../model/service/field-labels.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { AutoscaleInput } from '../../proto/gen/swarm/v1/Autoscale.js';
import type { CanaryInput } from '../../proto/gen/swarm/v1/Canary.js';
import type { PortConfigInput } from '../../proto/gen/swarm/v1/PortConfig.js';
import type { ResourceRequirementsInput } from '../../proto/gen/swarm/v1/ResourceRequirements.js';
import type { ResourcesInput } from '../../proto/gen/swarm/v1/Resources.js';
import type { RestartPolicyInput } from '../../proto/gen/swarm/v1/RestartPolicy.js';
import type { ServiceDependencyInput } from '../../proto/gen/swarm/v1/ServiceDependency.js';
import type { ServiceModeInput } from '../../proto/gen/swarm/v1/ServiceMode.js';
import type { QuorumInput } from '../../proto/gen/swarm/v1/Quorum.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { TaskSpecInput } from '../../proto/gen/swarm/v1/TaskSpec.js';
import type { UpdateConfigInput } from '../../proto/gen/swarm/v1/UpdateConfig.js';
import type { ServiceSpec } from '../../proto/types.js';
import { convertContainer } from './container.js';
import { computeExtraAliases } from './container-names.js';
import { convertLabelSettings } from './label-settings.js';
import { computeLinkedDependencies, withLinkedDependencies } from './links.js';
import { convertAttachments, convertNetworks, findHostOrNoneNetwork, type ServiceNames } from './networks.js';
import { convertConfigs, convertSecrets } from './objects.js';
import { STACK_IMAGE_LABEL, STACK_LABEL } from '../../model/labels.js';
import type { Project } from '../project.js';
import { convertReady } from './ready.js';
import { convertRoutes } from './routes.js';
import { findPreDeployOwner, withPreDeploy } from './pre-deploy.js';
import { endsOnSuccessByDefault, findRunOnceServices } from './runs-once.js';
import {
  convertBackupOptOut,
  convertStackBackup,
  listInferredBackupVolumes,
  withStackDefaults,
} from './stack-backup.js';
import { withStoredVariables } from './variables.js';
import { convertVolumePolicies } from './volume-policies.js';
import { getNetworkOwnerKey } from '../schema/networks.js';
import type { ServiceConfig } from '../schema/service.js';
import type { StackSpecs } from '../stack-specs.js';
import { parseCpus } from '../../lib/units.js';

export { STACK_IMAGE_LABEL, STACK_LABEL };

/**
 * Returns the specifications of the stack. Throws a StackFileError if the content of a secret or config cannot be read.
 * The result also has hints for the planner: `defaultRestartJobs` (services that run once, and set no `restart`), `gaps`
 * (missing variables and env files), `chosenOrders` (update orders that the files set explicitly) and `inferredBackups`
 * (volumes that get a PostgreSQL backup without asking for it).
 */
export function convertProject(original: Project, stack: string): StackSpecs {
  const project = withStackDefaults(original);
  const runOnceKeys = findRunOnceServices(project);
  const extraAliases = computeExtraAliases(project);
  const explicitOrders = listExplicitOrders(project, stack);
  const chosenParallelism = Object.entries(project.services).flatMap(([key, { deploy }]) =>
    deploy?.update_config?.parallelism === undefined ? [] : `${stack}_${key}`,
  );
  const [secrets, configs] = [convertSecrets(project, stack), convertConfigs(project, stack)];
  const { gaps } = project.source.uses;
  const { ambiguousEnvFiles } = project.source;
  const plainValues = project.source.stored.listPlainValues();
  const converted = Object.entries(project.services).map(([key, service]) => {
    const written = convertService(service, { key, extraAliases: extraAliases.get(key) }, project, stack);
    const spec = { ...written, ...computeLabeledFields(makeServiceSpec(written), null) };
    const usualCondition = endsOnSuccessByDefault(service, spec, plainValues) ? 'on_failure' : undefined;
    // A migration gets one try, as in Compose: a second one could find a schema that the first has half changed.
    const condition = runOnceKeys.has(key) ? 'none' : usualCondition;
    const isDefault = condition !== undefined && service.restart === undefined;
    return { key, service, spec: condition ? withRestartCondition(spec, condition) : spec, isDefault };
  });
  const defaultRestartKeys = converted.filter(({ isDefault }) => isDefault).map(({ key }) => key);
  const inactiveKeys = project.source.inactiveServices;
  const linkedDependencies = computeLinkedDependencies(project, stack);
  const restartDependencies = listRestartDependencies(project, stack);
  return {
    ...(Object.keys(linkedDependencies).length > 0 && { linkedDependencies }),
    ...(restartDependencies.length > 0 && { restartsWith: Object.fromEntries(restartDependencies) }),
    ...(defaultRestartKeys.length > 0 && { defaultRestartJobs: defaultRestartKeys.map((key) => `${stack}_${key}`) }),
    services: converted.flatMap(({ key, service, spec }) => {
      const specs = service['x-pre-deploy'] ? withPreDeploy(spec, service['x-pre-deploy']) : [spec];
      return specs
        .map((each) => withLinkedDependencies(each, linkedDependencies[each.name ?? '']))
        .map((each) => withStoredVariables(each, key, project, [...secrets, ...configs]));
    }),
    networks: convertNetworks(project, stack),
    secrets,
    configs,
    ...(plainValues.size > 0 && { plainValues }),
    ...(gaps.length > 0 && { gaps }),
    ...(ambiguousEnvFiles.size > 0 && { ambiguousEnvFiles }),
    ...(inactiveKeys.length > 0 && { inactiveServices: inactiveKeys.map((key) => `${stack}_${key}`) }),
    ...(original.backup && { inferredBackups: listInferredBackupVolumes(original, stack) }),
    ...(explicitOrders.length > 0 && { chosenOrders: Object.fromEntries(explicitOrders) }),
    ...(chosenParallelism.length > 0 && { chosenParallelism }),
  };
}

/**
 * Lists, by service name, which of `update_config` and `rollback_config` set an `order`. Defaults must not override
 * these.
 */
function listExplicitOrders({ services }: Project, stack: string): [name: string, chosen: RolloutField[]][] {
  return Object.entries(services).flatMap(([key, { deploy }]) => {
    const explicit = ROLLOUT_FIELDS.filter((field) => deploy?.[field]?.order !== undefined);
    return explicit.length > 0 ? [[`${stack}_${key}`, explicit]] : [];
  });
}

function listRestartDependencies({ services }: Project, stack: string): [name: string, dependencies: string[]][] {
  return Object.entries(services).flatMap(([key, { depends_on = {} }]) => {
    const names = Object.entries(depends_on).flatMap(([other, { restart }]) => (restart ? `${stack}_${other}` : []));
    return names.length > 0 ? [[`${stack}_${key}`, names]] : [];
  });
}

type DeployConfig = NonNullable<ServiceConfig['deploy']>;

function convertService(
  service: ServiceConfig,
  names: ServiceNames,
  project: Project,
  stack: string,
): ServiceSpecInput {
  const deploy = service.deploy ?? {};
  /** The service whose network namespace this service joins, if any. */
  const networkOwnerKey = getNetworkOwnerKey(service);
  const bypassesMesh = findHostOrNoneNetwork(service, project) !== undefined;
  const ports = service.ports?.filter(({ mode }) => !bypassesMesh || mode === 'host');
  return {
    name: `${stack}_${names.key}`,
    labels: {
      ...mergeDerivedLabels(deploy.labels ?? {}, convertLabelSettings(deploy)),
      [STACK_LABEL]: stack,
      [STACK_IMAGE_LABEL]: service.image ?? '',
    },
    task_template: {
      ...convertTask(service, deploy, project, stack),
      networks: convertAttachments(service, names, project, stack),
      ...(networkOwnerKey !== undefined && { network_owner: `${stack}_${networkOwnerKey}` }),
    },
    mode: convertMode(deploy.mode, deploy.replicas ?? service.scale),
    update_config: convertUpdate(deploy.update_config, isAutoUpdated(deploy)),
    rollback_config: convertUpdate(deploy.rollback_config),
    endpoint_spec: { mode: deploy.endpoint_mode ?? 'vip', ports: convertPorts(ports) },
    depends_on: convertDependencies(service, project, stack),
    ...(deploy['x-rebalance'] === 'on-join' && { rebalance: 'rebalance_on_join' }),
    autoscale: convertAutoscale(deploy['x-autoscale']),
    canary: convertCanary(deploy['x-canary']),
    schedule: deploy['x-schedule'] ?? '',
    auto_update: deploy['x-auto-update'] ?? '',
    quorum: convertQuorum(deploy['x-quorum']),
    sticky: deploy['x-sticky'] ?? false,
    keep_logs_off: deploy['x-keep-logs'] === false,
    routes: convertRoutes(service, project, stack),
    volumes: convertVolumePolicies(names.key, project, stack),
    stack_backup: convertStackBackup(service, project, stack),
    backup_opt_out: convertBackupOptOut(service, project, stack),
    ...(project.source.envFileDialect === 'compose' && { env_file_dialect: convertEnvFileDialect(service) }),
  };
}

/** `compose_unused` records the stack's dialect in a service whose values do not depend on it. */
const convertEnvFileDialect = ({ env_file = [] }: ServiceConfig): ServiceSpec['env_file_dialect'] =>
  env_file.some((file) => typeof file === 'string') ? 'compose' : 'compose_unused';

/** In the result, 0 `tasks` means all tasks, and a `promote_after` of 0 means that a user promotes the canaries. */
function convertCanary(config: DeployConfig['x-canary']): CanaryInput | null {
  if (!config) return null;
  const { tasks = 1, traffic, promote = 'manual' } = config;
  return {
    tasks: tasks === 'all' ? 0 : tasks,
    ...(traffic !== undefined && { traffic }),
    promote_after: promote === 'manual' ? 0 : promote,
  };
}

/**
 * `x-quorum` names a group of members of a clustered database, which must stop one at a time. `false` turns that off.
 */
function convertQuorum(config: DeployConfig['x-quorum']): QuorumInput | null {
  if (config === undefined) return null;
  return config === false ? { disabled: true } : { group: config };
}

function convertAutoscale(config: DeployConfig['x-autoscale']): AutoscaleInput | null {
  return config ? { min: config.min, max: config.max, cpu_percent: config.cpu } : null;
}

function withRestartCondition(spec: ServiceSpecInput, condition: 'none' | 'on_failure'): ServiceSpecInput {
  return { ...spec, task_template: { ...spec.task_template, restart_policy: { condition } } };
}

function convertPorts(ports: ServiceConfig['ports'] = []): PortConfigInput[] {
  const converted = ports.map((port) => ({
    name: port.name ?? '',
    protocol: port.protocol ?? 'tcp',
    target_port: port.target ?? 0,
    published_port: port.published ?? 0,
    publish_mode: port.mode ?? 'ingress',
    host_ip: port.host_ip ?? '',
  }));
  return converted.sort((a, b) => a.published_port - b.published_port);
}

function convertTask(service: ServiceConfig, deploy: DeployConfig, project: Project, stack: string): TaskSpecInput {
  const { constraints = [], preferences = [], max_replicas_per_node = 0 } = deploy.placement ?? {};
  const [os = '', architecture = ''] = service.platform?.split('/') ?? [];
  return {
    container_spec: convertContainer(service, project, stack),
    resources: convertResources(service),
    ready: service['x-ready'] ? convertReady(service['x-ready']) : null,
    restart_policy: convertRestart(service.restart, deploy),
    placement: {
      constraints,
      preferences: preferences.map(({ spread = '' }) => ({ spread: { spread_descriptor: spread } })),
      max_replicas: max_replicas_per_node,
      platforms: service.platform === undefined ? [] : [{ os, architecture }],
    },
    log_driver: service.logging ? { name: service.logging.driver ?? '', options: service.logging.options ?? {} } : null,
  };
}

/** If the file sets no number of replicas, a service or job keeps its current scale (see `StackSpecs`). */
function convertMode(mode: DeployConfig['mode'] = 'replicated', replicas: number | undefined): ServiceModeInput {
  switch (mode) {
    case 'replicated':
      return { replicated: replicas === undefined ? {} : { replicas } };
    case 'global':
      return { global: {} };
    case 'replicated-job':
      return {
        replicated_job: replicas === undefined ? {} : { max_concurrent: replicas, total_completions: replicas },
      };
    case 'global-job':
      return { global_job: {} };
  }
}

/**
 * Whether the service updates itself automatically. Nobody watches such an update, so by default it is rolled back if
 * it fails.
 */
const isAutoUpdated = ({ mode, 'x-auto-update': schedule = '' }: DeployConfig): boolean =>
  schedule !== '' && mode !== 'replicated-job' && mode !== 'global-job';

function convertUpdate(explicit: DeployConfig['update_config'], rollsBackByDefault = false): UpdateConfigInput | null {
  const config = explicit ?? (rollsBackByDefault ? {} : undefined);
  if (!config) return null;
  return {
    parallelism: config.parallelism ?? 1,
    delay: config.delay ?? 0,
    failure_action: config.failure_action ?? (rollsBackByDefault ? 'rollback' : 'pause'),
    monitor: config.monitor ?? 0,
    max_failure_ratio: config.max_failure_ratio ?? 0,
    order: config.order === 'start-first' ? 'start_first' : 'stop_first',
  };
}

const DEPENDENCY_CONDITIONS = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
} as const;

/**
 * A dependency on the job of `x-pre-deploy` always waits for the job to complete, even if `depends_on` names no
 * condition: a migration is only useful once it has succeeded.
 */
function convertDependencies(
  { depends_on = {} }: ServiceConfig,
  { services }: Project,
  stack: string,
): ServiceDependencyInput[] {
  return Object.entries(depends_on)
    .map(([key, { condition, required }]) => ({
      service: `${stack}_${key}`,
      condition:
        findPreDeployOwner(services, key) === undefined ? DEPENDENCY_CONDITIONS[condition] : ('completed' as const),
      required,
    }))
    .sort((a, b) => (a.service < b.service ? -1 : 1));
}

/** The service-level keys (`cpus`, `mem_limit` …) apply where `deploy.resources` has no value. */
function convertResources(service: ServiceConfig): ResourceRequirementsInput {
  const { limits, reservations } = service.deploy?.resources ?? {};
  const { memswap_limit: memoryAndSwap, mem_swappiness } = service;
  const memory = limits?.memory ?? service.mem_limit;
  const hasLimits =
    limits ?? unlessAllUndefined({ cpus: service.cpus, memory: service.mem_limit, pids: service.pids_limit });
  const hasReservations = reservations ?? unlessAllUndefined({ memory: service.mem_reservation });
  return {
    limits: hasLimits
      ? {
          ...toResources(limits?.cpus ?? service.cpus, memory),
          pids: limits?.pids ?? service.pids_limit ?? 0,
        }
      : null,
    reservations: hasReservations
      ? {
          ...toResources(reservations?.cpus, reservations?.memory ?? service.mem_reservation),
          generic_resources: (reservations?.generic_resources ?? []).map(({ discrete_resource_spec }) => ({
            discrete_resource_spec: {
              kind: discrete_resource_spec?.kind ?? '',
              value: discrete_resource_spec?.value ?? 0,
            },
          })),
        }
      : null,
    ...(memoryAndSwap && memory && { swap_bytes: memoryAndSwap < 0 ? -1 : memoryAndSwap - memory }),
    ...(mem_swappiness !== undefined && { memory_swappiness: mem_swappiness }),
  };
}

function unlessAllUndefined(keys: Record<string, unknown>): object | undefined {
  return Object.values(keys).some((value) => value !== undefined) ? keys : undefined;
}

function toResources(cpus: string | undefined, memory = 0): ResourcesInput {
  return { nano_cpus: cpus === undefined ? 0 : (parseCpus(cpus) ?? 0), memory_bytes: memory };
}

/** `restart` is the older key. It only applies without `deploy.restart_policy`. */
function convertRestart(
  restart: string | undefined,
  { restart_policy: policy, mode }: DeployConfig,
): RestartPolicyInput | null {
  if (policy) {
    const { condition, delay, max_attempts = 0, window } = policy;
    const common = { max_attempts, ...(window !== undefined && { window }), ...(delay !== undefined && { delay }) };
    return { condition: condition === 'on-failure' ? 'on_failure' : (condition ?? 'any'), ...common };
  }
  if (restart === undefined) return null;
  // `restart: "no"` becomes `on_failure` for a service that is not a job. So a task that exits with 0 is not restarted,
  // but a server that crashes is, since nobody may be there to start it.
  if (restart === 'no') return mode?.endsWith('-job') ? null : { condition: 'on_failure' };
  const [name, attempts = '0'] = restart.split(':');
  return name === 'on-failure' ? { condition: 'on_failure', max_attempts: Number(attempts) } : { condition: 'any' };
}
