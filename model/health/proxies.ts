/** The health rules for the reverse proxies that nodes run. */
import { parseTime } from '../../lib/clock.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Node } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { BLOCKED_SUMMARY, findProxyProblem } from '../route/proxy-problem.js';
import type { HealthFinding } from './problem.js';

const NOTES_MAX = 5;

/**
 * What each kind of problem means for visitors: the proxy does not serve (`failed`), or runs with an old configuration
 * (`outdated`).
 */
const EFFECTS = {
  failed: 'Visitors who reach that node get no answer',
  outdated: 'New routes, tasks or certificates may be missing there',
};

export const createProxyRule =
  (kind: keyof typeof EFFECTS) =>
  (node: Node): HealthFinding | undefined => {
    const problem = findProxyProblem(node);
    if (problem?.kind !== kind) return undefined;
    const title = `the proxy of node ${getNodeName(node)} ${problem.summary}`;
    return {
      title,
      text: `${title}. ${EFFECTS[kind]}`,
      detail: problem.reason,
      since: parseTime(node.updated_at),
      advice: 'Use "swarm route ls" to see why',
    };
  };

/** Reports a proxy that visitors cannot reach because of an `obstacle` on its host, such as a firewall. */
export function findBlockedProxy(node: Node): HealthFinding | undefined {
  const obstacle = node.description?.proxy?.obstacle;
  if (!obstacle || obstacle.may_be_intended || node.status.state === 'down') return undefined;
  const title = `the proxy of node ${getNodeName(node)} ${BLOCKED_SUMMARY}`;
  return { title, text: `${title}: ${obstacle.cause}`, since: parseTime(node.updated_at), advice: obstacle.advice };
}

/**
 * Returns notes for `swarm status` on firewalls that let only some visitors reach a proxy. Such a restriction may be
 * intended, so it causes no alert.
 */
export function describeRestrictedProxies(nodes: readonly Node[]): string[] {
  const entries = nodes.flatMap((node) => {
    const obstacle = node.description?.proxy?.obstacle;
    if (!obstacle?.may_be_intended || node.status.state === 'down') return [];
    return [{ name: getNodeName(node), words: `${obstacle.cause}. ${obstacle.advice}` }];
  });
  return [...Map.groupBy(entries, ({ words }) => words)]
    .slice(0, NOTES_MAX)
    .map(([words, group]) => `On ${formatShortList(group.map(({ name }) => name).sort())}, ${words}`);
}
