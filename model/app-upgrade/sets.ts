/** Decides which backup sets from before app upgrades outlive the retention of their stack, and which undoes an upgrade. */
import { parseTime, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { AppUpgradeSet } from '../../proto/gen/swarm/v1/AppUpgradeSet.js';
import type { MissingVolume } from '../../proto/gen/swarm/v1/MissingVolume.js';
import type { Service, StackBackup } from '../../proto/types.js';
import { isSetReachable, type HeldRepositoryView } from '../volume/held.js';

type UpgradeSetRecord = Pick<StackBackup, 'upgrade_sets'>;

const listRetainedUpgradeSets = (record: UpgradeSetRecord | undefined, now: Millis): AppUpgradeSet[] =>
  (record?.upgrade_sets ?? []).filter(({ time }) => now < parseTime(time) + limits.set_pinned_ms);

/**
 * Returns the list with a new set. The sets that undo the upgrades of `services` go last, so that a series of failed
 * attempts does not push out the only set that works.
 */
export function addUpgradeSet(
  record: UpgradeSetRecord,
  added: AppUpgradeSet,
  services: readonly Pick<Service, 'app_upgrade'>[],
  now: Millis,
): AppUpgradeSet[] {
  const earlier = listRetainedUpgradeSets(record, now).filter(({ id }) => id !== added.id);
  const isNeeded = ({ id }: AppUpgradeSet): boolean =>
    services.some(({ app_upgrade }) => app_upgrade?.backup_set === id);
  const byPriority = [...earlier.filter((set) => !isNeeded(set)), ...earlier.filter(isNeeded), added];
  const kept = byPriority.slice(-limits.upgrade_sets_max);
  return [...earlier, added].filter((set) => kept.includes(set));
}

export interface UpgradeSet extends AppUpgradeSet {
  /** The volumes that it lacks. Undefined if it is partial, and its backup has left the stack's history. */
  missing: readonly MissingVolume[] | undefined;
}

/** Returns the set that has the service's image and data from before its last upgrade, if a restore can read it now. */
export function findUpgradeSet(
  view: HeldRepositoryView,
  { app_upgrade: upgrade }: Pick<Service, 'app_upgrade'>,
  record: Pick<StackBackup, 'upgrade_sets' | 'history'> | undefined,
  now: Millis,
): UpgradeSet | undefined {
  const set = listRetainedUpgradeSets(record, now).find(({ id }) => id === upgrade?.backup_set);
  if (!set || !isSetReachable(view, set)) return undefined;
  const backup = record?.history.find(({ id }) => id === set.id);
  return { ...set, missing: set.is_partial ? backup && [...backup.set.missing_volumes, ...backup.set.uncovered] : [] };
}

/** A restore gives each volume that the set lacks an earlier backup. Returns -Infinity if their times are unknown. */
export const findOldestDataTime = ({ time, missing }: UpgradeSet): Millis =>
  missing ? Math.min(parseTime(time), ...missing.map(({ backup_time }) => parseTime(backup_time || time))) : -Infinity;
