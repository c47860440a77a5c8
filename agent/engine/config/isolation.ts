/**
 * Builds the options that isolate a container from its host: namespaces, capabilities, devices, security modules and
 * /etc/hosts entries.
 */
import type Docker from 'dockerode';
import { parseHostEntry } from '../../../model/service/host-entry.js';
import type { ContainerSpec } from '../../../proto/types.js';
import { omitEmpty } from './omit-empty.js';

/** A part of HostConfig, with two options that dockerode's types lack. */
export type IsolationOptions = Pick<
  Docker.HostConfig,
  | 'Privileged'
  | 'CapAdd'
  | 'CapDrop'
  | 'SecurityOpt'
  | 'Devices'
  | 'DeviceCgroupRules'
  | 'DeviceRequests'
  | 'PidMode'
  | 'IpcMode'
  | 'UsernsMode'
  | 'Runtime'
  | 'ExtraHosts'
> & { CgroupnsMode?: string; Annotations?: Record<string, string> };

/** `ownHosts` follow the entries of the specification, which so take precedence. */
export function buildIsolationOptions(spec: ContainerSpec, ownHosts: readonly string[]): IsolationOptions {
  return {
    Privileged: spec.privileged,
    CapAdd: spec.capability_add,
    CapDrop: spec.capability_drop,
    SecurityOpt: buildSecurityOptions(spec),
    Devices: spec.devices.map((device) => ({
      PathOnHost: device.path_on_host,
      PathInContainer: device.path_in_container || device.path_on_host,
      CgroupPermissions: device.cgroup_permissions || 'rwm',
    })),
    DeviceCgroupRules: spec.device_cgroup_rules,
    DeviceRequests: spec.device_requests.map((request) => ({
      ...omitEmpty({
        Driver: request.driver,
        Count: request.count,
        DeviceIDs: request.device_ids,
        Options: request.options,
      }),
      Capabilities: request.capabilities.map(({ values }) => values),
    })),
    PidMode: spec.pid_mode,
    IpcMode: spec.ipc_mode,
    UsernsMode: spec.userns_mode,
    CgroupnsMode: spec.cgroupns_mode,
    Runtime: spec.runtime,
    Annotations: spec.annotations,
    ExtraHosts: [...spec.hosts.flatMap(toExtraHosts), ...ownHosts],
  };
}

/** Converts a hosts entry to the engine's "name:IP" form, with one item for each name. */
function toExtraHosts(entry: string): string[] {
  const { ip, names } = parseHostEntry(entry);
  return names.map((name) => `${name}:${ip}`);
}

/** Returns the options in the form of `docker run --security-opt`. */
function buildSecurityOptions({ privileges }: ContainerSpec): string[] {
  if (!privileges) return [];
  const { se_linux_context: label, seccomp, app_armor: appArmor, no_new_privileges: noNewPrivileges } = privileges;
  const labels = omitEmpty({ user: label?.user, role: label?.role, type: label?.type, level: label?.level });
  return [
    ...(label?.disable ? ['label=disable'] : []),
    ...Object.entries(labels).map(([key, value]) => `label=${key}:${value}`),
    ...(seccomp?.mode === 'seccomp_unconfined' ? ['seccomp=unconfined'] : []),
    ...(seccomp?.mode === 'seccomp_custom' ? [`seccomp=${seccomp.profile.toString()}`] : []),
    ...(appArmor?.mode === 'apparmor_disabled' ? ['apparmor=unconfined'] : []),
    ...(noNewPrivileges ? ['no-new-privileges=true'] : []),
  ];
}
