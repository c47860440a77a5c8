/** Converts a project to specifications for the cluster, as docker/cli's cli/compose/convert does. */
import { ROLLOUTS, type RolloutField } from '../../model/disruption/default-order.js';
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
import { convertContainer } from './container.js';
import { otherNames } from './container-names.js';
import { convertAttachments, convertNetworks, meshlessNetwork, type ServiceNames } from './networks.js';
import { convertConfigs, convertSecrets } from './objects.js';
import { STACK_IMAGE_LABEL, STACK_LABEL } from '../../model/labels.js';
import type { Project } from '../project.js';
import { convertReady } from './ready.js';
import { convertRoutes } from './routes.js';
import { ownerOfJob, withPreDeploy } from './pre-deploy.js';
import { servicesThatRunOnce } from './runs-once.js';
import { convertStackBackup, inferredBackups, withStackDefaults } from './stack-backup.js';
import { withStoredVariables } from './variables.js';
import { convertVolumePolicies } from './volume-policies.js';
import { networkOwnerOf } from '../schema/networks.js';
import type { ServiceConfig } from '../schema/service.js';
import type { StackSpecs } from '../stack-specs.js';
import { parseCpus } from '../../lib/units.js';

export { STACK_IMAGE_LABEL, STACK_LABEL };

/**
 * Returns the specifications of the stack. Throws a StackFileError if the content of a secret or config cannot be read.
 */
export function convert(written: Project, stack: string): StackSpecs {
  const project = withStackDefaults(written);
  const once = servicesThatRunOnce(project);
  const names = otherNames(project);
  const orders = chosenOrders(project, stack);
  const [secrets, configs] = [convertSecrets(project, stack), convertConfigs(project, stack)];
  const { gaps } = project.source.uses;
  const plainValues = project.source.stored.listPlainValues();
  const retried = [...once].filter((key) => project.services[key]?.restart === undefined);
  return {
    ...(retried.length > 0 && { retriedMigrations: retried.map((key) => `${stack}_${key}`) }),
    services: Object.entries(project.services).flatMap(([key, service]) => {
      const spec = convertService(service, { key, otherNames: names.get(key) }, project, stack);
      const whole = once.has(key) ? runningOnce(spec, service) : spec;
      const specs = service['x-pre-deploy'] ? withPreDeploy(whole, service['x-pre-deploy']) : [whole];
      return specs.map((each) => withStoredVariables(each, key, project, [...secrets, ...configs]));
    }),
    networks: convertNetworks(project, stack),
    secrets,
    configs,
    ...(plainValues.size > 0 && { plainValues }),
    ...(gaps.length > 0 && { gaps }),
    ...(written.backup && { inferredBackups: inferredBackups(written, stack) }),
    ...(orders.length > 0 && { chosenOrders: Object.fromEntries(orders) }),
  };
}

/**
 * Lists, by service name, which of `update_config` and `rollback_config` set an `order`. Defaults must not override
 * these.
 */
function chosenOrders({ services }: Project, stack: string): [name: string, chosen: RolloutField[]][] {
  return Object.entries(services).flatMap(([key, { deploy }]) => {
    const chosen = ROLLOUTS.filter((which) => deploy?.[which]?.order !== undefined);
    return chosen.length > 0 ? [[`${stack}_${key}`, chosen]] : [];
  });
}

type Deploy = NonNullable<ServiceConfig['deploy']>;

function convertService(
  service: ServiceConfig,
  names: ServiceNames,
  project: Project,
  stack: string,
): ServiceSpecInput {
  const deploy = service.deploy ?? {};
  const owner = networkOwnerOf(service);
  const isMeshless = meshlessNetwork(service, project) !== undefined;
  const ports = service.ports?.filter(({ mode }) => !isMeshless || mode === 'host');
  return {
    name: `${stack}_${names.key}`,
    labels: { ...deploy.labels, [STACK_LABEL]: stack, [STACK_IMAGE_LABEL]: service.image ?? '' },
    task_template: {
      ...convertTask(service, deploy, project, stack),
      networks: convertAttachments(service, names, project, stack),
      ...(owner !== undefined && { network_owner: `${stack}_${owner}` }),
    },
    mode: convertMode(deploy.mode, deploy.replicas ?? service.scale),
    update_config: convertUpdate(deploy.update_config, isUnwatched(deploy)),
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
  };
}

function convertCanary(wanted: Deploy['x-canary']): CanaryInput | null {
  if (!wanted) return null;
  const { tasks = 1, traffic, promote = 'manual' } = wanted;
  return {
    tasks: tasks === 'all' ? 0 : tasks,
    ...(traffic !== undefined && { traffic }),
    promote_after: promote === 'manual' ? 0 : promote,
  };
}

