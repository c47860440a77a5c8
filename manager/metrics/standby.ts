/** The metrics about databases with `x-standby`. */
import { gauge, type Reading } from '../../lib/metrics.js';
import { isInSync, wantsStandby } from '../../model/volume/standby.js';
import type { Volume } from '../../proto/types.js';
import type { StoreView } from '../store/types.js';

const ofDatabases = (name: string, help: string, valueOf: (volume: Volume) => number | boolean | undefined) =>
  gauge(name, ['volume'], help, ({ volumes }: StoreView) =>
    [...volumes.values()].filter(wantsStandby).map((volume) => [{ volume: volume.id }, valueOf(volume) ?? 0]),
  );

export const STANDBY_METRICS: Reading<StoreView>[] = [
  ofDatabases('swarm_standby_in_sync', 'Whether a database with `x-standby` has a standby in sync', isInSync),
  ofDatabases(
    'swarm_standby_lag_bytes',
    'WAL that its standby has not flushed, rounded down to whole MiB; 0 if none is connected',
    ({ standby }) => standby?.lag_bytes,
  ),
  ofDatabases('swarm_standby_failovers', 'How many failovers its record counts', ({ standby }) => standby?.failovers),
  ofDatabases(
    'swarm_standby_switchovers',
    'How many switchovers its record counts',
    ({ standby }) => standby?.switchovers,
  ),
];
