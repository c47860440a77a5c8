/** The programs of hosts that listen on the ports which services publish. */
import type { NodeListener } from '../../proto/gen/swarm/v1/NodeListener.js';
import type { PortConfig } from '../../proto/types.js';

export type MeshPort = Pick<PortConfig, 'protocol' | 'published_port' | 'host_ip'>;

/** Returns "tcp/8080". */
export const formatListenerPort = ({ protocol, published_port }: MeshPort): string => `${protocol}/${published_port}`;

/** Whether a listener and a published port would get the same connections, on a host with these addresses. */
export function isSameSocket(
  { port, address }: Pick<NodeListener, 'port' | 'address'>,
  published: MeshPort,
  hostAddresses: readonly string[],
): boolean {
  const { host_ip: hostIp } = published;
  if (port !== formatListenerPort(published)) return false;
  if (hostIp === '' || hostIp === address) return true;
  return address === '' && (hostIp.startsWith('127.') || hostAddresses.includes(hostIp));
}

/** With socket activation, the listener on port 22 is systemd. */
export const isSshServer = ({ port, program }: Pick<NodeListener, 'port' | 'program'>): boolean =>
  port === 'tcp/22' || (port.startsWith('tcp/') && /^(sshd|dropbear)/.test(program));

/** Returns a text such as "port 80/tcp is in use by nginx". */
export function describeListener({ port, program }: Pick<NodeListener, 'port' | 'program'>): string {
  const [protocol, number] = port.split('/');
  return `port ${number}/${protocol} is in use by ${program === 'docker-proxy' ? 'a container' : program || 'a program'}`;
}

/** Returns the sorted host names, by the descriptions of their listeners. */
export const groupListenerHosts = (listeners: readonly NodeListener[]): Map<string, string[]> =>
  new Map(
    Map.groupBy(listeners, describeListener)
      .entries()
      .map(([description, group]) => [description, [...new Set(group.map(({ hostname }) => hostname))].sort()]),
  );
