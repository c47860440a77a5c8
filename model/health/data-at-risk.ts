/** Says for each volume how much the loss of its host would cost now, by the fallback that a recovery would use. */
import { formatRfc3339, type Millis } from '../../lib/clock.js';
import { compareNaturally } from '../../lib/human.js';
import type { DataAtRisk } from '../../proto/gen/swarm/v1/DataAtRisk.js';
import type { ServiceSpec, Volume } from '../../proto/types.js';
import { findOnlyManager, hasCurrentWorkerCopy } from '../node/worker-copies.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { findLatestBackupAge, type BackupAge } from '../volume/backup-age.js';
import { findBackupPlace, isBackupReachable, isBuiltIn, type BackupPlace } from '../volume/built-in.js';
import { isDisposableVolume, listDataVolumes } from '../volume/default-copies.js';
import { isTrueCopyLost, listFallbacks, type VolumeFallback } from '../volume/fallbacks.js';
import { findRecordLabel, hasTaskData } from '../volume/host-folder.js';
import { findMembership, listMemberVolumes } from '../volume/membership.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { createNodeNameLookup } from '../volume/refs.js';
import { getRestorableSpan } from '../volume/restorable.js';
import { selectNewestBackups } from '../volume/secondary-backups.js';
import type { HealthContext, HealthView } from './problem.js';

/** Returns the worst first, and logs and caches last. A volume that is lost already is a problem, and is left out. */
export function listDataAtRisk({ view }: Pick<HealthContext, 'view'>): DataAtRisk[] {
  const [nodeNames, keyNodeId] = [createNodeNameLookup(view), findOnlyNodeWithKeys(view)];
  const disposableNames = listDisposableVolumes(Array.from(view.services.values(), ({ spec }) => spec));
  const isDisposable = ({ name, policy }: Volume): boolean => disposableNames.has(name) || policy.on_loss === 'empty';
  return [...view.volumes.values()]
    .filter((volume) => volume.in_use && hasTaskData(volume) && !volume.has_driver && !isTrueCopyLost(volume, view))
    .map((volume) => assessVolume(selectSurvivingBackups(volume, view), view))
    .sort(
      (a, b) =>
        Number(isDisposable(a.volume)) - Number(isDisposable(b.volume)) ||
        Number(b.protection === 'none') - Number(a.protection === 'none') ||
        Number(a.asOf > b.asOf) - Number(a.asOf < b.asOf) ||
        compareNaturally(a.volume.id, b.volume.id),
    )
    .map(({ volume, protection, asOf, age, place = '' }) => ({
      volume: volume.id,
      node: nodeNames.get(volume.node_id) ?? '',
      protection,
      saved_until: formatKnownTime(asOf),
      caveat: age?.caveat ?? '',
      backup_at: age && age.caveat !== 'replaced' ? formatKnownTime(age.takenAt) : '',
      backup_place: place,
      label: findRecordLabel(volume) ?? '',
      needs_manager_backup: place === 'another host' && volume.node_id === keyNodeId,
    }));
}

function listDisposableVolumes(specs: readonly ServiceSpec[]): Set<string> {
  const sources = specs.flatMap((spec) =>
    listLocalVolumes(spec.task_template).filter((source) => isDisposableVolume(buildFirstSlotTask(spec), source)),
  );
  return new Set(sources).difference(listDataVolumes(specs));
}

/** Returns the id of the node whose loss would leave nobody who can open the default backups. */
function findOnlyNodeWithKeys(view: HealthView): string | undefined {
  const isSaved = [...view.backupTargets.values()].some(({ managers_status }) => managers_status.last_good_at !== '');
  return isSaved || hasCurrentWorkerCopy(view) ? undefined : findOnlyManager(view)?.id;
}

const formatKnownTime = (time: Millis): string => (Number.isFinite(time) ? formatRfc3339(time) : '');

interface VolumeAssessment {
  volume: Volume;
  protection: DataAtRisk['protection'];
  asOf: Millis;
  /** Unset if a standby or peers protect it better than a backup. */
  age?: BackupAge | undefined;
  place?: BackupPlace | 'lost host' | 'planned' | undefined;
}

/** A secondary backup on the volume's own host would be lost with it. */
const selectSurvivingBackups = (volume: Volume, { nodes }: HealthView): Volume =>
  selectNewestBackups(volume, { get: (id) => (id === volume.node_id ? undefined : nodes.get(id)) });

function assessVolume(volume: Volume, view: HealthView): VolumeAssessment {
  if (isProtectedByPeers(volume, view)) return { volume, protection: 'peers', asOf: Infinity };
  const fallback = listFallbacks(volume, view).find(({ kind }) => kind === 'standby' || kind === 'backup');
  const protection = classifyProtection(volume, fallback);
  if (fallback?.kind === 'standby') return { volume, protection, asOf: fallback.asOf };
  const [age, place] = [findLatestBackupAge(volume, view), locateBackup(volume, view)];
  if (place === 'same host' || place === 'planned') return { volume, protection: 'none', asOf: -Infinity, age, place };
  return { volume, protection, asOf: fallback?.asOf ?? -Infinity, age, place };
}

function locateBackup({ backup_status: status, node_id, policy }: Volume, view: HealthView): VolumeAssessment['place'] {
  if (!isBackupReachable(status, view.nodes)) return 'lost host';
  // Another volume's backup, or one of another swarm, has filled it.
  if (status.last_good_at === '' && status.restored) return isBuiltIn(status.restored) ? 'planned' : 'off site';
  if (status.last_good_at === '') return isBuiltIn(policy.backup) && !status.skip ? 'planned' : undefined;
  const live = status.holder_ids.filter((id) => view.nodes.get(id)?.status.state === 'ready');
  return findBackupPlace(live.length > 0 ? { ...status, holder_ids: live } : status, node_id);
}

/**
 * Whether a majority of the volume's quorum group would outlive its host, and so have every confirmed write. A group
 * that is only guessed does not count, since its replicas may be independent shards.
 */
function isProtectedByPeers(volume: Volume, view: HealthView): boolean {
  const isDeclared =
    volume.policy.backup?.same_dump || volume.services.some((name) => view.services.byName(name)?.spec.quorum?.group);
  const membership = isDeclared ? findMembership(volume, view.services) : undefined;
  if (!membership || membership.isGuessed) return false;
  const wouldSurvive = (other: Volume): boolean =>
    other.has_data && other.node_id !== volume.node_id && !isTrueCopyLost(other, view);
  const survivors = membership.members
    .map((member) => listMemberVolumes(member, view.volumes))
    .filter((volumes) => volumes.length > 0 && volumes.every(wouldSurvive));
  return survivors.length > membership.members.length / 2;
}

function classifyProtection({ backup_status }: Volume, fallback: VolumeFallback | undefined): DataAtRisk['protection'] {
  if (!fallback) return 'none';
  if (fallback.kind === 'standby') return fallback.asOf === Infinity ? 'synchronous' : 'standby';
  if (fallback.kind === 'backup' && fallback.age.caveat === 'replaced') return 'none';
  return getRestorableSpan(backup_status) ? 'wal' : 'backup';
}
