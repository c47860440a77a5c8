import type { WayBack } from '../../../proto/gen/swarm/v1/WayBack.js';
import type { WebUiAction } from '../../protocol/actions.js';

/**
 * Converts a rollback that the managers suggest as the remedy for a problem (`WayBack`) to the action of a button in
 * the web UI. The suggestion has a `stack` if the whole stack should be rolled back. Otherwise it names one service,
 * and the `revision` to return to.
 */
export const toRollbackAction = ({ stack, service, revision }: WayBack): WebUiAction =>
  stack ? { kind: 'roll-back-stack', stack } : { kind: 'roll-back', service, revision };
