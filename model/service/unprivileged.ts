/**
 * Takes from a container all that reaches its host or other containers, for the copies in which backups and upgrades
 * are tried. Mounts and networks are left to the caller. Pure.
 */
import type { ContainerSpec, TaskSpec } from '../../proto/types.js';
import { CONTAINED_CAPABILITIES, normalizeCapability } from './capabilities.js';

/** The fields that act only within the container. The compiler demands a decision for each new field. */
type ContainedField =
  | ('image' | 'labels' | 'command' | 'args' | 'hostname' | 'domainname' | 'env' | 'variables' | 'dir' | 'user')
  | ('groups' | 'tty' | 'open_stdin' | 'read_only' | 'stop_signal' | 'stop_grace_period' | 'healthcheck' | 'init')
  | ('hosts' | 'dns_config' | 'secrets' | 'configs' | 'sysctls' | 'capability_drop' | 'ulimits' | 'shm_size')
  | ('storage_opt' | 'pull_options' | 'never_pull' | 'mounts' | 'project_mounts');

/** Other drivers would send the copy's lines to the original's log server, from the host's network. */
const LOCAL_LOG_DRIVERS = ['', 'json-file', 'local', 'journald', 'none'];

/** These runtimes give a container the GPUs that an environment variable names, and an image can set that variable. */
export const isGpuRuntime = (runtime: string): boolean => /nvidia|amd/i.test(runtime);

const withoutHostMode = (mode: string): string => (mode === 'host' ? '' : mode);
const isContained = (capability: string): boolean => CONTAINED_CAPABILITIES.includes(normalizeCapability(capability));

/** A privileged program keeps what it can have without harm, so that it is more likely to run. */
function limitCapabilities({ privileged, capability_add, capability_drop }: ContainerSpec): string[] {
  if (privileged) return CONTAINED_CAPABILITIES;
  if (!capability_add.map(normalizeCapability).includes('ALL')) return capability_add.filter(isContained);
  return CONTAINED_CAPABILITIES.filter((name) => !capability_drop.map(normalizeCapability).includes(name));
}

export function withoutPrivileges(task: TaskSpec): TaskSpec {
  const { container_spec: container, log_driver } = task;
  const { privileges, runtime } = container;
  const limited: Omit<ContainerSpec, ContainedField> = {
    privileged: false,
    capability_add: limitCapabilities(container),
    privileges: privileges && { ...privileges, se_linux_context: null, seccomp: null, app_armor: null },
    devices: [],
    device_cgroup_rules: [],
    device_requests: [],
    // Runtimes attach devices by annotations.
    annotations: {},
    runtime: isGpuRuntime(runtime) ? '' : runtime,
    pid_mode: withoutHostMode(container.pid_mode),
    ipc_mode: withoutHostMode(container.ipc_mode),
    userns_mode: withoutHostMode(container.userns_mode),
    cgroupns_mode: withoutHostMode(container.cgroupns_mode),
    cgroup_parent: '',
    // The kernel would kill other tasks first.
    oom_score_adj: Math.max(0, container.oom_score_adj),
  };
  return {
    ...task,
    container_spec: { ...container, ...limited },
    log_driver: LOCAL_LOG_DRIVERS.includes(log_driver?.name ?? '') ? log_driver : null,
  };
}

/** Names what `withoutPrivileges` takes, as far as a program may fail without it. */
export function listLostPrivileges(container: ContainerSpec): string[] {
  const { privileged, devices, device_cgroup_rules, device_requests, capability_add, privileges } = container;
  const hostModes = [container.pid_mode, container.ipc_mode, container.userns_mode, container.cgroupns_mode];
  return [
    privileged && 'privileged mode',
    ...devices.map(({ path_on_host }) => `the device ${path_on_host}`),
    device_cgroup_rules.length > 0 && 'its device rules',
    (device_requests.length > 0 || isGpuRuntime(container.runtime)) && 'GPUs',
    hostModes.includes('host') && 'namespaces of its host',
    ...capability_add.filter((name) => !isContained(name)).map((name) => `the capability ${name}`),
    (privileges?.se_linux_context ?? privileges?.seccomp ?? privileges?.app_armor) && 'its security options',
  ].filter((item) => typeof item === 'string');
}
