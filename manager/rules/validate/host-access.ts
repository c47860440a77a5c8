/** Validates the options that give a container access to its host: namespaces, devices and shared memory. */
import type { ContainerSpec } from '../../../proto/types.js';
import { fieldError, specError } from './errors.js';

const CGROUP_RULE = /^[acb] (?:\d+|\*):(?:\d+|\*) [rwm]{1,3}$/;
const NAMESPACE_MODES = {
  pid_mode: ['', 'host'],
  ipc_mode: ['', 'none', 'private', 'shareable', 'host'],
  userns_mode: ['', 'host'],
  cgroupns_mode: ['', 'private', 'host'],
} as const satisfies Partial<Record<keyof ContainerSpec, readonly string[]>>;

/**
 * Throws if one of these options is malformed. They are options of `docker run` that Docker's services lack. Whether a
 * node's administrator allows them is checked later, by the scheduler and the agent.
 */
export function checkHostAccess(container: ContainerSpec): void {
  for (const [field, allowed] of Object.entries(NAMESPACE_MODES) as [
    keyof typeof NAMESPACE_MODES,
    readonly string[],
  ][]) {
    const value = container[field];
    if (!allowed.includes(value)) throw fieldError(field, value, `one of ${allowed.filter(Boolean).join(', ')}`);
  }
  for (const {
    path_on_host: hostPath,
    path_in_container: containerPath,
    cgroup_permissions: permissions,
  } of container.devices) {
    for (const path of [hostPath, containerPath])
      if (!path.startsWith('/')) throw specError(`${path} is not an absolute path`);
    if (!/^[rwm]{1,3}$/.test(permissions)) throw specError(`invalid device mode: ${permissions}`);
  }
  for (const rule of container.device_cgroup_rules) {
    if (!CGROUP_RULE.test(rule)) throw specError(`invalid device cgroup format '${rule}'`);
  }
  for (const { count, device_ids: ids, capabilities } of container.device_requests) {
    if (count !== 0 && ids.length > 0) throw specError('cannot set both Count and DeviceIDs on device request');
    if (count < -1) throw fieldError('device count', count, '-1 for all, or a number of devices');
    if (capabilities.length === 0) throw fieldError('device capabilities', '', 'at least one, as in gpu');
  }
  if (container.shm_size < 0) throw specError('SHM size can not be less than 0');
}
