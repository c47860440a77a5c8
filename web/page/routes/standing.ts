/** The tone and the word for a certificate and a proxy. Their states come from the managers. */
import type { Certificate, ProxySummary, RouteSummary } from '../../protocol/routes.js';
import { nodes } from '../link/cluster.js';
import { standingOfNode } from '../ui/standing.js';
import type { Standing } from '../ui/status.js';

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

export const lacksTasks = ({ target }: RouteSummary): boolean => 'serving' in target && target.serving === 0;

export const needsAttention = (route: RouteSummary): boolean =>
  lacksTasks(route) ||
  (route.certificate !== null && (route.certificate.state !== 'valid' || route.certificate.problem !== ''));

const PROXIES: Record<ProxySummary['state'], Standing> = {
  starting: { tone: 'busy', word: 'Starting' },
  serving: { tone: 'good', word: 'Serving' },
  outdated: { tone: 'warn', word: 'Outdated' },
  failed: { tone: 'bad', word: 'Failed' },
  absent: { tone: 'idle', word: 'No proxy' },
};

export function standingOfProxy({ nodeId, state }: ProxySummary): Standing {
  const node = nodes.get(nodeId);
  return state === 'absent' && node?.isUp === false ? standingOfNode(node) : PROXIES[state];
}
