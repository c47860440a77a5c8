/** Parses service specifications from clients of the Docker API. */
import { fromApiJson, createInvalidValueError } from '../../proto/api-json-read.js';
import { makeDnsConfig, makeUpdateConfig } from '../../proto/blank.js';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { PortConfigInput } from '../../proto/gen/swarm/v1/PortConfig.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { TaskSpecInput } from '../../proto/gen/swarm/v1/TaskSpec.js';
import { swarmError } from '../../lib/errors.js';
import { makeServiceSpec, isSameMessage } from '../../proto/objects.js';
import type { PortConfig, ServiceSpec } from '../../proto/types.js';
import { keepDerivedLabels } from '../service/derived-labels.js';
import { filterMountedPolicies } from '../volume/policy.js';

interface DockerSpec {
  Networks?: unknown[] | null;
  TaskTemplate?: { Networks?: unknown[] | null; Runtime?: string } | null;
  Mode?: { Replicated?: { Replicas?: number | null } | null } | null;
}

/**
 * From this minor API version on (1.44), some clients look for a service's networks only in `TaskTemplate`. Their
 * updates would drop networks that are listed only at the top level.
 */
export const NETWORKS_IN_TEMPLATE_SINCE = 44;

/** Converts Docker's JSON to a service specification. Throws REQUEST_UNFIT if it is invalid. */
export function parseServiceSpec(json: unknown): ServiceSpecInput {
  const spec = fromApiJson<ServiceSpecInput>('ServiceSpec', json);
  const { Networks: topLevelNetworks, TaskTemplate: template, Mode: mode } = (json ?? {}) as DockerSpec;
  if (template?.Runtime && template.Runtime !== 'container')
    throw createInvalidValueError('TaskTemplate.Runtime', template.Runtime, 'container');
  const modes = Object.entries(mode ?? {}).flatMap(([name, value]) => (value ? [name] : []));
  if (modes.length > 1)
    throw swarmError('REQUEST_UNFIT', {
      field: 'Mode',
      value: modes.join(', '),
      expected: 'must specify only one service mode',
    });
  // The docker command requests one replica with `{"Replicated":{}}`.
  if (mode?.Replicated && typeof mode.Replicated.Replicas !== 'number') spec.mode = { replicated: { replicas: 1 } };
  // Treat empty DNS settings as none. The API shows empty settings for a service without any, and clients send back
  // what they have read.
  const container = spec.task_template?.container_spec;
  if (container?.dns_config && isSameMessage(makeDnsConfig(container.dns_config), makeDnsConfig()))
    container.dns_config = null;
  // Clients older than API 1.25 put the networks at the top level, and so do some newer clients. `networks_beside`
  // remembers that, so that such a client finds them there again.
  if (topLevelNetworks?.length && !template?.Networks?.length) {
    spec.task_template = withNetworks(spec, topLevelNetworks);
    spec.networks_beside = true;
  }
  return spec;
}

/**
 * Parses the specification of an update. `api` is the client's minor API version. Newer clients may have read the
 * networks in both places, so they can send either list back without changing the service. If they send both, the list
 * that they have edited counts.
 */
export function parseServiceUpdate(json: unknown, stored: ServiceSpec, api: number): ServiceSpecInput {
  const spec = parseServiceSpec(json);
  if (api < NETWORKS_IN_TEMPLATE_SINCE) return spec;
  const { Networks: topLevelNetworks } = (json ?? {}) as DockerSpec;
  const { networks_beside, task_template: template } = stored;
  if (
    networks_beside &&
    topLevelNetworks?.length &&
    isSameMessage(makeServiceSpec(spec).task_template.networks, template.networks)
  )
    spec.task_template = withNetworks(spec, topLevelNetworks);
  return { ...spec, networks_beside };
}

const withNetworks = ({ task_template }: ServiceSpecInput, Networks: unknown[]): TaskSpecInput => ({
  ...task_template,
  ...fromApiJson<object>('TaskSpec', { Networks }),
});

/**
 * Options of swarm-ts that Docker's services lack. A Docker client that reads a service and sends it back drops them,
 * without meaning to change them. So the fields in these three lists keep their stored values.
 */
const SERVICE_EXTENSIONS = [
  'depends_on',
  'rebalance',
  'schedule',
  'auto_update',
  'autoscale',
  'sticky',
  'quorum',
  'keep_logs_off',
  'stack_backup',
  'backup_opt_out',
  'environment_recipe',
  'env_file_dialect',
  'canary',
  'routes',
] as const;
const TASK_EXTENSIONS = ['ready', 'network_owner'] as const;
const CONTAINER_EXTENSIONS = [
  'privileged',
  'devices',
  'device_cgroup_rules',
  'device_requests',
  'pid_mode',
  'ipc_mode',
  'userns_mode',
  'cgroupns_mode',
  'domainname',
  'shm_size',
  'runtime',
  'storage_opt',
  'cgroup_parent',
  'annotations',
  'never_pull',
  'project_mounts',
  'variables',
] as const satisfies readonly (keyof ContainerSpecInput)[];

/** Returns the requested specification, with the stored value for each extension option that the request lacks. */
export function withStoredExtensions(requested: ServiceSpecInput, stored: ServiceSpec): ServiceSpecInput {
  const container = requested.task_template?.container_spec ?? {};
  return {
    ...fillFromStored(requested, stored, SERVICE_EXTENSIONS),
    labels: keepDerivedLabels(requested.labels ?? {}, stored.labels),
    ...(keepsUpdateSettings(requested, stored) && { update_config: stored.update_config }),
    // A volume's policy is dropped together with its mount.
    volumes: requested.volumes ?? filterMountedPolicies(stored.volumes, makeServiceSpec(requested).task_template),
    ...(requested.endpoint_spec && {
      endpoint_spec: {
        ...requested.endpoint_spec,
        ports: requested.endpoint_spec.ports?.map((port) => withHostIp(port, stored.endpoint_spec?.ports ?? [])) ?? [],
      },
    }),
    task_template: {
      ...fillFromStored(requested.task_template ?? {}, stored.task_template, TASK_EXTENSIONS),
      container_spec: fillFromStored(container, stored.task_template.container_spec, CONTAINER_EXTENSIONS),
    },
  };
}

/**
 * Whether the request leaves the update settings unchanged. Docker's clients send back the default order and
 * parallelism as if they were chosen. `order_unset` and `parallelism_unset` record that they were not.
 */
function keepsUpdateSettings({ update_config: requested }: ServiceSpecInput, stored: ServiceSpec): boolean {
  if (!requested || !stored.update_config) return false;
  const { order_unset, parallelism_unset } = stored.update_config;
  return isSameMessage(makeUpdateConfig({ ...requested, order_unset, parallelism_unset }), stored.update_config);
}

function fillFromStored<Input extends object, Key extends keyof Input>(
  requested: Input,
  stored: Partial<Record<Key, unknown>>,
  names: readonly Key[],
): Input {
  const missing = names.filter((name) => requested[name] === undefined).map((name) => [name, stored[name]] as const);
  return { ...requested, ...(Object.fromEntries(missing) as Partial<Input>) };
}

function withHostIp(port: PortConfigInput, stored: readonly PortConfig[]): PortConfigInput {
  const storedPort = stored.find(
    (candidate) =>
      candidate.target_port === port.target_port &&
      candidate.published_port === (port.published_port ?? 0) &&
      candidate.protocol === (port.protocol ?? 'tcp'),
  );
  return port.host_ip === undefined && storedPort ? { ...port, host_ip: storedPort.host_ip } : port;
}
