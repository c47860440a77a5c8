/** Decides when a disk is so close to full that backups must go at once, and which repository goes. Pure. */
import { SECOND, type Millis } from '../../lib/clock.js';
import { computeReserve } from '../../lib/disk-reserve.js';
import { DISK_RESOURCES, type DiskCapacity, type DiskResource, type DiskUse } from '../../lib/disk.js';
import { limits } from '../../lib/limits.js';
import type { EvictableRepository } from '../../model/volume/calls/holder.js';

/** What a fast disk can lose in a second. */
const FILL_RATE: DiskUse = { bytes: 500 * 2 ** 20, inodes: 50_000 };
const CHECK_DELAY_MIN: Millis = 100;
/** Of the threshold. Freeing less than this gains the tasks nothing. */
const NEGLIGIBLE_SHARE = 0.1;

/** It lies well within the reserve that every copy of data leaves, so that no restore or move costs a backup. */
const computeThreshold = (disk: DiskCapacity, resource: DiskResource): number =>
  computeReserve(disk[resource].size) / 2;

/** Returns the resources of which less is free than this `share` of the eviction threshold. */
export const listExhaustedResources = (disk: DiskCapacity, share = 1): DiskResource[] =>
  DISK_RESOURCES.filter((resource) => disk[resource].free < share * computeThreshold(disk, resource));

/** Returns the items without the smallest ones, which even together would free too little. The largest comes first. */
export function omitNegligible<Item extends DiskUse>(
  items: readonly Item[],
  disk: DiskCapacity,
  resource: DiskResource,
): Item[] {
  let sum = 0;
  return items
    .toSorted((a, b) => a[resource] - b[resource])
    .filter((item) => (sum += item[resource]) >= NEGLIGIBLE_SHARE * computeThreshold(disk, resource))
    .reverse();
}

/** Returns the repository that goes next, if any helps with these resources. */
export function chooseEviction<Candidate extends EvictableRepository & DiskUse>(
  candidates: readonly Candidate[],
  disk: DiskCapacity,
  resources: readonly DiskResource[],
): Candidate | undefined {
  const helpful = resources.flatMap((resource) => omitNegligible(candidates, disk, resource));
  return helpful.find(({ isNeeded }) => !isNeeded) ?? helpful[0];
}

/** The closer a disk is to its threshold, the sooner it is checked again. */
export function computeCheckDelay(disk: DiskCapacity): Millis {
  const delays = DISK_RESOURCES.map(
    (resource) => (SECOND * (disk[resource].free - computeThreshold(disk, resource))) / FILL_RATE[resource],
  );
  return Math.max(CHECK_DELAY_MIN, Math.floor(Math.min(...delays, limits.held_disk_check_ms)));
}
