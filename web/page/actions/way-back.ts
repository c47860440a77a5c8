import type { WayBack } from '../../../proto/gen/swarm/v1/WayBack.js';
import type { Action } from '../../protocol/actions.js';

/** The managers decide whether a service goes back, or its whole stack. */
export const actionOf = ({ stack, service, revision }: WayBack): Action =>
  stack ? { kind: 'roll-back-stack', stack } : { kind: 'roll-back', service, revision };
