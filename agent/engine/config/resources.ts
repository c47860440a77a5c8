/** How much of the host's resources a container may use, and which generic resources are assigned to it. */
import type Docker from 'dockerode';
import type { ContainerSpec, GenericResource, ResourceRequirements } from '../../../proto/types.js';

export function buildResourceLimits(
  spec: ContainerSpec,
  resources: ResourceRequirements | null,
  hostCpuCount: number,
): Pick<
  Docker.HostConfig,
  'NanoCpus' | 'Memory' | 'PidsLimit' | 'Ulimits' | 'ShmSize' | 'StorageOpt' | 'CgroupParent' | 'OomScoreAdj'
> {
  const limits = resources?.limits; // reservations are only for the scheduler, as in Docker
  return {
    // An engine refuses more processors than its host has, but the service may run on hosts of different sizes.
    NanoCpus: Math.min(limits?.nano_cpus ?? 0, hostCpuCount * 1e9),
    Memory: limits?.memory_bytes ?? 0,
    PidsLimit: limits?.pids ?? 0,
    Ulimits: spec.ulimits.map(({ name, soft, hard }) => ({ Name: name, Soft: soft, Hard: hard })),
    ShmSize: spec.shm_size,
    StorageOpt: spec.storage_opt,
    CgroupParent: spec.cgroup_parent,
    OomScoreAdj: spec.oom_score_adj,
  };
}

/**
 * Leaves out unset values, so that the engine chooses them. Zero is a valid value, and does not mean unset. A negative
 * `swap_bytes` means unlimited swap, and a negative swappiness means unset.
 */
export function buildSwapLimits(
  resources: ResourceRequirements | null,
): Pick<Docker.HostConfig, 'MemorySwap' | 'MemorySwappiness'> {
  const { limits, swap_bytes: swap, memory_swappiness: swappiness = -1 } = resources ?? {};
  return {
    // an engine counts memory and swap together
    ...(swap !== undefined && { MemorySwap: swap < 0 ? -1 : (limits?.memory_bytes ?? 0) + swap }),
    ...(swappiness >= 0 && { MemorySwappiness: swappiness }),
  };
}

/** Returns DOCKER_RESOURCE_<KIND>=value,value, as Docker does: the names of the assigned resources, or their number. */
export function buildResourceEnv(assigned: readonly GenericResource[]): string[] {
  const values = new Map<string, string[]>();
  for (const { named_resource_spec: named, discrete_resource_spec: discrete } of assigned) {
    const { kind, value } = named ?? discrete ?? {};
    if (kind !== undefined) values.getOrInsert(kind, []).push(String(value));
  }
  return [...values].map(([kind, kindValues]) => `DOCKER_RESOURCE_${kind.toUpperCase()}=${kindValues.join(',')}`);
}
