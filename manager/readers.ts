/**
 * Decides which workers may read the swarm, for proxies and monitors that should not run on managers. A label of the
 * node allows it: only managers set labels, every client can, and a constraint on it places those services.
 */
import type { Node } from '../proto/types.js';
import { roleOf } from './members/role.js';

export const READER_LABEL = 'swarm-ts.api';
export const READER_VALUE = 'read';

/** Ignores the case of the value, as constraints do. */
export const allowsReads = (labels: Node['spec']['labels']): boolean =>
  labels[READER_LABEL]?.toLowerCase() === READER_VALUE;

export const isReader = (node: Node | undefined): boolean =>
  node !== undefined && roleOf(node) === 'worker' && allowsReads(node.spec.labels);
