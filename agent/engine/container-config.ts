/**
 * Converts a task to the configuration of its container, as a pure function. The engine and the specification use the
 * same units (nanoseconds, bytes, billionths of a CPU), except where noted. The engine has defaults for everything that
 * is left out. admission.ts has already checked that the node allows the task and that its engine supports it.
 */
import type Docker from 'dockerode';
import { getMaxStopGracePeriod } from '../../model/service/defaults.js';
import { formatContainerName } from '../../model/task/name.js';
import type { ContainerSpec, HealthConfig, PortConfig, Task } from '../../proto/types.js';
import { omitEmpty } from './config/omit-empty.js';
import { buildIsolationOptions } from './config/isolation.js';
import { buildMountOptions, withDockerApi, type FileMount } from './config/mounts.js';
import {
  DEFAULT_NETWORKING,
  buildNetworkingConfig,
  buildNetworkMode,
  listOwnHostEntries,
  type TaskNetworking,
} from './config/networking.js';
import { buildResourceEnv, buildResourceLimits, buildSwapLimits } from './config/resources.js';
import { placeSysctls } from './config/sysctls.js';
import type { ContainerConfig } from './engine.js';
import { NODE_LABEL, SERVICE_NAME_LABEL, TASK_LABEL } from '../../engine/labels.js';

const NAME_LABEL = 'com.docker.swarm.task.name';

export interface ContainerHostContext {
  nodeId: string;
  /** The task's secrets and configs, as files on this host. */
  files: readonly FileMount[];
  selinux: boolean;
  /** Number of processors of the engine. */
  cpus: number;
  /** API version of the engine. */
  apiVersion: string;
  /** Path of the Docker API's socket on this host, for tasks that mount Docker's socket. */
  dockerApi?: string;
  /** Defaults to the engine's default network. */
  networking?: TaskNetworking;
}

/**
 * The task's templates must already be expanded. `task.run` is set for a one-off task, like `docker run`, whose
 * standard input comes from a client.
 */
export function buildContainerConfig(task: Task, host: ContainerHostContext): ContainerConfig {
  const { container_spec: spec, log_driver: logDriver } = task.spec;
  const { nodeId, files, selinux, apiVersion, cpus } = host;
  const { sysctls, networking } = placeSysctls(spec.sysctls, host.networking ?? DEFAULT_NETWORKING, apiVersion);
  const name = formatContainerName(task);
  const hostname = spec.hostname || task.default_hostname;
  // In the host's own network there is nothing to publish.
  const hostPorts = networking.mode === 'host' ? [] : task.ports.filter((port) => port.publish_mode === 'host');
  return {
    name,
    Image: spec.image,
    Labels: {
      ...spec.labels,
      [NODE_LABEL]: nodeId,
      'com.docker.swarm.service.id': task.service_id,
      [SERVICE_NAME_LABEL]: task.service_name,
      'com.docker.swarm.task': '',
      [TASK_LABEL]: task.id,
      [NAME_LABEL]: name,
    },
    ...(spec.command.length > 0 && { Entrypoint: buildEntrypoint(spec) }),
    ...(spec.args.length > 0 && { Cmd: spec.args }),
    Env: [...spec.env, ...buildResourceEnv(task.assigned_generic_resources)],
    User: spec.user,
    WorkingDir: spec.dir,
    Hostname: hostname,
    ...(spec.domainname !== '' && { Domainname: spec.domainname }),
    Tty: spec.tty,
    OpenStdin: spec.open_stdin,
    ...(task.run && { StdinOnce: true }), // so that the program sees the end of input
    ExposedPorts: Object.fromEntries(hostPorts.map((port) => [formatPortKey(port), {}])),
    ...(spec.stop_signal !== '' && { StopSignal: spec.stop_signal }),
    // Whole seconds, because the engine supports nothing finer. Rounded up, because the period must not get shorter.
    StopTimeout: Math.ceil(getMaxStopGracePeriod([task.spec]) / 1000),
    ...(spec.healthcheck && { Healthcheck: toEngineHealthConfig(spec.healthcheck) }),
    HostConfig: {
      ...omitEmpty({
        GroupAdd: spec.groups,
        ReadonlyRootfs: spec.read_only,
        PortBindings: buildPortBindings(hostPorts),
        ...buildMountOptions(withDockerApi(spec, host.dockerApi), files, { selinux, apiVersion }),
        ...buildIsolationOptions(spec, listOwnHostEntries(hostname, spec.domainname, networking)),
        Sysctls: sysctls,
        ...buildNetworkMode(networking),
        ...buildDnsOptions(spec, networking),
        ...buildResourceLimits(spec, task.spec.resources, cpus),
      }),
      ...buildSwapLimits(task.spec.resources),
      RestartPolicy: { Name: 'no' }, // the cluster restarts tasks, by creating new ones
      ...(spec.init !== undefined && { Init: spec.init }),
      ...(logDriver && { LogConfig: { Type: logDriver.name, Config: logDriver.options } }),
    },
    ...buildNetworkingConfig(networking, apiVersion),
  };
}

/** `[""]` turns off the entry point, and the image's command too. `[]` keeps that command, as in Compose. */
const buildEntrypoint = ({ command, args }: ContainerSpec): string[] =>
  args.length === 0 && command.length === 1 && command[0] === '' ? [] : command;

const formatPortKey = (port: PortConfig): string => `${port.target_port}/${port.protocol}`;

/** One target port may be published more than once. */
function buildPortBindings(ports: readonly PortConfig[]): Docker.PortMap {
  const bindings: Record<string, Docker.PortBinding[]> = {};
  for (const port of ports) {
    const HostPort = port.published_port === 0 ? '' : String(port.published_port);
    const HostIp = port.host_ip === '' ? {} : { HostIp: port.host_ip };
    (bindings[formatPortKey(port)] ??= []).push({ ...HostIp, HostPort });
  }
  return bindings;
}

/**
 * Returns the container's DNS settings. `nameservers` may include the agent's own name server, which resolves the names
 * in the task's networks. In that case the agent has already decided how the name servers of the spec are queried
 * (network/dns/upstreams.ts).
 */
function buildDnsOptions({ dns_config: dns }: Task['spec']['container_spec'], { nameservers }: TaskNetworking) {
  if (nameservers.length === 0) {
    return { Dns: dns?.nameservers ?? [], DnsOptions: dns?.options ?? [], DnsSearch: dns?.search ?? [] };
  }
  // With "ndots", an engine does not forward names without a dot, and service names have no dot.
  const options = (dns?.options ?? []).filter((option) => !option.startsWith('ndots:'));
  return { Dns: [...nameservers], DnsOptions: options, DnsSearch: dns?.search ?? [] };
}

function toEngineHealthConfig(config: HealthConfig): Docker.HealthConfig & { StartInterval?: number } {
  return {
    ...(config.test.length > 0 && { Test: config.test }),
    Interval: config.interval,
    Timeout: config.timeout,
    Retries: config.retries,
    StartPeriod: config.start_period,
    ...(config.start_interval > 0 && { StartInterval: config.start_interval }),
  };
}
