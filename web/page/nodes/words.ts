import type { NodeSummary } from '../../protocol/picture.js';
import { labelText } from '../map/arrange.js';
import { standingOfNode } from '../ui/standing.js';

export const ROLES: Record<NodeSummary['role'], string> = { leader: 'Leader', manager: 'Manager', worker: 'Worker' };

export const labelsOf = (labels: Record<string, string>): string[] =>
  Object.entries(labels)
    .map(([key, value]) => labelText(key, value))
    .sort();

/** Returns the texts that the node filter searches. */
export const textsOfNode = (node: NodeSummary): string[] => [
  node.name,
  node.address,
  node.role === 'leader' ? 'leader manager' : node.role,
  standingOfNode(node).word,
  ...labelsOf(node.labels),
];
