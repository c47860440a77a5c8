/** The first words of `swarm status`, which the web UI shares. */
import { formatCount } from './format.js';

export function formatHealthHeadline({ troubles, risks }: Record<'troubles' | 'risks', readonly unknown[]>): string {
  if (troubles.length > 0) return formatCount(troubles.length, 'problem');
  return risks.length > 0 ? `No problems, but ${formatCount(risks.length, 'risk')}` : 'All is well';
}
