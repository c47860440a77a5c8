/** The texts that describe a node in lists and filters. */
import type { NodeSummary } from '../../protocol/picture.js';
import { formatLabel } from '../map/arrange.js';
import { getNodeStatus } from '../ui/object-status.js';

export const ROLE_LABELS: Record<NodeSummary['role'], string> = {
  leader: 'Leader',
  manager: 'Manager',
  worker: 'Worker',
};

export const formatLabels = (labels: Record<string, string>): string[] =>
  Object.entries(labels)
    .map(([key, value]) => formatLabel(key, value))
    .sort();

/**
 * Returns the texts that the node filter searches. `word` is the label of the node's status. The leader is also found
 * as a manager.
 */
export const listNodeSearchTexts = (node: NodeSummary): string[] => [
  node.name,
  node.address,
  node.role === 'leader' ? 'leader manager' : node.role,
  getNodeStatus(node).word,
  ...formatLabels(node.labels),
];
