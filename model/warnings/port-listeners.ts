/**
 * Warns if a service publishes a port on which a program already listens on some node. That program then gets no new
 * connections.
 */
import { SwarmError } from '../../lib/errors.js';
import type { NodeListener } from '../../proto/gen/swarm/v1/NodeListener.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import type { ProposedChanges } from './proposal.js';

/**
 * Returns warnings for ports that services newly publish, compared with their spec `before` the change. If the
 * listeners cannot be found, as with an older manager, there are no warnings.
 */
export async function listPortTakeoverWarnings(
  { services }: ProposedChanges,
  { cluster, call }: ClusterAccess<'findListeners'>,
): Promise<string[]> {
  const published = services.map(({ spec, before }) => ({
    name: spec.name,
    ports: listNewlyPublishedPorts(spec, before),
  }));
  const ports = published.flatMap((entry) => entry.ports);
  if (ports.length === 0) return [];
  try {
    const { listeners } = await cluster.findListeners({ ports }, call);
    return published.flatMap((entry) =>
      listListenerWarnings(
        entry.name,
        listeners.filter(({ port }) => entry.ports.includes(port)),
      ),
    );
  } catch (error) {
    if (error instanceof SwarmError) return [];
    throw error;
  }
}

/**
 * Returns the ports ("tcp/8080") that every node will publish for this service, without
 * those that it publishes already.
 */
function listNewlyPublishedPorts(spec: ServiceSpec, before: ServiceSpec | null): string[] {
  const oldPorts = new Set(before ? listIngressPorts(before) : []);
  return listIngressPorts(spec).filter((port) => !oldPorts.has(port));
}

const listIngressPorts = ({ endpoint_spec }: ServiceSpec): string[] =>
  (endpoint_spec?.ports ?? [])
    .filter((port) => port.publish_mode === 'ingress' && port.published_port > 0)
    .map(({ protocol, published_port }) => `${protocol}/${published_port}`);

/** Returns one line for each program. `listeners` are the programs that listen on the ports of this service. */
function listListenerWarnings(service: string, listeners: readonly NodeListener[]): string[] {
  return [...groupListenerHosts(listeners)].map(
    ([description, names]) =>
      `${description} on ${names.join(', ')}: new connections will go to service ${service} instead`,
  );
}

/** Returns the sorted host names, grouped by descriptions such as "port 80/tcp is in use by nginx". */
export function groupListenerHosts(listeners: readonly NodeListener[]): Map<string, string[]> {
  const hosts = new Map<string, string[]>();
  for (const { port, program, hostname } of listeners) {
    const [protocol, number] = port.split('/');
    const owner = program === 'docker-proxy' ? 'a container' : program || 'a program';
    const key = `port ${number}/${protocol} is in use by ${owner}`;
    hosts.set(key, [...(hosts.get(key) ?? []), hostname]);
  }
  for (const names of hosts.values()) names.sort();
  return hosts;
}
