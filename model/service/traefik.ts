/** Reads the labels of Traefik, which are case-insensitive. */
import { TRAEFIK } from '../../lib/programs.js';

export const hasTraefikLabels = (labels: Readonly<Record<string, string>>): boolean =>
  Object.keys(labels).some((name) => TRAEFIK.proxyLabel.test(name));

/** Whether the service's labels make Traefik connect directly to its tasks, and not to its virtual IP. */
export function isTraefikRoutingToTasks(labels: Readonly<Record<string, string>>): boolean {
  const lowerCased = new Map(Object.entries(labels).map(([name, value]) => [name.toLowerCase(), value.toLowerCase()]));
  const isTrue = (name: string): boolean => ['1', 't', 'true'].includes(lowerCased.get(name) ?? '');
  const isDisabled = lowerCased.has('traefik.enable') && !isTrue('traefik.enable');
  const usesVirtualIp = isTrue('traefik.swarm.lbswarm') || isTrue('traefik.docker.lbswarm');
  return hasTraefikLabels(labels) && !isDisabled && !usesVirtualIp;
}
