/**
 * Opt-ins: privileges that tasks only get on nodes whose administrator has allowed them (swarmd --allow;
 * NodeDescription.allowed). The scheduler chooses nodes accordingly, and the agent checks again.
 */
import { swarmError } from '../../lib/errors.js';
import type { ContainerSpec } from '../../proto/types.js';

export const OPT_INS = ['privileged', 'devices', 'gpus', 'host-namespaces'] as const;
export type OptIn = (typeof OPT_INS)[number];

/** Returns the opt-ins that a node must allow in order to run this container. */
export function listRequiredOptIns(spec: ContainerSpec): OptIn[] {
  const hostModes = [spec.pid_mode, spec.ipc_mode, spec.userns_mode, spec.cgroupns_mode];
  const requested: Record<OptIn, boolean> = {
    privileged: spec.privileged,
    devices: spec.devices.length > 0 || spec.device_cgroup_rules.length > 0,
    gpus: spec.device_requests.length > 0,
    'host-namespaces': hostModes.includes('host') || spec.cgroup_parent !== '',
  };
  return OPT_INS.filter((optIn) => requested[optIn]);
}

export const ALLOW_HELP = `extra rights that tasks may have on this host, separated by commas (${OPT_INS.join(', ')})`;

/**
 * Parses a value of `--allow`: comma-separated names. `before` is the result of earlier values, since the option may be
 * repeated. Throws INVALID_FIELD.
 */
export function parseAllowFlag(text: string, before: readonly OptIn[] = []): OptIn[] {
  const names = text.split(',').map((name) => name.trim());
  const requested = names.map((name) => {
    const known = OPT_INS.find((optIn) => optIn === name);
    if (known) return known;
    throw swarmError('INVALID_FIELD', { field: '--allow', value: name, expected: `some of ${OPT_INS.join(', ')}` });
  });
  return OPT_INS.filter((optIn) => before.includes(optIn) || requested.includes(optIn));
}
