/** Shows in the trace what the managers believe about volumes and nodes. No rule reads it. */
import type { Commit } from '../../manager/store/types.js';
import type { Node, Volume } from '../../proto/types.js';

export const recordLines = ({ events }: Commit): string[] =>
  events.flatMap((event) => {
    if (event.action !== 'update') return [];
    if (event.kind === 'volume') return keepChanged(lineOf(event.old), lineOf(event.object));
    return event.kind === 'node' ? keepChanged(formatNode(event.old), formatNode(event.object)) : [];
  });

const keepChanged = (old: string, line: string): string[] => (old === line ? [] : [line]);

const formatNode = ({ id, status: { state, reason_code, host_reachable } }: Node): string =>
  `record: ${id} is ${[state, reason_code, host_reachable && 'its host answers'].filter(Boolean).join(', ')}`;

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
