/** Which hosts of a service's routes only the role `deploy` has asked for. They get no DNS records. */
import type { Service, ServiceSpec } from '../../proto/types.js';

const hostsOf = ({ routes }: ServiceSpec): string[] => [...new Set(routes.map(({ host }) => host))];

const unapprovedHosts = ({ spec, confinement, unapproved_hosts }: Service): string[] =>
  confinement ? hostsOf(spec) : unapproved_hosts;

export function approvedHosts(service: Service): string[] {
  const unapproved = new Set(unapprovedHosts(service));
  return hostsOf(service.spec).filter((host) => !unapproved.has(host));
}

/**
 * Returns `Service.unapproved_hosts` after a change. An administrator's deploy approves all hosts of its file, an update
 * those that it adds, and a rollback none.
 */
export function unapprovedAfter(stored: Service, next: Service, change: 'deploy' | 'update' | 'rollback'): string[] {
  if (next.confinement || change === 'deploy') return [];
  if (change === 'rollback') return unapprovedHosts(stored);
  const [had, has] = [hostsOf(stored.spec), hostsOf(next.spec)];
  return unapprovedHosts(stored).filter((host) => had.includes(host) || !has.includes(host));
}
