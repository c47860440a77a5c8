import type { WayBack } from '../../../proto/gen/swarm/v1/WayBack.js';
import type { Action } from '../../protocol/actions.js';

/**
 * Converts a rollback that the managers suggest (`WayBack`) to an action. The managers have already decided whether to
 * roll back one service or its whole stack.
 */
export const actionOf = ({ stack, service, revision }: WayBack): Action =>
  stack ? { kind: 'roll-back-stack', stack } : { kind: 'roll-back', service, revision };
