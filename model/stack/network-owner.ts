import { swarmError } from '../../lib/errors.js';
import type { Network } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';

/**
 * Checks that an existing network belongs to the stack that declares it. Throws USAGE if it belongs to no stack, and
 * STACK_NAME_TAKEN if it belongs to another.
 */
export function ensureStackOwnsNetwork({ spec: { name, labels } }: Network, stack: string): void {
  const owner = labels[STACK_LABEL];
  if (owner === undefined) {
    const why = `network with name ${name} already exists, and belongs to no stack: declare it as external to use it`;
    throw swarmError('USAGE', { why });
  }
  if (owner !== stack) throw swarmError('STACK_NAME_TAKEN', { kind: 'network', name, owner });
}
