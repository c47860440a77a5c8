/**
 * How the cluster's backups are stored as restic snapshots: restic's host name field holds a snapshot's status, and
 * tags hold its metadata. A "backup set" (`set` in names and tags) is the backup of a whole stack. A backup target,
 * such as an S3 bucket, holds one repository for each volume, and an "index" repository whose snapshots list the
 * others. docs/internals/volumes.md describes the format for users. Pure.
 */
import { parseTime, formatRfc3339 } from '../../lib/clock.js';
import type { BaseBackup, RetainedBackupSets, BackupSetTags, StoredBackup } from '../../model/volume/calls/backup.js';
import type { RepositoryName } from '../../model/volume/repository.js';
import type { BackupRetention } from '../../proto/types.js';

/** A snapshot, as `restic snapshots --json` prints it. */
export interface ResticSnapshot {
  id: string;
  time: string;
  hostname?: string;
  tags?: string[];
  /** The snapshot from which this snapshot was rewritten. */
  original?: string;
  summary?: { total_bytes_processed?: number; backup_end?: string };
}

/**
 * A snapshot counts as a backup only once the leader has confirmed it. The status is the host name rather than a tag,
 * because restic needs an exclusive lock to change a tag, so any other lock would fail the backup.
 */
export const CONFIRMED_HOST = 'confirmed';
export const UNCONFIRMED_HOST = 'unconfirmed';
/** The backup is complete, but too small to be trusted. */
export const SUSPECT_HOST = 'suspect';
/** A batch of PostgreSQL WAL files. It needs no confirmation, since each batch must continue the previous ones. */
export const ARCHIVE_HOST = 'archive';

/**
 * The path of the data in a snapshot, by the kind of backup: a volume's files, a database dump, a PostgreSQL base
 * backup, the managers' state (`upload`), or the archive of a backup set.
 */
export const SNAPSHOT_PATHS = {
  files: '/data',
  dump: '/dump',
  base: '/base.tar',
  upload: '/managers.backup',
  set: '/set.tar',
} as const;

const isBackupKind = (text: string): text is StoredBackup['kind'] => Object.hasOwn(SNAPSHOT_PATHS, text);

/** Returns the options that give a snapshot tags of the form NAME=VALUE. restic would split a value at commas. */
export const toTagOptions = (tags: Record<string, string | number>): string[] =>
  Object.entries(tags).flatMap(([name, value]) => [
    '--tag',
    `${name}=${String(value).replace(/[%,\s]/g, encodeURIComponent)}`,
  ]);

export function getSnapshotTag({ tags = [] }: ResticSnapshot, name: string): string {
  const value = tags.find((tag) => tag.startsWith(`${name}=`))?.slice(name.length + 1) ?? '';
  return value.replace(/(%[\dA-F]{2})+/g, (code) => Buffer.from(code.replaceAll('%', ''), 'hex').toString());
}

/** Returns the confirmed backups, oldest first. `withSuspect` also includes the suspect backups. */
export function toStoredBackups(snapshots: readonly ResticSnapshot[], { withSuspect = false } = {}): StoredBackup[] {
  const backups = snapshots.flatMap((snapshot): StoredBackup[] => {
    const kind = getSnapshotTag(snapshot, 'kind');
    const suspect = withSuspect && snapshot.hostname === SUSPECT_HOST;
    if ((snapshot.hostname !== CONFIRMED_HOST && !suspect) || !isBackupKind(kind)) return [];
    const time = formatRfc3339(parseTime(snapshot.time));
    /**
     * The snapshot may also hold a list of the files that deploys have copied into the volume ("seeded" files). The tag
     * `project` has the size of that list, which does not count as the volume's data.
     */
    const seedBytes = Number(getSnapshotTag(snapshot, 'project')) || 0;
    const bytes = (snapshot.summary?.total_bytes_processed ?? seedBytes) - seedBytes;
    /**
     * The version of the volume's data. It rises when the data is replaced, or another node's copy becomes
     * authoritative.
     */
    const generation = Number(getSnapshotTag(snapshot, 'generation'));
    return [
      {
        snapshot: snapshot.id,
        time,
        kind,
        bytes,
        node: getSnapshotTag(snapshot, 'node'),
        generation,
        ...(suspect && { suspect }),
        ...(seedBytes > 0 && { seedBytes }),
        ...(getSnapshotTag(snapshot, 'chain') !== '' && { base: parseBaseBackup(snapshot) }),
        ...(getSnapshotTag(snapshot, 'path') !== '' && { dataPath: getSnapshotTag(snapshot, 'path') }),
        ...(getSnapshotTag(snapshot, 'set.id') !== '' && { set: parseBackupSetTags(snapshot) }),
      },
    ];
  });
  return backups.sort((a, b) => parseTime(a.time) - parseTime(b.time));
}

