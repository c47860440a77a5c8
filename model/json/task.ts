/** Converts tasks to the JSON of the Docker API. */
import { toDockerJson } from './docker-json.js';
import type { Network, Task, TaskSpec, TaskState } from '../../proto/types.js';
import { toDockerSyntax } from '../service/label-settings.js';
import { getApparentState } from '../task/readiness.js';
import { isStrandedWhileRunning } from '../task/stranded.js';

/** Clients look for a container in a rejected task, even though the task never had one. */
const NO_CONTAINER = { ContainerID: '', PID: 0, ExitCode: 0 };

/**
 * Returns a function that converts tasks to Docker's form. It converts each network and each template only once: they
 * make up most of a task's size, and many tasks share them.
 *
 * A stranded task is shown as `pending`, like Docker's replacement of a task that no other node can run. Proxies such
 * as Traefik send requests to every task that is `running`. `fallbackTasks` are the ids of those that should get them.
 */
export function createTaskConverter(
  networks: readonly Network[],
  fallbackTasks: ReadonlySet<string> = new Set(),
): (task: Task) => object {
  const byId = new Map(networks.map((network) => [network.id, network]));
  const convertNetwork = memoize((network: Network) => toDockerJson(toAttachedNetwork(network)));
  const convertTemplate = memoize(toTemplateJson);
  const convertAttachment = ({ network_id: id, addresses, aliases }: Task['networks'][number]): object => {
    const network = byId.get(id);
    return { Network: network ? convertNetwork(network) : { ID: id }, ...toDockerJson({ addresses, aliases }) };
  };
  const getShownState = (task: Task): TaskState =>
    isStrandedWhileRunning(task) && !fallbackTasks.has(task.id) ? 'pending' : getApparentState(task);
  return (task) =>
    toTaskJson(task, getShownState(task), convertTemplate(task.spec), task.networks.map(convertAttachment));
}

/**
 * Caches results by the identity of the key. The cache is a WeakMap, because tasks that were received from another node
 * share no objects, so a Map would grow with every task.
 */
function memoize<Key extends object>(compute: (key: Key) => object): (key: Key) => object {
  const cache = new WeakMap<Key, object>();
  return (key) => cache.getOrInsertComputed(key, () => compute(key));
}

function toTaskJson(task: Task, state: TaskState, Spec: object, attachments: readonly object[]): object {
  const { id, version, created_at, updated_at, service_id, node_id, status, desired_state, job_iteration } = task;
  const { timestamp, message, err, container_status, port_status: ports } = status;
  // Docker counts the slots of a job from 0. The docker command waits forever for a job whose slots begin at 1.
  const slot = job_iteration && task.slot > 0 ? task.slot - 1 : task.slot;
  const { Status, ...json } = toDockerJson({
    ...{ id, version, created_at, updated_at, labels: {}, service_id, node_id, desired_state },
    ...(slot > 0 && { slot }),
    ...(job_iteration && { job_iteration }),
    generic_resources: task.assigned_generic_resources,
    status: { timestamp, state, message, err: toDockerSyntax(err), container_status },
  }) as { Status: object };
  return {
    ...json,
    ...(attachments.length > 0 && { NetworksAttachments: attachments }),
    Spec,
    Status: {
      ...(state === 'rejected' && { ContainerStatus: NO_CONTAINER }),
      ...Status,
      PortStatus: ports.length > 0 ? { Ports: toDockerJson(ports) } : {},
    },
  };
}

/** Returns the template of a task, which services and tasks show in the same form. */
export function toTemplateJson(spec: TaskSpec): object {
  const { ContainerSpec, ...json } = toDockerJson(spec) as { ContainerSpec: { Labels?: object } };
  const { Labels = {}, ...container } = ContainerSpec;
  const labelsField = Object.keys(Labels).length > 0 ? { Labels } : {};
  return { ...json, ContainerSpec: { DNSConfig: {}, ...container, ...labelsField, Isolation: 'default' } };
}

/** Returns the task with its addresses as the Engine API shows them, each with its network. */
export function withAttachments(task: Task, networks: readonly Network[]): object {
  const { networks: attachments, ...rest } = task;
  if (attachments.length === 0) return rest;
  const networks_attachments = attachments.map(({ network_id: id, addresses, aliases }) => {
    const network = networks.find((candidate) => candidate.id === id);
    return { network: network ? toAttachedNetwork(network) : { id }, addresses, aliases };
  });
  return { ...rest, networks_attachments };
}

function toAttachedNetwork({ id, version, created_at, updated_at, spec, state }: Network): object {
  const { driver_config: driver, ipam, labels, name, ...rest } = spec;
  const vni = state?.vni ? { 'com.docker.network.driver.overlay.vxlanid_list': String(state.vni) } : {};
  return {
    id,
    version,
    created_at,
    updated_at,
    spec: { name, labels, driver_configuration: driver, ...rest, scope: 'swarm', ipam_options: ipam },
    driver_state: { name: driver?.name || 'overlay', options: { ...driver?.options, ...vni } },
    ipam_options: { driver: { name: ipam?.driver?.name || 'default' }, configs: state?.ipam ?? [] },
  };
}
