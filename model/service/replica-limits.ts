/** The minimum and maximum number of replicas of an autoscaled service. */
import type { Autoscale } from '../../proto/gen/swarm/v1/Autoscale.js';
import type { ServiceSpec } from '../../proto/types.js';

export const withinBounds = (replicas: number, { min, max }: Pick<Autoscale, 'min' | 'max'>): number =>
  Math.min(Math.max(replicas, min), max);

/**
 * Returns the allowed number of replicas that is nearest to the desired number. Zero is always allowed, and stops the
 * service.
 */
export function possibleReplicas({ mode, autoscale }: Pick<ServiceSpec, 'mode' | 'autoscale'>): number {
  const wanted = mode.replicated?.replicas ?? 0;
  return autoscale && wanted > 0 ? withinBounds(wanted, autoscale) : wanted;
}

/** Returns an explanation with a remedy if the desired number of replicas is outside the autoscaling limits. */
export function beyondLimits(spec: Pick<ServiceSpec, 'name' | 'mode' | 'autoscale'>): string | undefined {
  const { name, mode, autoscale } = spec;
  const wanted = mode.replicated?.replicas ?? 0;
  if (!autoscale || possibleReplicas(spec) === wanted) return undefined;
  const { min, max, cpu_percent: cpu } = autoscale;
  const wider = `min=${Math.min(min, wanted)},max=${Math.max(max, wanted)},cpu=${cpu}`;
  const why = `the load decides the number of replicas, from ${min} to ${max}, and 0 stops the service`;
  return `${why}. To have ${wanted}, use "swarm service update --autoscale ${wider} ${name}"`;
}
