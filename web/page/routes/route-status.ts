/**
 * Maps the states of HTTP routes, of their TLS certificates and of the nodes' reverse proxies to a status colour
 * (`tone`) and label (`word`). A route leads from a host name and a path to a service, or redirects. A problem group is
 * a set of problems with one cause, as the managers' health rules report it.
 */
import type { RouteCertificateSummary, ProxySummary, RoutesOverview, RouteSummary } from '../../protocol/routes.js';
import { nodes, listProblemGroups, type ReportedProblemGroup } from '../link/cluster.js';
import { compareByUrgency, getNodeStatus, getProblemTone, findProblemStatusByRule } from '../ui/object-status.js';
import type { DisplayStatus } from '../ui/tone.js';

const CERTIFICATE_STATUSES: Record<RouteCertificateSummary['state'], DisplayStatus> = {
  pending: { tone: 'busy', word: 'Pending' },
  valid: { tone: 'good', word: 'Valid' },
  overdue: { tone: 'warn', word: 'Overdue' },
  expired: { tone: 'bad', word: 'Expired' },
};

export function getCertificateStatus(certificate: RouteCertificateSummary | null): DisplayStatus {
  if (!certificate) return { tone: 'idle', word: 'No TLS' };
  const { state, problem } = certificate;
  return state === 'pending' && problem ? { tone: 'warn', word: 'Not issued' } : CERTIFICATE_STATUSES[state];
}

/**
 * Excludes the health rules about certificates. A certificate belongs to a single host name, and has its own column.
 */
const isNonCertificateRule = (rule: string): boolean => !rule.startsWith('site_certificate');

/**
 * A route is as healthy as the service behind it. A redirect needs no task. `closed` says why the route rejects all
 * requests.
 */
export function getRouteStatus({ service, target, isInMaintenance, closed }: RouteSummary): DisplayStatus {
  if (isInMaintenance) return { tone: 'idle', word: 'Maintenance' };
  if (closed) return { tone: 'bad', word: 'Closed' };
  if ('redirect' in target) return { tone: 'idle', word: 'Redirects' };
  const problemStatus = findProblemStatusByRule('service', service, isNonCertificateRule);
  if (problemStatus) return problemStatus;
  if (target.serving === 0) return { tone: 'warn', word: 'No task' };
  return { tone: 'good', word: 'Serving' };
}

/**
 * Returns the problem groups of the routes' services, and of the nodes whose proxies should serve them, the most severe
 * first.
 */
export function listRouteProblemGroups({ routes, proxies }: RoutesOverview): ReportedProblemGroup[] {
  const affectsProxy = ({ problems }: ReportedProblemGroup): boolean =>
    problems.some(({ rule }) => rule === 'node_down' || rule.startsWith('proxy_'));
  const groups = new Set([
    ...routes.flatMap(({ service }) => listProblemGroups('service', service)),
    ...proxies.flatMap(({ nodeId }) => listProblemGroups('node', nodes.get(nodeId)?.name ?? '').filter(affectsProxy)),
  ]);
  return [...groups].sort((a, b) => compareByUrgency({ tone: getProblemTone(a) }, { tone: getProblemTone(b) }));
}

export const needsAttention = (route: RouteSummary): boolean =>
  ['bad', 'warn'].includes(getRouteStatus(route).tone) ||
  (route.certificate !== null && (route.certificate.state !== 'valid' || route.certificate.problem !== ''));

/**
 * `blocked` means that a firewall keeps visitors from the proxy, and `outdated` that it serves, but with an older
 * configuration.
 */
const PROXY_STATUSES: Record<ProxySummary['state'], DisplayStatus> = {
  starting: { tone: 'busy', word: 'Starting' },
  serving: { tone: 'good', word: 'Serving' },
  outdated: { tone: 'warn', word: 'Outdated' },
  blocked: { tone: 'warn', word: 'Blocked' },
  failed: { tone: 'bad', word: 'Failed' },
  absent: { tone: 'idle', word: 'No proxy' },
};

export function getProxyStatus({ nodeId, state }: ProxySummary): DisplayStatus {
  const node = nodes.get(nodeId);
  return state === 'absent' && node?.isUp === false ? getNodeStatus(node) : PROXY_STATUSES[state];
}
