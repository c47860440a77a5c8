/**
 * Retains the anonymous volumes that tasks have written to, for some days after their containers are removed. Each such
 * volume gets a retention record (see `getRecordPath`). When the engine removes a container, it keeps either all of its
 * anonymous volumes or none. So volumes without useful data may be left too. Their records have `isWanted` false, and
 * the next periodic cleanup (`sweep`) removes them.
 *
 * A volume that its slot keeps needs no record. This class never removes a volume that has a mark or no record, or that
 * a container uses, and never keeps a container from being removed.
 */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import type { DiskSpace } from '../../lib/disk.js';
import { hasCode, getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { Mutex } from '../../lib/mutex.js';
import { isNearlyFull } from '../../model/usage/disks.js';
import {
  isAnonymousName,
  isLabeledAsCache,
  getRetentionDeadline,
  selectRetainedVolumes,
  type RetainedVolume,
} from '../../model/volume/anonymous.js';
import type { Task } from '../../proto/types.js';
import { AnonymousWriteWatcher, createAnonymousVolumeProbe, type AnonymousWatchTarget } from './anonymous-watch.js';
import type { VolumeEngine } from './engine.js';
import { hasMark } from './marks.js';
import { listCachesOfReplacedImage } from './replaced-image.js';
import { inspectTaskVolumes } from './task-volumes.js';
import { ignoreVanished } from './tree.js';
import { measureWrites } from './written.js';

/**
 * Half of the time for which a disk must be nearly full before an alert is raised, so that a sweep can free space
 * first.
 */
const SWEEP_INTERVAL: Millis = 300_000;

export interface VolumeRetainerOptions {
  engine: Pick<VolumeEngine, 'listLocalVolumes' | 'listContainers' | 'removeUnused'> & {
    client: Pick<VolumeEngine['client'], 'find'>;
  };
  disk: (folder: string) => DiskSpace;
  clock: Clock;
  log: Log;
}

/** What tasks need of the retainer. */
export type TaskVolumeRetainer = Pick<VolumeRetainer, 'withRetention' | 'watchWrites' | 'listCachesOfReplacedImage'>;

export interface RetainedVolumeInfo extends RetainedVolume {
  name: string;
  folder: string;
}

type RemovedTask = Pick<Task, 'service_labels' | 'anonymous_volumes' | 'reused_volumes'>;

/** Removes a container, and unless `keepVolumes` is set also its anonymous volumes. */
type RemoveContainer = (options: { keepVolumes: boolean }) => Promise<void>;

export class VolumeRetainer {
  readonly #options: VolumeRetainerOptions;
  readonly #sweeping = new Mutex();
  #cancelSweep: Cancel = () => undefined;
  #isClosed = false;
  /** The volumes for whose unreadable record a warning has been logged. */
  readonly #warned = new Set<string>();

  constructor(options: VolumeRetainerOptions) {
    this.#options = options;
  }

  watchWrites(target: AnonymousWatchTarget): AnonymousWriteWatcher {
    const { engine, clock, log } = this.#options;
    return new AnonymousWriteWatcher({ probe: createAnonymousVolumeProbe(engine.client), clock, log }, target);
  }

  listCachesOfReplacedImage(containerId: string, task: Task): Promise<string[]> {
    return listCachesOfReplacedImage(this.#options.engine, containerId, task);
  }

  /**
   * Runs `remove` for a task's exited container, and tells it whether to keep the volumes. `task` is undefined if the
   * managers no longer know it. Throws the errors of `remove`, and ENGINE_UNREACHABLE.
   */
  async withRetention(containerId: string, task: RemovedTask | undefined, remove: RemoveContainer): Promise<void> {
    const keepVolumes = await this.#writeRecords(containerId, task).catch((error: unknown) => {
      if (hasCode(error, 'ENGINE_UNREACHABLE')) throw error;
      this.#options.log.warn(
        { container: containerId, err: getErrorMessage(error) },
        'cannot keep its anonymous volumes',
      );
      return Boolean(task?.anonymous_volumes.length);
    });
    await remove({ keepVolumes });
    if (keepVolumes) void this.sweep();
  }

  async list(): Promise<RetainedVolumeInfo[]> {
    const volumes: RetainedVolumeInfo[] = [];
    for (const { Name: name, Mountpoint: folder } of await this.#options.engine.listLocalVolumes()) {
      const record = isAnonymousName(name) && !hasMark(folder) ? await readRecord(folder) : undefined;
      if (record === 'unreadable') this.#warnUnreadable(name);
      else if (record) volumes.push({ ...record, name, folder });
    }
    return volumes;
  }

  /**
   * Removes the volumes that are no longer retained, and repeats periodically while any retained volume exists. Never
   * rejects.
   */
  sweep(): Promise<void> {
    const { clock, log } = this.#options;
    return this.#sweeping.run(async () => {
      const isDone = await this.#removeExpired().catch((error: unknown) => {
        if (!this.#isClosed)
          log.warn({ err: getErrorMessage(error) }, 'cannot remove the anonymous volumes of ended tasks');
        return false;
      });
      this.#cancelSweep();
      if (!isDone && !this.#isClosed) this.#cancelSweep = clock.after(SWEEP_INTERVAL, () => void this.sweep());
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelSweep();
  }

  #warnUnreadable(volume: string): void {
    if (this.#warned.has(volume)) return;
    this.#warned.add(volume);
    this.#options.log.warn({ volume }, 'cannot read the record of an anonymous volume, so it is never removed');
  }

  /**
   * Writes the retention records, and returns whether any of the volumes must outlast the container. `task.adopted`
   * lists the anonymous volumes of earlier tasks that this task has mounted by name. A reused cache is retained from this
   * task's end on. The records of the others are deleted, so that these volumes are never removed.
   */
  async #writeRecords(containerId: string, removed: RemovedTask | undefined): Promise<boolean> {
    const { service_labels: serviceLabels = {}, anonymous_volumes = [], reused_volumes = [] } = removed ?? {};
    const slotVolumes = anonymous_volumes.map(({ name }) => name);
    const { engine, clock } = this.#options;
    const task = await inspectTaskVolumes(engine.client, containerId);
    if (!task) return false;
    const { service, slot, startedAt, endedAt = clock.now() } = task;
    for (const { name, folder, target } of task.adopted) {
      const isCache = reused_volumes.some((volume) => volume.name === name) && !slotVolumes.includes(name);
      const record = { service, slot, target, startedAt, endedAt, writtenBytes: 0, isWanted: true };
      await (isCache ? renewRecord(folder, record) : removeRecord(folder));
    }
    const kept = task.anonymous.filter(({ name, folder }) => slotVolumes.includes(name) || hasMark(folder));
    if (kept.length === 0 && getRetentionDeadline({ endedAt }) <= clock.now()) return false;
    const records: RetainedVolumeInfo[] = [];
    let hasUnreadable = false;
    for (const volume of task.anonymous.filter((each) => !kept.includes(each))) {
      const isCache = isLabeledAsCache([serviceLabels, task.labels], volume.target);
      const deadline = clock.monotonic() + limits.volume_scan_ms;
      const written = isCache
        ? undefined
        : await measureWrites(volume.folder, task, () => clock.monotonic() > deadline);
      const { isWritten: shouldRetain = false, bytes: writtenBytes = 0 } = written ?? {};
      const newRecord = {
        service,
        slot,
        target: volume.target,
        startedAt,
        endedAt,
        writtenBytes,
        isWanted: shouldRetain,
      };
      // If containers share a volume, an earlier container may already have decided to retain it.
      const earlier = await readRecord(volume.folder);
      if (earlier === 'unreadable') hasUnreadable = true;
      else records.push({ ...volume, ...(earlier?.isWanted ? earlier : newRecord) });
    }
    if (kept.length === 0 && !hasUnreadable && !records.some(({ isWanted: shouldRetain }) => shouldRetain))
      return false;
    for (const { name: _, folder, ...record } of records) await writeRecord(folder, record);
    return true;
  }

  /**
   * Also removes unexpired volumes while the disk is nearly full. Returns whether there were no retained volumes at
   * all.
   */
  async #removeExpired(): Promise<boolean> {
    const { engine, disk, clock, log } = this.#options;
    const volumes = await this.list();
    const retained = selectRetainedVolumes(volumes, clock.now());
    for (const { name } of volumes.filter((volume) => !retained.includes(volume))) await engine.removeUnused(name);
    for (const { name, folder, slot, target } of retained.toReversed()) {
      const { size, free } = disk(folder);
      if (!isNearlyFull({ used: size - free, total: size })) break;
      log.warn(
        { slot, target, volume: name },
        'the disk is nearly full: removing the anonymous volume of an ended task',
      );
      await engine.removeUnused(name);
    }
    return volumes.length === 0;
  }
}