function convertQuorum(wanted: Deploy['x-quorum']): QuorumInput | null {
  if (wanted === undefined) return null;
  return wanted === false ? { disabled: true } : { group: wanted };
}

function convertAutoscale(wanted: Deploy['x-autoscale']): AutoscaleInput | null {
  return wanted ? { min: wanted.min, max: wanted.max, cpu_percent: wanted.cpu } : null;
}

/**
 * For a service that runs once, such as a migration: restarts its task only if it fails. `restart: "no"` prevents even
 * that, and so do the defaults of newer clusters (deploy/defaults.ts).
 */
function runningOnce(spec: ServiceSpecInput, { restart }: ServiceConfig): ServiceSpecInput {
  const restart_policy = { condition: restart === 'no' ? 'none' : 'on_failure' } as const;
  return { ...spec, task_template: { ...spec.task_template, restart_policy } };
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

function convertTask(service: ServiceConfig, deploy: Deploy, project: Project, stack: string): TaskSpecInput {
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
function convertMode(mode: Deploy['mode'] = 'replicated', replicas: number | undefined): ServiceModeInput {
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
const isUnwatched = ({ mode, 'x-auto-update': schedule = '' }: Deploy): boolean =>
  schedule !== '' && mode !== 'replicated-job' && mode !== 'global-job';

function convertUpdate(given: Deploy['update_config'], isUnwatched = false): UpdateConfigInput | null {
  const config = given ?? (isUnwatched ? {} : undefined);
  if (!config) return null;
  return {
    parallelism: config.parallelism ?? 1,
    delay: config.delay ?? 0,
    failure_action: config.failure_action ?? (isUnwatched ? 'rollback' : 'pause'),
    monitor: config.monitor ?? 0,
    max_failure_ratio: config.max_failure_ratio ?? 0,
    order: config.order === 'start-first' ? 'start_first' : 'stop_first',
  };
}

const conditions = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
} as const;

/**
 * A dependency on the job of `x-pre-deploy` always waits for its completion, also in the short form: a migration is
 * only useful once it has succeeded.
 */
function convertDependencies(
  { depends_on = {} }: ServiceConfig,
  { services }: Project,
  stack: string,
): ServiceDependencyInput[] {
  return Object.entries(depends_on)
    .map(([key, { condition, required }]) => ({
      service: `${stack}_${key}`,
      condition: ownerOfJob(services, key) === undefined ? conditions[condition] : ('completed' as const),
      required,
    }))
    .sort((a, b) => (a.service < b.service ? -1 : 1));
}

/** The service-level keys (`cpus`, `mem_limit` …) apply where `deploy.resources` has no value. */
function convertResources(service: ServiceConfig): ResourceRequirementsInput {
  const { limits, reservations } = service.deploy?.resources ?? {};
  const { memswap_limit: memoryAndSwap, mem_swappiness } = service;
  const memory = limits?.memory ?? service.mem_limit;
  const limited = limits ?? ownKeys({ cpus: service.cpus, memory: service.mem_limit, pids: service.pids_limit });
  const reserved = reservations ?? ownKeys({ memory: service.mem_reservation });
  return {
    limits: limited
      ? {
          ...resources(limits?.cpus ?? service.cpus, memory),
          pids: limits?.pids ?? service.pids_limit ?? 0,
        }
      : null,
    reservations: reserved
      ? {
          ...resources(reservations?.cpus, reservations?.memory ?? service.mem_reservation),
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

function ownKeys(keys: Record<string, unknown>): object | undefined {
  return Object.values(keys).some((value) => value !== undefined) ? keys : undefined;
}

function resources(cpus: string | undefined, memory = 0): ResourcesInput {
  return { nano_cpus: cpus === undefined ? 0 : (parseCpus(cpus) ?? 0), memory_bytes: memory };
}

/** `restart` is the older key. It only applies without `deploy.restart_policy`. */
function convertRestart(
  restart: string | undefined,
  { restart_policy: policy, mode }: Deploy,
): RestartPolicyInput | null {
  if (policy) {
    const { condition, delay, max_attempts = 0, window } = policy;
    const rest = { max_attempts, ...(window !== undefined && { window }), ...(delay !== undefined && { delay }) };
    return { condition: condition === 'on-failure' ? 'on_failure' : (condition ?? 'any'), ...rest };
  }
  if (restart === undefined) return null;
  // With "no", a task that exits with 0 is not restarted, like that of a job. A server that crashes is restarted
  // anyway, since nobody may be there to start it.
  if (restart === 'no') return mode?.endsWith('-job') ? null : { condition: 'on_failure' };
  const [name, attempts = '0'] = restart.split(':');
  return name === 'on-failure' ? { condition: 'on_failure', max_attempts: Number(attempts) } : { condition: 'any' };
}
