/**
 * Whether the service's labels make Traefik connect directly to its tasks, and not to its virtual IP. Traefik's labels
 * are case-insensitive.
 */
export function isTraefikRoutingToTasks(labels: Readonly<Record<string, string>>): boolean {
  const lowerCased = new Map(Object.entries(labels).map(([name, value]) => [name.toLowerCase(), value.toLowerCase()]));
  const isTrue = (name: string): boolean => ['1', 't', 'true'].includes(lowerCased.get(name) ?? '');
  const isDisabled = lowerCased.has('traefik.enable') && !isTrue('traefik.enable');
  const usesVirtualIp = isTrue('traefik.swarm.lbswarm') || isTrue('traefik.docker.lbswarm');
  return lowerCased.keys().some((name) => name.startsWith('traefik.')) && !isDisabled && !usesVirtualIp;
}
