/**
 * Turns measured sizes into a list of "fillers": the things that take up a disk's space, such as logs, images and
 * volumes. Pure.
 */
import { findContainerTask, type ContainerLog } from '../../engine/log-files.js';
import type { ListedContainer } from '../../engine/own-containers.js';
import { limits } from '../../lib/limits.js';
import type { FillerKind } from '../../model/usage/disks.js';
import type { DiskFiller } from '../../proto/gen/swarm/v1/DiskFiller.js';
import { sumBy } from '../usage/kernel-files.js';

/** The part of GET /system/df that is used here. A size of -1 is unknown. */
export interface DiskUsageResponse {
  LayersSize?: number;
  Images?: { Size: number; SharedSize: number; Containers: number }[] | null;
  Containers?: (ListedContainer & { SizeRw?: number })[] | null;
  Volumes?: { Name: string; UsageData?: { Size: number } | null }[] | null;
  BuildCache?: { Size: number; Shared: boolean }[] | null;
}

export const createFiller = (kind: FillerKind, bytes: number, overrides: Partial<DiskFiller> = {}): DiskFiller => ({
  kind,
  name: '',
  service: '',
  bytes: Math.max(0, bytes),
  is_unlimited: false,
  ...overrides,
});

export const sumBytes = (items: readonly { bytes: number }[]): number => sumBy(items, ({ bytes }) => bytes);

/**
 * Returns one filler for the container logs of each slot, whose name is `task.slot`. That includes the logs of the
 * slot's terminated tasks, which a service update leaves behind. Containers that are not tasks share one filler.
 * `unlimitedIds` are the containers whose logs have no size limit.
 */
export function toLogFillers(logs: readonly ContainerLog[], unlimitedIds: ReadonlySet<string>): DiskFiller[] {
  return [...Map.groupBy(logs, ({ task }) => task?.slot).values()].map((slotLogs) => {
    const task = slotLogs[0]?.task;
    if (!task) return createFiller('other_logs', sumBytes(slotLogs));
    const is_unlimited = slotLogs.some(({ id }) => unlimitedIds.has(id));
    return createFiller('task_log', sumBytes(slotLogs), { name: task.slot, service: task.service, is_unlimited });
  });
}

/**
 * Returns the fillers that the engine reports: images, volumes, the build cache, and for each slot the files in its
 * containers' writable layers ('task_files').
 */
export function toEngineFillers(usage: DiskUsageResponse): DiskFiller[] {
  const images = (usage.Images ?? []).filter(({ Containers }) => Containers === 0);
  const unused = sumBy(images, ({ Size, SharedSize }) => Size - Math.max(0, SharedSize));
  const written = (usage.Containers ?? []).flatMap((container) => {
    const task = findContainerTask(container);
    return task ? { ...task, bytes: Math.max(0, container.SizeRw ?? 0) } : [];
  });
  return [
    createFiller('unused_images', unused),
    createFiller('images', (usage.LayersSize ?? 0) - unused),
    ...(usage.Volumes ?? []).map(({ Name, UsageData }) => createFiller('volume', UsageData?.Size ?? 0, { name: Name })),
    ...[...Map.groupBy(written, ({ slot }) => slot)].map(([name, items]) =>
      createFiller('task_files', sumBytes(items), { name }),
    ),
    createFiller(
      'build_cache',
      sumBy(usage.BuildCache ?? [], ({ Size, Shared }) => (Shared ? 0 : Size)),
    ),
  ];
}

/**
 * Returns the fillers that are worth reporting, largest first: unlimited logs, and everything that takes at least 2% of
 * the used space.
 */
export const selectLargestFillers = (fillers: readonly DiskFiller[], used: number): DiskFiller[] =>
  fillers
    .filter(({ bytes, is_unlimited }) => is_unlimited || bytes >= used / 50)
    .sort((a, b) => b.bytes - a.bytes)
    .slice(0, limits.disk_fillers_max);
