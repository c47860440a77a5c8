import { suggestCapability, isCapability } from '../../../model/service/capabilities.js';
import type { ContainerSpec } from '../../../proto/types.js';
import { fieldError, checkKnownEnum, specError } from './errors.js';

// The kernel's resource limits, with the names that engines use (setrlimit(2)).
const ULIMITS = new Set(
  'core cpu data fsize locks memlock msgqueue nice nofile nproc rss rtprio rttime sigpending stack'.split(' '),
);
const CAPABILITY_PATTERN = /^(?:ALL|(?:CAP_)?[A-Z][A-Z_]+)$/i;
const SYSCTL_PATTERN = /^[a-zA-Z0-9_-]+(?:[./][a-zA-Z0-9_*-]+)+$/;
const OOM_SCORE_MAX = 1000; // proc(5)

/** Checks the process's permissions and its use of kernel resources. */
export function checkSecurity(container: ContainerSpec): void {
  for (const name of [...container.capability_add, ...container.capability_drop]) {
    if (!CAPABILITY_PATTERN.test(name)) throw specError(`unknown capability: "${name}"`);
  }
  for (const [name, value] of Object.entries(container.sysctls)) {
    if (!SYSCTL_PATTERN.test(name)) throw specError(`sysctl '${name}=${value}' is not allowed`);
  }
  for (const { name, soft, hard } of container.ulimits) {
    if (!ULIMITS.has(name)) throw specError(`invalid ulimit type: ${name}`);
    if (soft < -1 || hard < -1) throw fieldError('ulimit', `${name}=${soft}:${hard}`, 'numbers, or -1 for no limit');
    if (hard !== -1 && (soft > hard || soft === -1)) {
      throw specError(`ulimit soft limit must be less than or equal to hard limit: ${soft} > ${hard}`);
    }
  }
  if (Math.abs(container.oom_score_adj) > OOM_SCORE_MAX) {
    throw specError(`Invalid value ${container.oom_score_adj}, range for oom score adj is [-1000, 1000]`);
  }
  checkPrivileges(container.privileges);
}

/**
 * Throws for unknown capabilities. Engines would reject them only when they create a container, failing one task after
 * another. "RESET" is a keyword of the CLI, not a capability. Capabilities that the service already has are accepted,
 * since users could not even scale it to 0 otherwise.
 */
export function checkCapabilityNames(container: ContainerSpec, before?: ContainerSpec): void {
  const existing = new Set([...(before?.capability_add ?? []), ...(before?.capability_drop ?? [])]);
  for (const name of [...container.capability_add, ...container.capability_drop]) {
    if (existing.has(name) || (isCapability(name) && name.toUpperCase() !== 'RESET')) continue;
    throw specError(`unknown capability: "${name}"${suggestCapability(name)}`);
  }
}

function checkPrivileges(privileges: ContainerSpec['privileges']): void {
  const { seccomp, app_armor } = privileges ?? {};
  if (app_armor) checkKnownEnum('AppArmor mode', app_armor.mode);
  if (!seccomp) return;
  checkKnownEnum('seccomp mode', seccomp.mode);
  if (seccomp.mode !== 'seccomp_custom') {
    if (seccomp.profile.length > 0) throw specError('a seccomp profile is for the mode "custom" only');
    return;
  }
  if (seccomp.profile.length === 0) throw specError('the seccomp mode "custom" needs a profile');
  try {
    JSON.parse(seccomp.profile.toString());
  } catch (error) {
    throw specError(`the seccomp profile is not valid JSON: ${error instanceof Error ? error.message : 'unreadable'}`);
  }
}
