/** Validates the resource limits and reservations of a service. An amount of 0 means that none is set. */
import type { ResourceRequirements, Resources } from '../../../proto/types.js';
import { fieldError, specError } from './errors.js';

const CPU_MIN_NANOS = 1e6;
const MEMORY_MIN_BYTES = 4 * 1024 * 1024;
/** Engines do not start a container with a lower memory limit. */
const MEMORY_LIMIT_MIN_BYTES = 6 * 1024 * 1024;
const SWAPPINESS_MAX = 100;

export function checkResourceRequirements(requirements: ResourceRequirements | null): void {
  const { limits, reservations } = requirements ?? {};
  if (limits) {
    checkAmounts(limits);
    const { memory_bytes: memory } = limits;
    if (memory !== 0 && memory < MEMORY_LIMIT_MIN_BYTES)
      throw specError(`invalid memory limit ${memory}: Must be at least 6MiB`);
    if (limits.pids < 0) throw fieldError('limits.pids', limits.pids, 'zero (no limit) or more');
    if (limits.generic_resources.length > 0) {
      throw specError('generic resources can be reserved, not limited: move them to the reservations');
    }
  }
  if (reservations) {
    checkAmounts(reservations);
    if (reservations.pids !== 0)
      throw fieldError('reservations.pids', reservations.pids, 'none: pids can be limited, not reserved');
    checkGenericResources(reservations);
  }
  const { swap_bytes: swap, memory_swappiness: swappiness = -1 } = requirements ?? {};
  if (swap !== undefined && !limits?.memory_bytes) {
    throw specError('memory swap provided, but no memory-limit was set');
  }
  if (swap !== undefined && swap < -1) throw fieldError('memory swap', swap, 'zero or more bytes, or -1 for no limit');
  if (swappiness < -1 || swappiness > SWAPPINESS_MAX) {
    throw fieldError('memory swappiness', swappiness, `0 to ${SWAPPINESS_MAX}, or -1 for that of the host`);
  }
}

function checkAmounts({ nano_cpus: cpus, memory_bytes: memory }: Resources): void {
  if (cpus !== 0 && cpus < CPU_MIN_NANOS) throw specError(`invalid cpu value ${cpus / 1e9}: Must be at least 0.001`);
  if (memory !== 0 && memory < MEMORY_MIN_BYTES)
    throw specError(`invalid memory value ${memory}: Must be at least 4MiB`);
}

/** A generic resource is either a count of a kind (gpu=2) or a named resource. */
function checkGenericResources({ generic_resources: resources }: Resources): void {
  const seenKinds = new Set<string>();
  const seenNames = new Set<string>();
  for (const { discrete_resource_spec: counted, named_resource_spec: named } of resources) {
    if (!counted) {
      const { kind = '', value = '' } = named ?? {};
      if (kind === '' || value === '') throw fieldError('generic resource', `${kind}=${value}`, 'a kind and a name');
      if (seenNames.has(`${kind}=${value}`)) throw fieldError('generic resource', `${kind}=${value}`, 'each once');
      seenNames.add(`${kind}=${value}`);
      continue;
    }
    const { kind, value } = counted;
    if (kind === '') throw fieldError('generic resource', `=${value}`, 'a kind and a count, as in gpu=2');
    if (value < 1) throw fieldError('generic resource', `${kind}=${value}`, 'at least one');
    if (seenKinds.has(kind)) throw fieldError('generic resource', kind, 'each kind once');
    seenKinds.add(kind);
  }
}
