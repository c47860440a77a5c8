/** The Prometheus labels that identify a service or a node. */
import { STACK_LABEL } from '../../model/labels.js';
import { nodeName } from '../../model/node/name.js';
import type { Node, Service } from '../../proto/types.js';

export const SERVICE = ['service', 'stack'] as const;
export const serviceLabels = ({ spec }: Service) => ({ service: spec.name, stack: spec.labels[STACK_LABEL] ?? '' });

/** Includes the id, since two hosts may have the same name. */
export const NODE = ['node', 'node_id'] as const;
export const nodeLabels = (node: Node) => ({ node: nodeName(node), node_id: node.id });
