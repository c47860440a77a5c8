import { swarmError } from '../../lib/errors.js';
import type { Network } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';

/** Throws USAGE or STACK_NAME_TAKEN unless the network belongs to the stack. */
export function ensureStackOwnsNetwork({ spec: { name, labels } }: Network, stack: string): void {
  const owner = labels[STACK_LABEL];
  if (owner === undefined) {
    const why = `network with name ${name} already exists, and belongs to no stack: declare it as external to use it`;
    throw swarmError('USAGE', { why });
  }
  if (owner !== stack) throw swarmError('STACK_NAME_TAKEN', { kind: 'network', name, owner });
}
