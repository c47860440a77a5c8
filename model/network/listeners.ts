/** The programs of hosts that listen on the ports which services publish. */
import type { NodeListener } from '../../proto/gen/swarm/v1/NodeListener.js';
import type { ServiceSpec } from '../../proto/types.js';

/** Returns the ports ("tcp/8080") that every node publishes for this service. */
export const listIngressPorts = ({ endpoint_spec }: ServiceSpec): string[] =>
  (endpoint_spec?.ports ?? [])
    .filter((port) => port.publish_mode === 'ingress' && port.published_port > 0)
    .map(({ protocol, published_port }) => `${protocol}/${published_port}`);

/** With socket activation, the listener on port 22 is systemd. */
export const isSshServer = ({ port, program }: Pick<NodeListener, 'port' | 'program'>): boolean =>
  port === 'tcp/22' || (port.startsWith('tcp/') && /^(sshd|dropbear)/.test(program));

/** Returns the sorted host names, grouped by descriptions such as "port 80/tcp is in use by nginx". */
export function groupListenerHosts(listeners: readonly NodeListener[]): Map<string, string[]> {
  const hosts = new Map<string, string[]>();
  for (const { port, program, hostname } of listeners) {
    const [protocol, number] = port.split('/');
    const owner = program === 'docker-proxy' ? 'a container' : program || 'a program';
    const key = `port ${number}/${protocol} is in use by ${owner}`;
    hosts.getOrInsert(key, []).push(hostname);
  }
  for (const names of hosts.values()) names.sort();
  return hosts;
}
