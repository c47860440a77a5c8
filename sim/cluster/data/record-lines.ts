/** Shows in the trace what the managers believe about volumes. No rule reads it. */
import type { Commit } from '../../../manager/store/types.js';
import type { Volume } from '../../../proto/types.js';

export const recordLines = ({ events }: Commit): string[] =>
  events.flatMap((event) =>
    event.kind === 'volume' && event.action === 'update' && lineOf(event.old) !== lineOf(event.object)
      ? lineOf(event.object)
      : [],
  );

const lineOf = ({ id, node_id, generation, mark, missing, survey, operation, hold, standby, copies }: Volume): string =>
  [
    `record: ${id} on ${node_id} generation ${generation} ${mark.slice(-12)}`,
    missing !== 'present' && missing,
    survey !== 'done' && `survey ${survey}`,
    operation && `${operation.promotion === 'none' ? operation.kind : operation.promotion} ${operation.node_id}`,
    hold && 'held',
    standby && `standby ${standby.phase} ${standby.node_id} ${standby.waits_for.slice(0, 60)}`,
    ...copies.map((copy) => `${copy.node_id}:${copy.name} ${copy.state}`),
  ]
    .filter(Boolean)
    .join(', ');
