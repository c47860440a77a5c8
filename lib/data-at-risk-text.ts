/** Words for what the loss of a volume's host would cost. `swarm status` and the web UI share them. */
import { MINUTE, parseTime, type Millis } from './clock.js';
import { formatSpan } from './format.js';
import { formatShortList } from './short-list.js';

export const DATA_AT_RISK_TITLE = 'The loss of its host would cost a volume';

const SOURCES = { backup: 'backup', wal: 'WAL archive', standby: 'lagging standby' };

/** Why a backup does not outlive the volume's host, by its place. */
const GAPS: Partial<Record<string, string>> = {
  'same host': 'backup on the same host',
  'lost host': 'backup on a host that is down',
  planned: 'no backup yet',
};

/** Why a backup may lack writes from before it was made. Each text follows "since". */
export const BACKUP_CAVEATS = {
  memory: 'its program keeps writes in memory',
  sqlite_log: 'its SQLite file is mounted without its log',
  replaced: 'the backups are of the data that it had before',
};
export type BackupCaveat = keyof typeof BACKUP_CAVEATS;

/** A newer manager may know more of them. */
const isKnownCaveat = (caveat: string): caveat is BackupCaveat => Object.hasOwn(BACKUP_CAVEATS, caveat);

/** `span` is Infinity if it is unknown. */
export const describeWriteSpan = (span: Millis): string =>
  `${span === Infinity ? 'an unknown span' : span < MINUTE ? 'under a minute' : formatSpan(span)} of writes`;

interface VolumeRisk {
  volume: string;
  protection: keyof typeof SOURCES | 'none' | 'synchronous' | 'peers';
  saved_until: string;
  caveat: string;
  backup_place: string;
  label: string;
  needs_manager_backup: boolean;
}

function describeCost(risk: VolumeRisk, now: Millis): string {
  const { protection, saved_until, caveat, backup_place: place } = risk;
  const reason = isKnownCaveat(caveat) ? BACKUP_CAVEATS[caveat] : undefined;
  if (protection === 'none') return `everything (${GAPS[place] ?? reason ?? 'no backup'})`;
  if (risk.needs_manager_backup)
    return 'everything, unless you have a backup of the managers (its host is the only manager)';
  if (protection === 'synchronous') return 'nothing (synchronous standby)';
  if (protection === 'peers') return 'nothing (peers in its quorum group)';
  const span = saved_until === '' ? Infinity : now - parseTime(saved_until);
  const source = [SOURCES[protection], place.startsWith('another ') ? `on ${place}` : place].join(' ').trim();
  return `${describeWriteSpan(span)} (${source}${reason ? `, but ${reason}` : ''})`;
}

/** Returns one line for each cost, in the order of `risks`, with up to `maxNames` volumes. */
export const describeDataAtRisk = (risks: readonly VolumeRisk[], now: Millis, maxNames?: number): string[] =>
  [...Map.groupBy(risks, (risk) => describeCost(risk, now))].map(
    ([cost, group]) =>
      `${cost}: ${formatShortList(
        group.map(({ volume, label }) => label || volume),
        maxNames,
      )}`,
  );
