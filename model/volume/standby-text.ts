/**
 * Texts for users about the standby server of a PostgreSQL database, shared by the deploy plan, the CLI and the web UI.
 * The standby replays the primary's WAL on another node, and is "in sync" if it has every confirmed commit. Its state
 * is stored in `standby` of the primary's volume, where `waits_for` says why it is not in sync. Pure.
 */
import { formatDockerBytes } from '../../lib/human.js';
import type { Volume } from '../../proto/types.js';
import { isPromoting } from './activity.js';
import { isStandbyInSync, STANDBY_ROLE } from './standby.js';

export const STANDBY_EFFECTS = [
  `PostgreSQL gets the role ${STANDBY_ROLE}, a replication slot and two lines in pg_hba.conf. ` +
    'The managers set synchronous_standby_names, and max_slot_wal_keep_size if it is unlimited. It needs no restart',
  'a standby on another node gets a full copy of the database. Each commit then waits for a round trip to that node, and an fsync there',
];

export const STANDBY_REMOVAL = 'its standby is removed, so the database no longer fails over';

export function describeStandbyState(volume: Volume): string {
  if (isPromoting(volume)) return 'taking over';
  const state = isStandbyInSync(volume) ? 'in sync' : 'not in sync';
  return volume.standby?.waits_for ? `${state}: ${volume.standby.waits_for}` : state;
}

/**
 * Says how far the standby is behind. The leader records the lag in whole MiB, so 0 means "under 1 MiB" for a standby
 * that is in sync. For any other standby, which may not even be connected, 0 means unknown, and the result is "".
 */
export function describeStandbyLag(volume: Volume): string {
  const bytes = volume.standby?.lag_bytes ?? 0;
  if (bytes > 0) return `${formatDockerBytes(bytes)} of WAL`;
  return isStandbyInSync(volume) ? `under ${formatDockerBytes(2 ** 20)} of WAL` : '';
}

/** Warns about what a switchover would lose. */
export const listLogicalSlotWarnings = ({ name, standby }: Volume): string[] =>
  standby?.logical_slots.length
    ? [`a switchover of ${name} drops its logical replication slots: ${standby.logical_slots.join(', ')}`]
    : [];
