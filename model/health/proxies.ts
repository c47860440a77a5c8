/** The health rules for the reverse proxies that nodes run. */
import { parseTime } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import { someOf } from '../../lib/some-of.js';
import type { Node } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { BLOCKED, proxyTrouble } from '../route/proxy-trouble.js';
import type { Finding } from './problem.js';

const NOTES_MAX = 5;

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
  if (!obstacle || obstacle.may_be_intended || node.status.state === 'down') return undefined;
  const title = `the proxy of node ${nodeName(node)} ${BLOCKED}`;
  return { title, text: `${title}: ${obstacle.cause}`, since: parseTime(node.updated_at), advice: obstacle.advice };
}

/** Returns notes for `swarm status` on firewalls that let only some visitors reach a proxy. */
export function describeRestrictedProxies(nodes: readonly Node[]): string[] {
  const found = nodes.flatMap((node) => {
    const obstacle = node.description?.proxy?.obstacle;
    if (!obstacle?.may_be_intended || node.status.state === 'down') return [];
    return [{ name: nodeName(node), words: `${obstacle.cause}. ${obstacle.advice}` }];
  });
  return [...groupBy(found, ({ words }) => words)]
    .slice(0, NOTES_MAX)
    .map(([words, all]) => `On ${someOf(all.map(({ name }) => name).sort())}, ${words}`);
}
