/** The rules about the proxies of nodes. */
import { parseTime } from '../../lib/clock.js';
import type { Node } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { BLOCKED, proxyTrouble } from '../route/proxy-trouble.js';
import type { Finding } from './problem.js';

const EFFECTS = {
  failed: 'Visitors who reach that node get no answer',
  outdated: 'New routes, tasks or certificates may be missing there',
};

export const proxyRule =
  (kind: keyof typeof EFFECTS) =>
  (node: Node): Finding | undefined => {
    const trouble = proxyTrouble(node);
    if (trouble?.kind !== kind) return undefined;
    const title = `the proxy of node ${nodeName(node)} ${trouble.what}`;
    return {
      title,
      text: `${title}. ${EFFECTS[kind]}`,
      detail: trouble.why,
      since: parseTime(node.updated_at),
      advice: 'Use "swarm route ls" to see why',
    };
  };

export function findBlockedProxy(node: Node): Finding | undefined {
  const obstacle = node.description?.proxy?.obstacle;
  if (!obstacle || node.status.state === 'down') return undefined;
  const title = `the proxy of node ${nodeName(node)} ${BLOCKED}`;
  return { title, text: `${title}: ${obstacle.cause}`, since: parseTime(node.updated_at), advice: obstacle.advice };
}
