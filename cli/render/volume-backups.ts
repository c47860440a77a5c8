/**
 * Renders the lists of `swarm volume backups`: the backup state of each volume, and the snapshots in backup
 * repositories. A target is a place that stores backups, with a repository for each volume. A backup is `suspect` if it
 * was empty or had shrunk, and then does not count as good. A "span" is a period to any moment of which PostgreSQL can
 * be restored from its archived WAL.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatWait } from '../../lib/format.js';
import { getBackupActivity } from '../../model/volume/activity.js';
import {
  listManagersBackupProblems,
  listVolumeBackupProblems,
  type BackupProblem,
} from '../../model/volume/backup-health.js';
import { BUILT_IN_TARGET } from '../../model/volume/built-in.js';
import { listDoubtKinds, type DoubtKind } from '../../model/volume/doubts.js';
import { formatVolumeRef, type NodeNameLookup } from '../../model/volume/refs.js';
import { MANAGERS_VOLUME_ID } from '../../model/volume/repository.js';
import { computeArchiveLag, getRestorableSpan } from '../../model/volume/restorable.js';
import { roundUpToSecond, formatSpans, truncateToSecond, type RestorableSpan } from '../../model/volume/spans.js';
import { computeDailyUpload } from '../../model/volume/uploads.js';
import type { BackupRepository } from '../../proto/gen/swarm/v1/BackupRepository.js';
import type { BackupSnapshot } from '../../proto/gen/swarm/v1/BackupSnapshot.js';
import type { BackupStatus, BackupTarget, Volume } from '../../proto/types.js';
import { formatDockerBytes, formatHumanDuration, compareNaturally } from '../../lib/human.js';
import { renderList, type ListColumn } from './list.js';

/** The backup state of one volume, or of the backups of the managers' own cluster state in one backup target. */
export interface BackupStateRow {
  name: string;
  target: string;
  schedule: string;
  status: BackupStatus;
  problems: BackupProblem[];
  /**
   * Reasons to doubt that the volume has the right data, for example because its data is gone from its node, or another
   * node may have newer data. A backup of such a volume may contain the wrong data.
   */
  doubts: DoubtKind[];
  /** The state to show if there is no problem and no doubt. */
  note: string;
  /** The time of the last good default backup, if those go on beside the `x-backup`. */
  lastDefault?: string;
}

/** Returns the problem as sentences, with its advice. */
export const formatBackupProblem = ({ text, advice }: BackupProblem): string => (advice ? `${text}. ${advice}` : text);

export function toBackupStateRows(
  volumes: readonly Volume[],
  targets: readonly BackupTarget[],
  names: NodeNameLookup,
  now: Millis,
): BackupStateRow[] {
  const volumeRows = volumes.flatMap((volume): BackupStateRow[] => {
    const { id: name, policy, backup_status: status } = volume;
    const problems = listVolumeBackupProblems(
      volume,
      now,
      status.suspect ? formatVolumeRef(volume, volumes, names) : name,
    );
    if (!policy.backup && status.last_good_at === '' && problems.length === 0) return [];
    const { target = '', schedule: ownSchedule = '' } = policy.backup ?? {};
    const schedule = ownSchedule || (volume.stacks.length > 0 ? 'with its stack' : '');
    return [
      {
        name,
        target,
        schedule,
        status,
        problems,
        doubts: listDoubtKinds(volume),
        note: describeBackupState(volume),
        lastDefault: volume.secondary?.status.last_good_at ?? '',
      },
    ];
  });
  const managerRows = targets.flatMap((target): BackupStateRow[] => {
    const { name, managers_schedule: schedule } = target.spec;
    const { managers_status: status } = target;
    const problems = listManagersBackupProblems(target, now);
    const note = status.last_good_at === '' ? 'none yet' : 'ok';
    return schedule === ''
      ? []
      : [{ name: MANAGERS_VOLUME_ID, target: name, schedule, status, problems, doubts: [], note }];
  });
  return [...volumeRows.sort((a, b) => compareNaturally(a.name, b.name)), ...managerRows];
}

function describeBackupState(volume: Volume): string {
  const { operation, in_use, policy, backup_status: status } = volume;
  if (operation && getBackupActivity(volume).kind !== 'idle') return `${operation.kind} runs`;
  if (!in_use) return 'unused';
  if (!policy.backup) return 'off';
  if (status.given_up !== '') return 'round given up';
  return status.last_good_at === '' ? 'none yet' : 'ok';
}

const formatAge = (time: string, now: Millis): string =>
  time === '' ? 'never' : `${formatHumanDuration(now - parseTime(time))} ago`;

const formatSpanStart = (span: RestorableSpan | undefined): string => (span ? roundUpToSecond(span.from) : '');
const formatLag = (lag: Millis | undefined): string => (lag === undefined ? '' : formatWait(lag));

function formatDailyUpload(status: BackupStatus): string {
  const bytes = computeDailyUpload(status);
  return bytes === undefined ? '' : formatDockerBytes(bytes);
}

