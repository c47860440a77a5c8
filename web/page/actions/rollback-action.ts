import type { WayBack } from '../../../proto/gen/swarm/v1/WayBack.js';
import type { WebUiAction } from '../../protocol/actions.js';

/**
 * Converts a rollback that the managers suggest (`WayBack`) to an action. The managers have already decided whether to
 * roll back one service or its whole stack.
 */
export const toRollbackAction = ({ stack, service, revision }: WayBack): WebUiAction =>
  stack ? { kind: 'roll-back-stack', stack } : { kind: 'roll-back', service, revision };
