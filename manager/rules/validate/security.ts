import { capabilitySuggestion, isCapability } from '../../../model/service/capabilities.js';
import type { ContainerSpec } from '../../../proto/types.js';
import { invalid, knownWord, problem } from './problem.js';

// The kernel's resource limits, with the names that engines use (setrlimit(2)).
const ULIMITS = new Set(
  'core cpu data fsize locks memlock msgqueue nice nofile nproc rss rtprio rttime sigpending stack'.split(' '),
);
const CAPABILITY = /^(?:ALL|(?:CAP_)?[A-Z][A-Z_]+)$/i;
const SYSCTL = /^[a-zA-Z0-9_-]+(?:[./][a-zA-Z0-9_*-]+)+$/;
const OOM_SCORE_MAX = 1000; // proc(5)

/** Checks the process's permissions and its use of kernel resources. */
export function checkSecurity(container: ContainerSpec): void {
  for (const name of [...container.capability_add, ...container.capability_drop]) {
    if (!CAPABILITY.test(name)) throw problem(`unknown capability: "${name}"`);
  }
  for (const [name, value] of Object.entries(container.sysctls)) {
    if (!SYSCTL.test(name)) throw problem(`sysctl '${name}=${value}' is not allowed`);
  }
  for (const { name, soft, hard } of container.ulimits) {
    if (!ULIMITS.has(name)) throw problem(`invalid ulimit type: ${name}`);
    if (soft < -1 || hard < -1) throw invalid('ulimit', `${name}=${soft}:${hard}`, 'numbers, or -1 for no limit');
    if (hard !== -1 && (soft > hard || soft === -1)) {
      throw problem(`ulimit soft limit must be less than or equal to hard limit: ${soft} > ${hard}`);
    }
  }
  if (Math.abs(container.oom_score_adj) > OOM_SCORE_MAX) {
    throw problem(`Invalid value ${container.oom_score_adj}, range for oom score adj is [-1000, 1000]`);
  }
  checkPrivileges(container.privileges);
}

/**
 * Throws for unknown capabilities. Engines would reject them only when they create a container, failing one task after
 * another. Capabilities that the service already has are accepted, since users could not even scale it to 0 otherwise.
 */
export function checkCapabilityNames(container: ContainerSpec, before?: ContainerSpec): void {
  const known = new Set([...(before?.capability_add ?? []), ...(before?.capability_drop ?? [])]);
  for (const name of [...container.capability_add, ...container.capability_drop]) {
    if (known.has(name) || (isCapability(name) && name.toUpperCase() !== 'RESET')) continue;
    throw problem(`unknown capability: "${name}"${capabilitySuggestion(name)}`);
  }
}

function checkPrivileges(privileges: ContainerSpec['privileges']): void {
  const { seccomp, app_armor } = privileges ?? {};
  if (app_armor) knownWord('AppArmor mode', app_armor.mode);
  if (!seccomp) return;
  knownWord('seccomp mode', seccomp.mode);
  if (seccomp.mode !== 'seccomp_custom') {
    if (seccomp.profile.length > 0) throw problem('a seccomp profile is for the mode "custom" only');
    return;
  }
  if (seccomp.profile.length === 0) throw problem('the seccomp mode "custom" needs a profile');
  try {
    JSON.parse(seccomp.profile.toString());
  } catch (error) {
    throw problem(`the seccomp profile is not valid JSON: ${error instanceof Error ? error.message : 'unreadable'}`);
  }
}