export function renderBackupStates(states: readonly BackupStateRow[], format: string, now: Millis): string {
  const timeColumn = (
    key: string,
    header: string,
    field: 'last_good_at' | 'tested_at',
  ): ListColumn<BackupStateRow> => ({
    key,
    header,
    value: ({ status }) => status[field],
    cell: ({ status }) => formatAge(status[field], now),
  });
  // Scripts read this table, so the columns about WAL and uploads come last, and appear only if they have a value.
  const hasUploads = states.some(({ status }) => computeDailyUpload(status) !== undefined);
  const hasWalArchive = states.some(({ status }) => status.archive);
  const columns: ListColumn<BackupStateRow>[] = [
    { key: 'Volume', header: 'VOLUME', value: ({ name }) => name },
    { key: 'Target', header: 'TARGET', value: ({ target }) => target },
    { key: 'Schedule', header: 'SCHEDULE', value: ({ schedule }) => schedule },
    timeColumn('LastGood', 'LAST GOOD', 'last_good_at'),
    {
      key: 'Size',
      header: 'SIZE',
      value: ({ status }) => (status.last_good_at ? formatDockerBytes(status.last_bytes) : ''),
    },
    timeColumn('Tested', 'TESTED', 'tested_at'),
    {
      key: 'State',
      header: 'STATE',
      value: ({ problems, doubts, note }) => [...doubts, ...problems.map(({ kind }) => kind)].join(', ') || note,
    },
    {
      key: 'RestorableFrom',
      header: 'RESTORABLE FROM',
      value: ({ status }) => getRestorableSpan(status)?.from ?? '',
      cell: ({ status }) => formatSpanStart(getRestorableSpan(status)),
      extra: !hasWalArchive,
    },
    {
      key: 'RestorableUntil',
      header: 'UNTIL',
      value: ({ status }) => getRestorableSpan(status)?.until ?? '',
      extra: true,
    },
    {
      key: 'Lag',
      header: 'LAG',
      value: ({ status }) => formatLag(computeArchiveLag(status, now)),
      extra: !hasWalArchive,
    },
    { key: 'Upload', header: 'UPLOAD/DAY', value: ({ status }) => formatDailyUpload(status), extra: !hasUploads },
    {
      key: 'LastDefault',
      header: 'LAST DEFAULT BACKUP',
      value: ({ lastDefault = '' }) => lastDefault,
      cell: ({ lastDefault }) => (lastDefault ? formatAge(lastDefault, now) : ''),
      extra: !states.some(({ lastDefault }) => lastDefault),
    },
    {
      key: 'Error',
      header: 'ERROR',
      value: ({ problems }) => problems.map(({ text }) => text).join('; '),
      extra: true,
    },
    { key: 'Repository', header: 'REPOSITORY', value: ({ status }) => status.repository, extra: true },
  ];
  return renderList(states, columns, { format, quiet: false });
}

/** Returns the lines below the table of backups, which show the periods that can be restored. */
export const formatRestorableSpans = (
  repositories: readonly BackupRepository[],
  showsClusterAndVolume: boolean,
): string[] =>
  repositories.flatMap(({ cluster_id, volume_id, spans }) =>
    spans.map(
      (span) => `Restorable${showsClusterAndVolume ? ` (${volume_id} of ${cluster_id})` : ''} ${formatSpans([span])}`,
    ),
  );

type SnapshotRow = BackupSnapshot & { of: BackupRepository };

/**
 * Renders the table of backups. Optional columns show the swarm and the volume that each backup came from. A backup of
 * the kind 'upload' contains the managers' cluster state.
 */
export function renderSnapshots(
  repositories: readonly BackupRepository[],
  { format, withOrigin: showsClusterAndVolume }: { format: string; withOrigin: boolean },
  now: Millis,
): string {
  const hasSuspect = repositories.some(({ backups }) => backups.some(({ suspect }) => suspect));
  const hasBothTargets = new Set(repositories.map(({ address }) => address.startsWith(BUILT_IN_TARGET))).size > 1;
  const columns: ListColumn<SnapshotRow>[] = [
    {
      key: 'Cluster',
      header: 'CLUSTER',
      value: ({ of: repository }) => repository.cluster_id,
      extra: !showsClusterAndVolume,
    },
    {
      key: 'Volume',
      header: 'VOLUME',
      value: ({ of: repository }) => repository.volume_id,
      extra: !showsClusterAndVolume,
    },
    { key: 'ID', header: 'SNAPSHOT', value: ({ id }) => id, cell: ({ id }) => id.slice(0, 8) },
    { key: 'Time', header: 'TIME', value: ({ time }) => time, cell: ({ time }) => truncateToSecond(time) },
    { key: 'Age', header: 'AGE', value: ({ time }) => formatHumanDuration(now - parseTime(time)) },
    { key: 'Kind', header: 'KIND', value: ({ kind }) => (kind === 'upload' ? 'managers' : kind) },
    { key: 'Size', header: 'SIZE', value: ({ bytes }) => formatDockerBytes(bytes) },
    { key: 'Node', header: 'NODE', value: ({ node }) => node },
    { key: 'State', header: 'STATE', value: ({ suspect }) => (suspect ? 'suspect' : 'good'), extra: !hasSuspect },
    {
      key: 'Restorable',
      header: 'RESTORABLE',
      value: ({ of: repository }) => repository.spans.map(({ from, until }) => `${from}/${until}`).join(','),
      extra: true,
    },
    {
      key: 'Repository',
      header: 'REPOSITORY',
      value: ({ of: repository }) => repository.address,
      extra: !hasBothTargets,
    },
  ];
  const rows = repositories
    .toSorted((a, b) => compareNaturally(a.address, b.address))
    .flatMap((repository) => repository.backups.map((backup) => ({ ...backup, of: repository })));
  return renderList(rows, columns, { format, quiet: false });
}
