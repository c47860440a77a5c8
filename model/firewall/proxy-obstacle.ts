/** Decides whether the ports that a firewall blocks affect the HTTP routes of a node's reverse proxy. */
import { capitalize } from '../../lib/human.js';
import type { ProxyObstacle } from '../../proto/gen/swarm/v1/ProxyObstacle.js';
import type { Route } from '../../proto/types.js';
import { LISTEN_PORTS } from '../route/ports.js';
import { PROXY_LABEL } from '../route/settings.js';
import { adviseOnBlockedPorts, describeBlockedPorts, type BlockedPorts } from './blocked-ports.js';

/**
 * Returns the cause and advice for users, or null if the routes use none of the ports. An entry's `exceptions` are the
 * interfaces and subnets that the firewall still lets in. If there are any, the block may be intended.
 */
export function assessBlockedPorts(
  allBlocked: readonly BlockedPorts[],
  routes: readonly Route[],
): ProxyObstacle | null {
  const { http, https } = LISTEN_PORTS;
  // With TLS, port 80 only serves redirects and ACME challenges. A missing certificate is reported separately.
  const requiredPorts: number[] = [...new Set(routes.map(({ tls }) => (tls === 'none' ? http : https)))];
  const usedPorts = [http, ...requiredPorts];
  const blocked = allBlocked
    .map((entry) => ({ ...entry, ports: entry.ports.filter((port) => usedPorts.includes(port)) }))
    .filter(({ ports }) => ports.length > 0);
  if (blocked.length === 0) return null;

  const isClosed = blocked.some(
    ({ ports, exceptions }) => exceptions.length === 0 && ports.some((port) => requiredPorts.includes(port)),
  );
  const steps = blocked.map(adviseOnBlockedPorts).join(', and ');
  return {
    cause: blocked.map(describeBlockedPorts).join('; '),
    advice: isClosed
      ? `${capitalize(steps)}. If the node should serve no visitors, give it the label ${PROXY_LABEL}=false`
      : `If that keeps visitors out, ${steps}`,
    may_be_intended: !isClosed,
  };
}
