/** The minimum and maximum number of replicas of an autoscaled service. */
import type { Autoscale } from '../../proto/gen/swarm/v1/Autoscale.js';
import type { ServiceSpec } from '../../proto/types.js';

export const clampReplicas = (replicas: number, { min, max }: Pick<Autoscale, 'min' | 'max'>): number =>
  Math.min(Math.max(replicas, min), max);

/**
 * Returns the allowed number of replicas that is nearest to the desired number. Zero is always allowed, and stops the
 * service.
 */
export function computeAllowedReplicas({ mode, autoscale }: Pick<ServiceSpec, 'mode' | 'autoscale'>): number {
  const desired = mode.replicated?.replicas ?? 0;
  return autoscale && desired > 0 ? clampReplicas(desired, autoscale) : desired;
}

/** Returns an explanation with a remedy if the desired number of replicas is outside the autoscaling limits. */
export function findReplicaLimitProblem(spec: Pick<ServiceSpec, 'name' | 'mode' | 'autoscale'>): string | undefined {
  const { name, mode, autoscale } = spec;
  const desired = mode.replicated?.replicas ?? 0;
  if (!autoscale || computeAllowedReplicas(spec) === desired) return undefined;
  const { min, max, cpu_percent: cpu } = autoscale;
  const widerLimits = `min=${Math.min(min, desired)},max=${Math.max(max, desired)},cpu=${cpu}`;
  const reason = `the load decides the number of replicas, from ${min} to ${max}, and 0 stops the service`;
  return `${reason}. To have ${desired}, use "swarm service update --autoscale ${widerLimits} ${name}"`;
}
