/** Converts tasks to the JSON of the Docker API. */
import { dockerJson } from './docker-json.js';
import type { Network, Task, TaskSpec } from '../../proto/types.js';
import { apparentState } from '../task/readiness.js';

/** Clients look for a container in a rejected task, even though the task never had one. */
const NO_CONTAINER = { ContainerID: '', PID: 0, ExitCode: 0 };

/**
 * Returns a function that converts tasks to Docker's form. It converts each network and each template only once: they
 * make up most of a task's size, and many tasks share them.
 */
export function taskConverter(networks: readonly Network[]): (task: Task) => object {
  const byId = new Map(networks.map((network) => [network.id, network]));
  const networkOf = memoized((network: Network) => dockerJson(described(network)));
  const templateOf = memoized(templateJson);
  const attachmentOf = ({ network_id: id, addresses, aliases }: Task['networks'][number]): object => {
    const network = byId.get(id);
    return { Network: network ? networkOf(network) : { ID: id }, ...dockerJson({ addresses, aliases }) };
  };
  return (task) => taskJson(task, templateOf(task.spec), task.networks.map(attachmentOf));
}

/** Keeps a result only as long as its key is alive, because tasks that arrive from another node share no objects. */
function memoized<Key extends object>(make: (key: Key) => object): (key: Key) => object {
  const known = new WeakMap<Key, object>();
  return (key) => {
    const made = known.get(key) ?? make(key);
    known.set(key, made);
    return made;
  };
}

function taskJson(task: Task, Spec: object, attachments: readonly object[]): object {
  const { id, version, created_at, updated_at, service_id, node_id, status, desired_state, job_iteration } = task;
  const state = apparentState(task);
  const { timestamp, message, err, container_status, port_status: ports } = status;
  // Docker counts the slots of a job from 0. The docker command waits forever for a job whose slots begin at 1.
  const slot = job_iteration && task.slot > 0 ? task.slot - 1 : task.slot;
  const { Status, ...json } = dockerJson({
    ...{ id, version, created_at, updated_at, labels: {}, service_id, node_id, desired_state },
    ...(slot > 0 && { slot }),
    ...(job_iteration && { job_iteration }),
    generic_resources: task.assigned_generic_resources,
    status: { timestamp, state, message, err, container_status },
  }) as { Status: object };
  return {
    ...json,
    ...(attachments.length > 0 && { NetworksAttachments: attachments }),
    Spec,
    Status: {
      ...(state === 'rejected' && { ContainerStatus: NO_CONTAINER }),
      ...Status,
      PortStatus: ports.length > 0 ? { Ports: dockerJson(ports) } : {},
    },
  };
}

/** Returns the template of a task, which services and tasks show in the same form. */
export function templateJson(spec: TaskSpec): object {
  const { ContainerSpec, ...json } = dockerJson(spec) as { ContainerSpec: { Labels?: object } };
  const { Labels = {}, ...container } = ContainerSpec;
  const labelled = Object.keys(Labels).length > 0 ? { Labels } : {};
  return { ...json, ContainerSpec: { DNSConfig: {}, ...container, ...labelled, Isolation: 'default' } };
}

/** Returns the task with its addresses as the Engine API shows them, each with its network. */
export function withAttachments(task: Task, networks: readonly Network[]): object {
  const { networks: attachments, ...rest } = task;
  if (attachments.length === 0) return rest;
  const networks_attachments = attachments.map(({ network_id: id, addresses, aliases }) => {
    const network = networks.find((one) => one.id === id);
    return { network: network ? described(network) : { id }, addresses, aliases };
  });
  return { ...rest, networks_attachments };
}

function described({ id, version, created_at, updated_at, spec, state }: Network): object {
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
