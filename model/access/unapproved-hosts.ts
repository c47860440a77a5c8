/**
 * Tracks which host names of a service's routes are unapproved: only a user with the limited role `deploy` has asked
 * for them, and no administrator. Unapproved hosts get no DNS records.
 */
import type { Service, ServiceSpec } from '../../proto/types.js';

const listRouteHosts = ({ routes }: ServiceSpec): string[] => [...new Set(routes.map(({ host }) => host))];

/**
 * A service has a `confinement` if a user with the role `deploy` has deployed it. Then none of its hosts is approved.
 */
const listUnapprovedHosts = ({ spec, confinement, unapproved_hosts }: Service): string[] =>
  confinement ? listRouteHosts(spec) : unapproved_hosts;

export function listApprovedHosts(service: Service): string[] {
  const unapproved = new Set(listUnapprovedHosts(service));
  return listRouteHosts(service.spec).filter((host) => !unapproved.has(host));
}

/**
 * Returns `Service.unapproved_hosts` after a change. An administrator's deploy approves all hosts in the stack file, an
 * update approves the hosts that it adds, and a rollback approves none. The list is empty while the service has a
 * `confinement`, which already implies that no host is approved.
 */
export function computeNextUnapprovedHosts(
  stored: Service,
  next: Service,
  change: 'deploy' | 'update' | 'rollback',
): string[] {
  if (next.confinement || change === 'deploy') return [];
  if (change === 'rollback') return listUnapprovedHosts(stored);
  const [oldHosts, newHosts] = [listRouteHosts(stored.spec), listRouteHosts(next.spec)];
  return listUnapprovedHosts(stored).filter((host) => oldHosts.includes(host) || !newHosts.includes(host));
}
