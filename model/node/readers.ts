/**
 * Decides which workers may read the swarm's state, for proxies and monitors that should not run on managers. Such a
 * worker is called a reader node. The permission is a node label, for three reasons: a worker cannot set its own
 * labels, any Docker client of a manager can set them, and a constraint on the label can place those services.
 */
import type { Node } from '../../proto/types.js';

export const READER_LABEL = 'swarm-ts.api';
export const READER_VALUE = 'read';

/** Ignores the case of the value, as constraints do. */
export const allowsReads = (labels: Node['spec']['labels']): boolean =>
  labels[READER_LABEL]?.toLowerCase() === READER_VALUE;

/** Ignores whether the node is a worker or a manager, so that its reads continue while it is promoted or demoted. */
export const isReaderNode = (node: Node | undefined): boolean => node !== undefined && allowsReads(node.spec.labels);