export const toSetTagOptions = (backupSet: BackupSetTags | undefined): string[] =>
  Object.entries(backupSet ?? {}).flatMap(([name, value]) => toTagOptions({ [`set.${name}`]: value }));

function parseBackupSetTags(snapshot: ResticSnapshot): BackupSetTags {
  const names = (snapshot.tags ?? []).flatMap((tag) => /^set\.(\w+)=/.exec(tag)?.[1] ?? []);
  return {
    id: '',
    stack: '',
    ...Object.fromEntries(names.map((name) => [name, getSnapshotTag(snapshot, `set.${name}`)])),
  };
}

/**
 * Whether the snapshot must be kept, because it is a volume's part of a backup set that may still exist. `retainedSets`
 * lists the remaining backup sets of only one stack. The backup sets of all other stacks are assumed to exist.
 */
export function isPinned(snapshot: ResticSnapshot, retainedSets: RetainedBackupSets | undefined): boolean {
  const { id, stack } = parseBackupSetTags(snapshot);
  return (
    id !== '' &&
    getSnapshotTag(snapshot, 'kind') !== 'set' &&
    (retainedSets?.stack !== stack || retainedSets.ids.includes(id))
  );
}

/**
 * Reads the metadata of a PostgreSQL base backup. `chain` identifies the unbroken WAL history that the backup belongs
 * to, and `first` is the first WAL segment that it needs. `system` is the database's system identifier, and `folder` is
 * its data directory.
 */
function parseBaseBackup(snapshot: ResticSnapshot): BaseBackup {
  const getTag = (name: keyof BaseBackup): string => getSnapshotTag(snapshot, name);
  const ended = formatRfc3339(parseTime(snapshot.summary?.backup_end ?? snapshot.time));
  return {
    chain: getTag('chain'),
    first: getTag('first'),
    version: getTag('version'),
    system: getTag('system'),
    folder: getTag('folder'),
    ...(getTag('libc') !== '' && { libc: getTag('libc') }),
    ended,
  };
}

/** Returns the distinct repositories that the snapshots of a target's index name. */
export function toRepositoryNames(snapshots: readonly ResticSnapshot[]): RepositoryName[] {
  const names = snapshots
    .map((snapshot) => ({
      clusterId: getSnapshotTag(snapshot, 'cluster'),
      volumeId: getSnapshotTag(snapshot, 'volume'),
    }))
    .filter(({ clusterId, volumeId }) => clusterId !== '' && volumeId !== '');
  return [...new Map(names.map((name) => [JSON.stringify(name), name])).values()];
}

/**
 * Returns the expired base backups that must be kept anyway: the first backup of each chain (unbroken WAL history), if
 * an older backup is kept. No other chain's WAL covers that period, so removing the backup would leave a gap in the
 * restorable time range.
 */
export function findExpiredChainStarts(backups: readonly StoredBackup[], expired: ReadonlySet<string>): string[] {
  const oldestKept = backups.findIndex(({ snapshot }) => !expired.has(snapshot));
  const fromOldestKept = oldestKept < 0 ? [] : backups.slice(oldestKept);
  return fromOldestKept
    .filter(
      ({ base }, index) => base && fromOldestKept.findIndex((other) => other.base?.chain === base.chain) === index,
    )
    .map(({ snapshot }) => snapshot)
    .filter((snapshot) => expired.has(snapshot));
}

const PERIODS = ['last', 'hourly', 'daily', 'weekly', 'monthly', 'yearly'] as const;

/**
 * Returns the options of `restic forget` that apply `keep` to the snapshots of each host name. An empty list means that
 * all snapshots are kept.
 */
export function toKeepOptions(keep: BackupRetention): string[] {
  const counts = PERIODS.flatMap((period) => (keep[period] > 0 ? [`--keep-${period}`, String(keep[period])] : []));
  return counts.length === 0 ? [] : ['--group-by', 'host', ...counts];
}
