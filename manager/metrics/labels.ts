/** The Prometheus labels that identify a service or a node. */
import { STACK_LABEL } from '../../model/labels.js';
import { getNodeName } from '../../model/node/name.js';
import type { Node, Service } from '../../proto/types.js';

export const SERVICE_LABELS = ['service', 'stack'] as const;
export const getServiceLabels = ({ spec }: Service) => ({ service: spec.name, stack: spec.labels[STACK_LABEL] ?? '' });

/** Includes the id, since two hosts may have the same name. */
export const NODE_LABELS = ['node', 'node_id'] as const;
export const getNodeLabels = (node: Node) => ({ node: getNodeName(node), node_id: node.id });
