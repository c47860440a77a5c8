/**
 * Warns if a service publishes a port on which a program already listens on some node. That program then gets no new
 * connections.
 */
import { SwarmError } from '../../lib/errors.js';
import type { NodeListener } from '../../proto/gen/swarm/v1/NodeListener.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { ClusterAccess } from '../cluster-access.js';
import type { Proposal } from './proposal.js';

/**
 * Returns warnings for ports that services newly publish. If the listeners cannot be found, as with an older manager,
 * there are no warnings.
 */
export async function publishWarnings(
  { services }: Proposal,
  { cluster, call }: ClusterAccess<'findListeners'>,
): Promise<string[]> {
  const published = services.map(({ spec, before }) => ({ name: spec.name, ports: newlyPublished(spec, before) }));
  const ports = published.flatMap((one) => one.ports);
  if (ports.length === 0) return [];
  try {
    const { listeners } = await cluster.findListeners({ ports }, call);
    return published.flatMap((one) =>
      listenerWarnings(
        one.name,
        listeners.filter(({ port }) => one.ports.includes(port)),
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
function newlyPublished(spec: ServiceSpec, before: ServiceSpec | null): string[] {
  const had = new Set(before ? meshPorts(before) : []);
  return meshPorts(spec).filter((port) => !had.has(port));
}

const meshPorts = ({ endpoint_spec }: ServiceSpec): string[] =>
  (endpoint_spec?.ports ?? [])
    .filter((port) => port.publish_mode === 'ingress' && port.published_port > 0)
    .map(({ protocol, published_port }) => `${protocol}/${published_port}`);

/** Returns one line for each program. `listeners` are the programs that listen on the ports of this service. */
function listenerWarnings(service: string, listeners: readonly NodeListener[]): string[] {
  return [...listenersByUse(listeners)].map(
    ([use, names]) => `${use} on ${names.join(', ')}: new connections will go to service ${service} instead`,
  );
}

/** Returns the sorted host names, grouped by descriptions such as "port 80/tcp is in use by nginx". */
export function listenersByUse(listeners: readonly NodeListener[]): Map<string, string[]> {
  const hosts = new Map<string, string[]>();
  for (const { port, program, hostname } of listeners) {
    const [protocol, number] = port.split('/');
    const who = program === 'docker-proxy' ? 'a container' : program || 'a program';
    const key = `port ${number}/${protocol} is in use by ${who}`;
    hosts.set(key, [...(hosts.get(key) ?? []), hostname]);
  }
  for (const names of hosts.values()) names.sort();
  return hosts;
}