/**
 * The retention record is a file beside a volume's data folder, which says whose anonymous volume it was. No container
 * sees the file, no copy of the volume gets it, and the engine deletes it with the volume. A volume without a valid
 * record is never removed.
 */
const getRecordPath = (folder: string): string => join(dirname(folder), 'swarm-kept');

async function readRecord(folder: string): Promise<RetainedVolume | 'unreadable' | undefined> {
  try {
    const text = await readFile(getRecordPath(folder), 'utf8').catch(ignoreVanished);
    // A record without a final newline is from an interrupted write.
    if (!text?.endsWith('\n')) return undefined;
    const record = JSON.parse(text) as Partial<RetainedVolume> | null;
    return isValidRecord(record) ? record : 'unreadable';
  } catch {
    return 'unreadable';
  }
}

/** Checks the fields that decide whether the volume is removed. */
const isValidRecord = (record: Partial<RetainedVolume> | null): record is RetainedVolume =>
  typeof record?.isWanted === 'boolean' &&
  [record.startedAt, record.endedAt].every((time) => Number.isFinite(time)) &&
  [record.slot, record.target].every((text) => typeof text === 'string');

const writeRecord = (folder: string, record: RetainedVolume): Promise<void> =>
  writeFile(getRecordPath(folder), `${JSON.stringify(record)}\n`, { flush: true });

/** Keeps the first start, since the longer a volume was in use, the longer it is retained. */
async function renewRecord(folder: string, record: RetainedVolume): Promise<void> {
  const earlier = await readRecord(folder);
  if (earlier === 'unreadable') return;
  await writeRecord(folder, { ...(earlier ?? record), endedAt: Math.max(earlier?.endedAt ?? 0, record.endedAt) });
}

const removeRecord = (folder: string): Promise<void> => rm(getRecordPath(folder), { force: true });
