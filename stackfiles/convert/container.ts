/**
 * Converts the container part of a Compose service to a container specification: what runs in each of its tasks.
 * `Project` is the parsed content of the Compose files, and a "grant" is Compose's term for a service's access to a
 * secret or config.
 */
import { normalizeCapability } from '../../model/service/capabilities.js';
import { withTag } from '../../model/image/reference.js';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { DeviceRequestInput } from '../../proto/gen/swarm/v1/DeviceRequest.js';
import type { DnsConfigInput } from '../../proto/gen/swarm/v1/DnsConfig.js';
import type { HealthConfigInput } from '../../proto/gen/swarm/v1/HealthConfig.js';
import type { PrivilegesInput } from '../../proto/gen/swarm/v1/Privileges.js';
import type { SeccompInput } from '../../proto/gen/swarm/v1/Seccomp.js';
import type { UlimitInput } from '../../proto/gen/swarm/v1/Ulimit.js';
import { assert } from '../../lib/assert.js';
import { convertMounts } from './mounts.js';
import { convertConfigGrants, convertSecretGrants } from './objects.js';
import { parseDevice, type DeviceRequest } from '../schema/devices.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { Project } from '../project.js';
import { compareText } from '../schema/read.js';
import { parseSecurityOption } from '../schema/security-options.js';
import type { ServiceConfig } from '../schema/service.js';
import { parseBytes } from '../../lib/units.js';

export function convertContainer(service: ServiceConfig, project: Project, stack: string): ContainerSpecInput {
  return {
    image: withTag(service.image ?? ''),
    labels: { ...service.labels, [STACK_LABEL]: stack },
    command: convertEntrypoint(service),
    args: service.command ?? [],
    hostname: service.hostname ?? '',
    domainname: service.domainname ?? '',
    env: convertEnvironment(service.environment ?? {}),
    dir: service.working_dir ?? '',
    user: service.user ?? '',
    groups: service.group_add ?? [],
    tty: service.tty ?? false,
    open_stdin: service.stdin_open ?? false,
    read_only: service.read_only ?? false,
    mounts: convertMounts(service, project, stack),
    stop_signal: service.stop_signal ?? '',
    ...(service.stop_grace_period !== undefined && { stop_grace_period: service.stop_grace_period }),
    healthcheck: convertHealthcheck(service.healthcheck),
    ...(service.init !== undefined && { init: service.init }),
    hosts: (service.extra_hosts ?? []).map(toHostsLine),
    dns_config: convertDns(service),
    secrets: convertSecretGrants(service.secrets ?? [], project, stack),
    configs: convertConfigGrants(service.configs ?? [], project, stack),
    sysctls: service.sysctls ?? {},
    ...convertCapabilities(service),
    ulimits: convertUlimits(service.ulimits),
    oom_score_adj: service.oom_score_adj ?? 0,
    privileges: convertPrivileges(service.security_opt, project),
    ...convertRunOptions(service),
  };
}

/**
 * An empty `entrypoint` in Compose turns the image's entry point off. A specification cannot distinguish an empty list
 * from an absent one, so it says that with `[""]`, as the engine does.
 */
export const convertEntrypoint = ({ entrypoint }: ServiceConfig): string[] =>
  entrypoint?.length === 0 ? [''] : (entrypoint ?? []);

/** Converts options of `docker run` that Docker's services do not have. */
function convertRunOptions(service: ServiceConfig): ContainerSpecInput {
  return {
    privileged: service.privileged ?? false,
    devices: (service.devices ?? []).map((spec) => {
      const device = parseDevice(spec);
      assert(!('error' in device), 'a project holds only devices that were read before');
      return {
        path_on_host: device.source,
        path_in_container: device.target,
        cgroup_permissions: device.permissions,
      };
    }),
    device_cgroup_rules: service.device_cgroup_rules ?? [],
    device_requests: [...(service.gpus ?? []), ...(service.deploy?.resources?.reservations?.devices ?? [])].map(
      convertDeviceRequest,
    ),
    pid_mode: service.pid ?? '',
    ipc_mode: service.ipc ?? '',
    userns_mode: service.userns_mode ?? '',
    cgroupns_mode: service.cgroup ?? service.cgroupns_mode ?? '',
    cgroup_parent: service.cgroup_parent ?? '',
    shm_size: service.shm_size === undefined ? 0 : (parseBytes(service.shm_size) ?? 0),
    runtime: service.runtime ?? '',
    storage_opt: service.storage_opt ?? {},
    annotations: service.annotations ?? {},
    never_pull: service.pull_policy === 'never',
  };
}

