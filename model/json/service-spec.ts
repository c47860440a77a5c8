/** Parses service specifications from clients of the Docker API. */
import { fromApiJson, unfit } from '../../proto/api-json-read.js';
import { makeDnsConfig, makeUpdateConfig } from '../../proto/blank.js';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { PortConfigInput } from '../../proto/gen/swarm/v1/PortConfig.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { TaskSpecInput } from '../../proto/gen/swarm/v1/TaskSpec.js';
import { swarmError } from '../../lib/errors.js';
import { makeServiceSpec, sameMessage } from '../../proto/objects.js';
import type { PortConfig, ServiceSpec } from '../../proto/types.js';
import { mountedOnly } from '../volume/policy.js';

interface DockerSpec {
  Networks?: unknown[] | null;
  TaskTemplate?: { Networks?: unknown[] | null; Runtime?: string } | null;
  Mode?: { Replicated?: { Replicas?: number | null } | null } | null;
}

/**
 * Since this API version, some clients look for networks only in `TaskTemplate`. Their updates would drop any others.
 */
export const NETWORKS_IN_TEMPLATE_SINCE = 44;

/** Throws REQUEST_UNFIT. */
export function readServiceSpec(json: unknown): ServiceSpecInput {
  const spec = fromApiJson<ServiceSpecInput>('ServiceSpec', json);
  const { Networks: former, TaskTemplate: template, Mode: mode } = (json ?? {}) as DockerSpec;
  if (template?.Runtime && template.Runtime !== 'container')
    throw unfit('TaskTemplate.Runtime', template.Runtime, 'container');
  const modes = Object.entries(mode ?? {}).flatMap(([name, value]) => (value ? [name] : []));
  if (modes.length > 1)
    throw swarmError('REQUEST_UNFIT', {
      field: 'Mode',
      value: modes.join(', '),
      expected: 'must specify only one service mode',
    });
  // The docker command requests one replica with `{"Replicated":{}}`.
  if (mode?.Replicated && typeof mode.Replicated.Replicas !== 'number') spec.mode = { replicated: { replicas: 1 } };
  // A service without DNS settings is shown with empty settings, and clients send back what they have read.
  const container = spec.task_template?.container_spec;
  if (container?.dns_config && sameMessage(makeDnsConfig(container.dns_config), makeDnsConfig()))
    container.dns_config = null;
  // Clients older than API 1.25 put the networks at the top level, and so do some newer clients.
  if (former?.length && !template?.Networks?.length) {
    spec.task_template = withNetworks(spec, former);
    spec.networks_beside = true;
  }
  return spec;
}

/**
 * Parses the specification of an update. Newer clients may have read the networks in both places, so they can send
 * either list back without changing the service. If they send both, the list that they have edited counts.
 */
export function readServiceUpdate(json: unknown, stored: ServiceSpec, api: number): ServiceSpecInput {
  const spec = readServiceSpec(json);
  if (api < NETWORKS_IN_TEMPLATE_SINCE) return spec;
  const { Networks: beside } = (json ?? {}) as DockerSpec;
  const { networks_beside, task_template: template } = stored;
  if (networks_beside && beside?.length && sameMessage(makeServiceSpec(spec).task_template.networks, template.networks))
    spec.task_template = withNetworks(spec, beside);
  return { ...spec, networks_beside };
}

const withNetworks = ({ task_template }: ServiceSpecInput, Networks: unknown[]): TaskSpecInput => ({
  ...task_template,
  ...fromApiJson<object>('TaskSpec', { Networks }),
});

/**
 * Options that Docker's services lack. Docker's clients drop them from what they read, without meaning to change them.
 */
const OWN_OF_SERVICE = [
  'depends_on',
  'rebalance',
  'schedule',
  'auto_update',
  'autoscale',
  'sticky',
  'quorum',
  'keep_logs_off',
  'stack_backup',
  'environment_recipe',
  'canary',
  'routes',
] as const;
const OWN_OF_TASK = ['ready', 'network_owner'] as const;
const OWN_OF_CONTAINER = [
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
export function withOwnFields(asked: ServiceSpecInput, stored: ServiceSpec): ServiceSpecInput {
  const container = asked.task_template?.container_spec ?? {};
  return {
    ...kept(asked, stored, OWN_OF_SERVICE),
    ...(keepsUnsetOrder(asked, stored) && { update_config: stored.update_config }),
    // A volume's policy is dropped together with its mount.
    volumes: asked.volumes ?? mountedOnly(stored.volumes, makeServiceSpec(asked).task_template),
    ...(asked.endpoint_spec && {
      endpoint_spec: {
        ...asked.endpoint_spec,
        ports: asked.endpoint_spec.ports?.map((port) => withHostIp(port, stored.endpoint_spec?.ports ?? [])) ?? [],
      },
    }),
    task_template: {
      ...kept(asked.task_template ?? {}, stored.task_template, OWN_OF_TASK),
      container_spec: kept(container, stored.task_template.container_spec, OWN_OF_CONTAINER),
    },
  };
}

/** Docker's clients read an unset order as stop-first, and send that back. */
const keepsUnsetOrder = ({ update_config: asked }: ServiceSpecInput, stored: ServiceSpec): boolean =>
  Boolean(asked) && sameMessage(makeUpdateConfig({ ...asked, order_unset: true }), stored.update_config);

function kept<Input extends object, Key extends keyof Input>(
  asked: Input,
  stored: Partial<Record<Key, unknown>>,
  names: readonly Key[],
): Input {
  const missing = names.filter((name) => asked[name] === undefined).map((name) => [name, stored[name]] as const);
  return { ...asked, ...(Object.fromEntries(missing) as Partial<Input>) };
}

function withHostIp(port: PortConfigInput, stored: readonly PortConfig[]): PortConfigInput {
  const same = stored.find(
    (each) =>
      each.target_port === port.target_port &&
      each.published_port === (port.published_port ?? 0) &&
      each.protocol === (port.protocol ?? 'tcp'),
  );
  return port.host_ip === undefined && same ? { ...port, host_ip: same.host_ip } : port;
}
