/**
 * Renders `swarm network verify`, which compares each node's network configuration with the desired state. A "fact" is
 * one compared item of that configuration.
 */
import { counted } from '../../lib/format.js';
import type { NodeNetworks } from '../../proto/gen/swarm/v1/NodeNetworks.js';
import { toApiJson, toTemplateValue } from '../../proto/api-json.js';
import { parseTemplate } from './template.js';
import { asLines } from './visible.js';

export const isAsItShouldBe = ({ missing, surplus, err }: NodeNetworks): boolean =>
  err === '' && missing.length + surplus.length === 0;

/** Returns the results for each node: as text, as JSON lines, or by a template. */
export function renderVerdicts(nodes: readonly NodeNetworks[], format: string): string {
  if (format === 'json') return lines(nodes.map((node) => JSON.stringify(apiForm(node))));
  if (format !== '') return lines(nodes.map((node) => toTemplateValue(node)).map(parseTemplate(format)));
  return asLines(nodes.flatMap((node) => [...describe(node), ...node.notes.map((line) => `  note: ${line}`)]));
}

/** Includes empty lists, for scripts that count their entries. */
const apiForm = (node: NodeNetworks): object => ({ Missing: [], Surplus: [], ...(toApiJson(node) as object) });

function describe(node: NodeNetworks): string[] {
  const { hostname, node_id, facts, missing, surplus, err } = node;
  const name = hostname || node_id;
  if (err !== '') return [`${name}: ${err}`];
  if (isAsItShouldBe(node)) return [`${name}: ok, ${counted(facts, 'fact')}`];
  return [
    `${name}: ${counted(missing.length + surplus.length, 'difference')}, of ${counted(facts, 'fact')}`,
    ...missing.map((line) => `  missing: ${line}`),
    ...surplus.map((line) => `  surplus: ${line}`),
  ];
}
const lines = (texts: readonly string[]): string => texts.map((text) => `${text}\n`).join('');