/**
 * Sorts the variables, so that their order in the file never restarts a service. A name without a value unsets the
 * image's variable.
 */
export function convertEnvironment(environment: Record<string, string | null>): string[] {
  return Object.entries(environment)
    .map(([name, value]) => (value === null ? name : `${name}=${value}`))
    .sort();
}

function convertHealthcheck(healthcheck: ServiceConfig['healthcheck']): HealthConfigInput | null {
  if (!healthcheck) return null;
  if (healthcheck.disable) return { test: ['NONE'] };
  const { test = [], interval = 0, timeout = 0, retries = 0, start_period = 0, start_interval = 0 } = healthcheck;
  return { test, interval, timeout, retries, start_period, start_interval };
}

/** Converts "host:address" to a line of hosts(5). */
function toHostsLine(pair: string): string {
  const colon = pair.indexOf(':');
  return `${pair.slice(colon + 1)} ${pair.slice(0, colon)}`;
}

function convertDns({ dns = [], dns_search = [], dns_opt = [] }: ServiceConfig): DnsConfigInput | null {
  if (dns.length + dns_search.length + dns_opt.length === 0) return null;
  return { nameservers: dns, search: dns_search, options: dns_opt };
}

/**
 * A capability that is both added and dropped is added. ALL replaces all other names (docker/cli opts,
 * EffectiveCapAddCapDrop).
 */
function convertCapabilities({ cap_add = [], cap_drop = [] }: ServiceConfig) {
  const normalize = (names: readonly string[]): Set<string> => {
    const normalized = new Set(names.map(normalizeCapability).filter((name) => name !== 'RESET'));
    return normalized.has('ALL') ? new Set(['ALL']) : normalized;
  };
  const added = normalize(cap_add);
  return {
    capability_add: [...added].sort(),
    capability_drop: [...normalize(cap_drop)].filter((name) => !added.has(name)).sort(),
  };
}

function convertUlimits(ulimits: ServiceConfig['ulimits'] = {}): UlimitInput[] {
  return Object.entries(ulimits)
    .sort(([a], [b]) => compareText(a, b))
    .map(([name, value]) => (typeof value === 'number' ? { name, soft: value, hard: value } : { name, ...value }));
}

function convertDeviceRequest(request: DeviceRequest): DeviceRequestInput {
  const { driver = '', count, device_ids = [], capabilities, options = {} } = request;
  // Without `count` and `device_ids`, the request means all matching devices (Compose Deploy Specification, devices).
  // The engine writes "all" as -1.
  const wantsAll = count === 'all' || (count === undefined && device_ids.length === 0);
  return {
    driver,
    count: wantsAll ? -1 : Number(count ?? 0),
    device_ids,
    capabilities: [{ values: capabilities }],
    options,
  };
}

function convertPrivileges(options: readonly string[] = [], { source }: Project): PrivilegesInput | null {
  if (options.length === 0) return null;
  const privileges: PrivilegesInput = {};
  for (const optionText of options) {
    const option = parseSecurityOption(optionText);
    assert(!('error' in option), 'a project holds only security options that were read before');
    switch (option.kind) {
      case 'no-new-privileges':
        privileges.no_new_privileges = option.on;
        break;
      case 'apparmor':
        privileges.app_armor = { mode: option.disabled ? 'apparmor_disabled' : 'apparmor_default' };
        break;
      case 'label':
        privileges.se_linux_context = {
          ...privileges.se_linux_context,
          ...(option.key === 'disable' ? { disable: true } : { [option.key]: option.value }),
        };
        break;
      case 'seccomp':
        privileges.seccomp = convertSeccomp(option.profile, source.seccompProfiles);
        break;
    }
  }
  return privileges;
}

function convertSeccomp(profile: string, profiles: ReadonlyMap<string, string>): SeccompInput {
  if (profile === 'unconfined') return { mode: 'seccomp_unconfined' };
  if (profile === 'builtin') return { mode: 'seccomp_default' };
  return { mode: 'seccomp_custom', profile: Buffer.from(profiles.get(profile) ?? '') };
}
