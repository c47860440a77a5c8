/**
 * The metrics about PostgreSQL databases that have a standby server (`x-standby` in the stack file). The standby's
 * state (its "record") is stored with the database's volume. A standby is "in sync" if it has every confirmed commit.
 */
import { defineGauge, type ScrapedMetric } from '../../lib/metrics.js';
import { isStandbyInSync, shouldHaveStandby } from '../../model/volume/standby.js';
import type { Volume } from '../../proto/types.js';
import type { StoreView } from '../store/types.js';

const createStandbyGauge = (name: string, help: string, getValue: (volume: Volume) => number | boolean | undefined) =>
  defineGauge(name, ['volume'], help, ({ volumes }: StoreView) =>
    [...volumes.values()].filter(shouldHaveStandby).map((volume) => [{ volume: volume.id }, getValue(volume) ?? 0]),
  );

export const STANDBY_METRICS: ScrapedMetric<StoreView>[] = [
  createStandbyGauge(
    'swarm_standby_in_sync',
    'Whether a database with `x-standby` has a standby in sync',
    isStandbyInSync,
  ),
  createStandbyGauge(
    'swarm_standby_lag_bytes',
    'WAL that its standby has not flushed, rounded down to whole MiB; 0 if none is connected',
    ({ standby }) => standby?.lag_bytes,
  ),
  createStandbyGauge(
    'swarm_standby_failovers',
    'How many failovers its record counts',
    ({ standby }) => standby?.failovers,
  ),
  createStandbyGauge(
    'swarm_standby_switchovers',
    'How many switchovers its record counts',
    ({ standby }) => standby?.switchovers,
  ),
];
