/** Turns the results of the volumes' backups into the entries of their backup set. Pure. */
import { must } from '../../../lib/assert.js';
import { findUnfinishedRestore } from '../../../model/stack/backup-health.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { hasCurrentArchive } from '../../../model/volume/restorable.js';
import type { MissingVolume } from '../../../proto/gen/swarm/v1/MissingVolume.js';
import type { SetVolume, StackOperation, VolumeOperation } from '../../../proto/types.js';
import { withBackupSetPolicy } from '../../data/backups/backup-plan.js';
import { findActiveSkip } from '../../data/backups/built-in/skips.js';
import type { StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { toBackupSetVolume } from './contents.js';
import { findEarlierBackup, findSharedDump, toMissingVolume } from './missing.js';
import { getStackRecord } from './record.js';
import { isOptionalVolume, listVolumesWithoutDefault } from './secondary-sets.js';

type CollectedResults = Pick<StackOperation, 'set' | 'volumes' | 'suspect' | 'warnings'>;

/**
 * `results` are in the order of the operation's volumes. The returned `volumes` also have the missing ones that an
 * earlier backup can stand in for.
 */
export function collectVolumeResults(
  view: StoreView,
  operation: StackOperation,
  results: readonly VolumeOperation[],
  time: string,
): CollectedResults {
  const { stack } = operation.set;
  const ended = operation.volumes.map((volume, index) => ({ volume, result: must(results[index], 'a result') }));
  const succeeded = ended.filter(({ result }) => result.state === 'succeeded');
  const stored = succeeded.map(({ volume, result: { backup, bytes } }) => ({
    ...volume,
    // The backup has found out whether it is a single file.
    host_folder: view.volumes.get(volume.id)?.host_folder ?? volume.host_folder,
    bytes,
    backup: must(backup, 'the backup of a volume'),
  }));
  // A stopped member of a clustered database has stored its files instead of a dump, and they suit no other member.
  const dumped = stored.filter(({ id }) => {
    const record = view.volumes.get(id);
    return record && withBackupSetPolicy(view, record).policy.backup?.method === 'dump';
  });
  const own = stored.map((volume) => {
    const { backup, bytes } = findSharedDump(view, volume, dumped) ?? volume;
    return { ...volume, backup, bytes };
  });
  const missing = [
    ...operation.set.missing_volumes,
    ...ended.flatMap(({ volume, result }) =>
      result.state === 'succeeded' || isOptionalVolume(view, stack, volume)
        ? []
        : toMissingVolume(volume, result.message),
    ),
  ].map((each) => findSubstitute(view, each, { dumped, time }));
  const suspectWarnings = succeeded
    .filter(({ result }) => result.suspect)
    .map(({ volume }) => `the data in the volume ${formatRecordName(volume)} has shrunk or was replaced`);
  if (
    !operation.accept &&
    findUnfinishedRestore(getStackRecord(view, stack), listStackServices(view, stack), view.tasks)
  )
    suspectWarnings.unshift('a restore has not finished, so the volumes may have data from different times');
  // A default set has such a volume only if a WAL archive can take it to the set's moment.
  const withoutDefault = listVolumesWithoutDefault(view, stack);
  const databases = withoutDefault.flatMap((volume) => {
    const earlier = hasCurrentArchive(volume) && findEarlierBackup(view, volume, time);
    return earlier ? { ...toBackupSetVolume(view, volume), backup: earlier.backup, bytes: earlier.bytes } : [];
  });
  const others = withoutDefault.filter(({ id }) => !databases.some((database) => database.id === id));
  const set = {
    ...operation.set,
    uncovered: [
      ...operation.set.uncovered,
      ...others.map((volume) => toMissingVolume(volume, `${formatRecordName(volume)} gets no default backups`)),
    ],
    time,
    suspect: suspectWarnings.length > 0,
    bytes: own.reduce((sum, { bytes }) => sum + bytes, 0),
    missing_volumes: missing.map((each) => each.missing),
    base_sets: [...new Set(succeeded.map(({ result }) => result.base_set).filter(Boolean))],
  };
  return {
    set,
    volumes: [...own, ...databases, ...missing.flatMap(({ entry }) => entry ?? [])],
    suspect: set.suspect || missing.length > 0,
    warnings: [...suspectWarnings, ...(succeeded[0]?.result.warnings ?? [])],
  };
}

function findSubstitute(
  view: StoreView,
  lacked: MissingVolume,
  { dumped, time }: { dumped: readonly SetVolume[]; time: string },
): { missing: MissingVolume; entry?: SetVolume } {
  const record = view.volumes.get(lacked.id);
  if (!record) return { missing: lacked };
  const missing = { ...lacked, is_skipped: findActiveSkip(record) !== undefined };
  const entry = toBackupSetVolume(view, record);
  const shared = findSharedDump(view, entry, dumped);
  const substitute = shared ? { ...shared, time } : findEarlierBackup(view, record, time);
  if (!substitute) return { missing };
  const { backup, bytes } = substitute;
  return { missing: { ...missing, backup_time: substitute.time }, entry: { ...entry, backup, bytes } };
}
