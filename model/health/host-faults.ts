/**
 * The health rules (the checks behind alerts and `swarm status`) for "faults": lasting problems that nodes report about
 * themselves. The node knows the cause and the remedy, so it supplies most of the text. The fault code `degraded` is for
 * what breaks nothing, such as a missing optional feature.
 */
import { formatShortList } from '../../lib/short-list.js';
import type { NodeFault } from '../../proto/gen/swarm/v1/NodeFault.js';
import type { Node } from '../../proto/types.js';
import { listNodeFaults, type FaultCode } from '../node/faults.js';
import { getNodeName } from '../node/name.js';
import type { HealthContext, HealthFinding } from './problem.js';

const TITLES: Record<Exclude<FaultCode, 'degraded'>, (node: string) => string> = {
  runtime_unavailable: (node) => `node ${node} cannot start containers`,
  engine_rules_missing: (node) => `the engine of node ${node} has lost its firewall rules`,
  route_diverted: (node) => `a policy rule of node ${node} diverts its overlay traffic`,
  firewall_refused: (node) => `the firewall of node ${node} refuses the rules of swarmd`,
  network_failed: (node) => `node ${node} cannot set up its networks`,
  daemon_failing: (node) => `a part of swarmd keeps failing on node ${node}`,
  host_check_failed: (node) => `node ${node} fails a host check`,
  former_swarm: (node) => `containers of a former swarm still run on node ${node}`,
  journal_damaged: (node) => `the write journal of node ${node} is damaged`,
};
const NOTES_MAX = 5;

/** Returns the rule for one fault code. The rule combines all of a node's faults with that code into one finding. */
export const createFaultRule =
  (code: keyof typeof TITLES) =>
  (node: Node, { now }: HealthContext): HealthFinding | undefined => {
    const faults = listNodeFaults(node, code);
    if (faults.length === 0) return undefined;
    const collect = (field: keyof NodeFault): string[] => [...new Set(faults.flatMap((fault) => fault[field] || []))];
    const title = TITLES[code](getNodeName(node));
    return {
      title,
      text: `${title}: ${collect('text').join('; ')}`,
      detail: collect('detail').join('; '),
      since: now,
      advice: collect('advice').join('. '),
    };
  };

/**
 * Returns notes for `swarm status` on optional features that nodes lack. Networks work without these features, and some
 * kernels cannot have them, so they cause no alert.
 */
export function buildDegradationNotes(nodes: readonly Node[]): string[] {
  const entries = nodes.flatMap((node) =>
    listNodeFaults(node, 'degraded').map(({ text, advice }) => ({
      name: getNodeName(node),
      words: `${text}. ${advice}`,
    })),
  );
  return [...Map.groupBy(entries, ({ words: message }) => message)]
    .slice(0, NOTES_MAX)
    .map(([message, group]) => `On ${formatShortList(group.map(({ name }) => name).sort())}, ${message}`);
}
