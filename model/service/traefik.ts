/**
 * Whether the service's labels make Traefik connect directly to its tasks, and not to its virtual IP. Traefik's labels
 * are case-insensitive.
 */
export function isFoundByTasks(labels: Readonly<Record<string, string>>): boolean {
  const said = new Map(Object.entries(labels).map(([name, value]) => [name.toLowerCase(), value.toLowerCase()]));
  const isTrue = (name: string): boolean => ['1', 't', 'true'].includes(said.get(name) ?? '');
  const isOff = said.has('traefik.enable') && !isTrue('traefik.enable');
  const isByAddress = isTrue('traefik.swarm.lbswarm') || isTrue('traefik.docker.lbswarm');
  return [...said.keys()].some((name) => name.startsWith('traefik.')) && !isOff && !isByAddress;
}
