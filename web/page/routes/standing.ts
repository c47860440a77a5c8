/** Maps the states of routes, certificates and proxies, which the managers report, to a status colour and label. */
import type { Certificate, ProxySummary, Routes, RouteSummary } from '../../protocol/routes.js';
import { nodes, troublesOf, type Trouble } from '../link/cluster.js';
import { byUrgency, standingOfNode, toneOfTrouble, troubleWithPart } from '../ui/standing.js';
import type { Standing } from '../ui/tone.js';

const CERTIFICATES: Record<Certificate['state'], Standing> = {
  pending: { tone: 'busy', word: 'Pending' },
  valid: { tone: 'good', word: 'Valid' },
  overdue: { tone: 'warn', word: 'Overdue' },
  expired: { tone: 'bad', word: 'Expired' },
};

export function standingOfCertificate(certificate: Certificate | null): Standing {
  if (!certificate) return { tone: 'idle', word: 'No TLS' };
  const { state, problem } = certificate;
  return state === 'pending' && problem ? { tone: 'warn', word: 'Not issued' } : CERTIFICATES[state];
}

/**
 * Excludes the health rules about certificates. A certificate belongs to a single host name, and has its own column.
 */
const isOfTasks = (rule: string): boolean => !rule.startsWith('site_certificate');

/** A route is as healthy as the service behind it. A redirect needs no task. */
export function standingOfRoute({ service, target, isInMaintenance, closed, closedOn }: RouteSummary): Standing {
  if (isInMaintenance) return { tone: 'idle', word: 'Maintenance' };
  if (closed) return { tone: 'bad', word: 'Closed' };
  if ('redirect' in target) return { tone: 'idle', word: 'Redirects' };
  const trouble = troubleWithPart('service', service, isOfTasks);
  if (trouble) return trouble;
  if (target.serving === 0) return { tone: 'warn', word: 'No task' };
  return closedOn.length > 0 ? { tone: 'warn', word: 'Partly closed' } : { tone: 'good', word: 'Serving' };
}

/**
 * Returns the problem groups of the routes' services, and of the nodes whose proxies should serve them, the most severe
 * first.
 */
export function troublesOfRoutes({ routes, proxies }: Routes): Trouble[] {
  const stopsProxy = ({ problems }: Trouble): boolean =>
    problems.some(({ rule }) => rule === 'node_down' || rule.startsWith('proxy_'));
  const all = new Set([
    ...routes.flatMap(({ service }) => troublesOf('service', service)),
    ...proxies.flatMap(({ nodeId }) => troublesOf('node', nodes.get(nodeId)?.name ?? '').filter(stopsProxy)),
  ]);
  return [...all].sort((a, b) => byUrgency({ tone: toneOfTrouble(a) }, { tone: toneOfTrouble(b) }));
}

export const needsAttention = (route: RouteSummary): boolean =>
  ['bad', 'warn'].includes(standingOfRoute(route).tone) ||
  (route.certificate !== null && (route.certificate.state !== 'valid' || route.certificate.problem !== ''));

const PROXIES: Record<ProxySummary['state'], Standing> = {
  starting: { tone: 'busy', word: 'Starting' },
  serving: { tone: 'good', word: 'Serving' },
  outdated: { tone: 'warn', word: 'Outdated' },
  blocked: { tone: 'warn', word: 'Blocked' },
  failed: { tone: 'bad', word: 'Failed' },
  absent: { tone: 'idle', word: 'No proxy' },
};

export function standingOfProxy({ nodeId, state }: ProxySummary): Standing {
  const node = nodes.get(nodeId);
  return state === 'absent' && node?.isUp === false ? standingOfNode(node) : PROXIES[state];
}
