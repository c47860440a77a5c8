/**
 * Renders `swarm network verify`, which compares each node's network configuration with the desired state. For each
 * node, `facts` is the number of compared items, `missing` lists the desired items that the node lacks, and `surplus`
 * the items that it should not have. `err` says why the node could not be checked, or is "".
 */
import { formatCount } from '../../lib/format.js';
import type { NodeNetworks } from '../../proto/gen/swarm/v1/NodeNetworks.js';
import { toApiJson, toTemplateValue } from '../../proto/api-json.js';
import { parseTemplate } from './template.js';
import { joinLines } from './escape.js';

export const isNetworkStateCorrect = ({ missing, surplus, err }: NodeNetworks): boolean =>
  err === '' && missing.length + surplus.length === 0;

/** Returns the results for each node: as text, as JSON lines, or by a template. */
export function renderNetworkVerification(nodes: readonly NodeNetworks[], format: string): string {
  if (format === 'json') return joinRawLines(nodes.map((node) => JSON.stringify(toJsonResult(node))));
  if (format !== '') return joinRawLines(nodes.map((node) => toTemplateValue(node)).map(parseTemplate(format)));
  return joinLines(
    nodes.flatMap((node) => [...describeNodeResult(node), ...node.notes.map((line) => `  note: ${line}`)]),
  );
}

/** Includes empty lists, for scripts that count their entries. */
const toJsonResult = (node: NodeNetworks): object => ({ Missing: [], Surplus: [], ...(toApiJson(node) as object) });

function describeNodeResult(node: NodeNetworks): string[] {
  const { hostname, node_id, facts, missing, surplus, err } = node;
  const name = hostname || node_id;
  if (err !== '') return [`${name}: ${err}`];
  if (isNetworkStateCorrect(node)) return [`${name}: ok, ${formatCount(facts, 'fact')}`];
  return [
    `${name}: ${formatCount(missing.length + surplus.length, 'difference')}, of ${formatCount(facts, 'fact')}`,
    ...missing.map((line) => `  missing: ${line}`),
    ...surplus.map((line) => `  surplus: ${line}`),
  ];
}
const joinRawLines = (texts: readonly string[]): string => texts.map((text) => `${text}\n`).join('');
