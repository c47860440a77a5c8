/**
 * Turns measured sizes into a list of "fillers": the things that take up a disk's space, such as logs, images and
 * volumes. Pure.
 */
import { taskOf, type ContainerLog } from '../../engine/log-files.js';
import type { ListedContainer } from '../../engine/own-containers.js';
import { groupBy } from '../../lib/group-by.js';
import { limits } from '../../lib/limits.js';
import type { FillerKind } from '../../model/usage/disks.js';
import type { DiskFiller } from '../../proto/gen/swarm/v1/DiskFiller.js';
import { total } from '../usage/kernel-files.js';

/** The part of GET /system/df that is used here. A size of -1 is unknown. */
export interface DiskUsageAnswer {
  LayersSize?: number;
  Images?: { Size: number; SharedSize: number; Containers: number }[] | null;
  Containers?: (ListedContainer & { SizeRw?: number })[] | null;
  Volumes?: { Name: string; UsageData?: { Size: number } | null }[] | null;
  BuildCache?: { Size: number; Shared: boolean }[] | null;
}

export const filler = (kind: FillerKind, bytes: number, more: Partial<DiskFiller> = {}): DiskFiller => ({
  kind,
  name: '',
  service: '',
  bytes: Math.max(0, bytes),
  is_unlimited: false,
  ...more,
});

export const bytesIn = (all: readonly { bytes: number }[]): number => total(all, ({ bytes }) => bytes);

/**
 * Groups logs by slot, so that a slot's terminated tasks count together with its running task, since an update leaves
 * their logs behind. `unlimitedIds` are the containers whose logs have no size limit.
 */
export function logFillers(logs: readonly ContainerLog[], unlimited: ReadonlySet<string>): DiskFiller[] {
  return [...groupBy(logs, ({ task }) => task?.slot).values()].map((ofSlot) => {
    const task = ofSlot[0]?.task;
    if (!task) return filler('other_logs', bytesIn(ofSlot));
    const is_unlimited = ofSlot.some(({ id }) => unlimited.has(id));
    return filler('task_log', bytesIn(ofSlot), { name: task.slot, service: task.service, is_unlimited });
  });
}

export function engineFillers(usage: DiskUsageAnswer): DiskFiller[] {
  const images = (usage.Images ?? []).filter(({ Containers }) => Containers === 0);
  const unused = total(images, ({ Size, SharedSize }) => Size - Math.max(0, SharedSize));
  const written = (usage.Containers ?? []).flatMap((container) => {
    const task = taskOf(container);
    return task ? { ...task, bytes: Math.max(0, container.SizeRw ?? 0) } : [];
  });
  return [
    filler('unused_images', unused),
    filler('images', (usage.LayersSize ?? 0) - unused),
    ...(usage.Volumes ?? []).map(({ Name, UsageData }) => filler('volume', UsageData?.Size ?? 0, { name: Name })),
    ...[...groupBy(written, ({ slot }) => slot)].map(([name, all]) => filler('task_files', bytesIn(all), { name })),
    filler(
      'build_cache',
      total(usage.BuildCache ?? [], ({ Size, Shared }) => (Shared ? 0 : Size)),
    ),
  ];
}

/**
 * Returns the fillers that are worth reporting, largest first: unlimited logs, and everything that takes at least 2% of
 * the used space.
 */
export const largest = (fillers: readonly DiskFiller[], used: number): DiskFiller[] =>
  fillers
    .filter(({ bytes, is_unlimited }) => is_unlimited || bytes >= used / 50)
    .sort((a, b) => b.bytes - a.bytes)
    .slice(0, limits.disk_fillers_max);
