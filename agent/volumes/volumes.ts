/**
 * Sends and receives this node's volumes as archives, for `swarm volume cp`. An archive is a tar file whose first entry
 * is the volume's own folder, "./". This host's tar packs and unpacks archives if it can access the volume. Otherwise
 * the engine does, through a placeholder container, which exists only to mount the volume. A "copy" is one such
 * transfer, and to "fill" a volume is to write the archive's data into it.
 */
import { addAbortSignal, type Readable, type Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { isTaskContainer } from '../../engine/own-containers.js';
import { throttleBulkStream } from '../../lib/bulk-throttle.js';
import type { Clock } from '../../lib/clock.js';
import { createNoSpaceError, withDiskReserve, type DiskShortage } from '../../lib/disk-reserve.js';
import { readDiskSpace } from '../../lib/disk.js';
import { swarmError } from '../../lib/errors.js';
import { generateId } from '../../lib/id.js';
import { pipeBuffered } from '../../lib/buffered-pipe.js';
import type { Random } from '../../lib/random.js';
import {
  createInUseError,
  formatContainerNames,
  PLACEHOLDER_MOUNT_PATH,
  type VolumeClient,
  type VolumeEngine,
} from './engine.js';
import {
  endArchiveAfter,
  exchangeFolders,
  syncToDisk,
  findVolumeFolder,
  isPlainVolume,
  packFolder,
  unpackInto,
  type EngineVolume,
} from '../../engine/archives/volume-folder.js';
import { checkNewVolumeName } from '../../engine/archives/volume-name.js';
import { openArchive } from '../../engine/archives/volume-root.js';
import { VolumeGuard, type AfterFillAction, type CopyTarget, type VolumeGuardOptions } from './volume-guard.js';
import { SERVICE_NAME_LABEL } from '../../engine/labels.js';
import type { VolumeCopyResult } from '../../model/volume-copy.js';

type ArchiveResponse = Writable & { writeHead: (status: number, headers: Record<string, string>) => unknown };

interface VolumeUpload {
  replace: boolean;
  labels: Record<string, string>;
  archive: Readable;
  /** Whether the client is still waiting for the result. If not, the volume keeps its old data. */
  isAwaited: () => boolean;
}

export class VolumeArchiveService {
  /**
   * Keeps a volume's data safe during a copy, and knows which volumes a failed copy has left without their data
   * ("unfilled"). Its `check` throws for such a volume, and for one that is being filled.
   */
  readonly volumeGuard: VolumeGuard;
  readonly #engine: VolumeEngine;
  readonly #clock: Clock;
  readonly #random: Random;
  /** Names of volumes that are receiving new data. */
  readonly #receiving = new Set<string>();

  constructor(client: VolumeClient, options: VolumeGuardOptions) {
    const { clock, random } = options;
    this.volumeGuard = new VolumeGuard(client, options);
    this.#engine = this.volumeGuard.engine;
    this.#clock = clock;
    this.#random = random;
  }

  /**
   * Aborts all copies without cleaning up, as if the power had failed. The next instance of this class for the same
   * engine finishes them.
   */
  close(): void {
    this.#engine.close();
  }

  /**
   * Sends a volume. Throws NOT_FOUND, VOLUME_AWAITED if the volume is still receiving data, and VOLUME_UNFILLED if a
   * failed copy has left it without its data. Without `live`, also throws IN_USE while a container with the volume
   * runs.
   */
  send(name: string, options: { live: boolean; response: ArchiveResponse }): Promise<void> {
    return this.volumeGuard.runCopy(() => this.#send(name, options));
  }
  async #send(name: string, { live, response }: { live: boolean; response: ArchiveResponse }): Promise<void> {
    await this.volumeGuard.check(name);
    const volume = await this.#engine.findVolume(name);
    if (!volume) throw swarmError('NOT_FOUND', { kind: 'volume', ref: name });
    const assertNotInUse = async (): Promise<void> => {
      if (!live)
        await this.#assertUnused(name, '. --live copies nevertheless, but the copy of a database is damaged then');
    };
    await assertNotInUse();
    await this.volumeGuard.withPlaceholder(name, async (container) => {
      await this.volumeGuard.check(name); // again: a copy that begins later sees the placeholder, and removes no data
      const folder = await findVolumeFolder(this.#engine.client, volume, container);
      const archive = folder
        ? packFolder(folder, { mayChange: live, check: assertNotInUse })
        : await this.#engine
            .pack(container)
            .then((stream) => endArchiveAfter(stream, finished(stream).then(assertNotInUse)));
      response.writeHead(200, { 'Content-Type': 'application/x-tar' });
      // A client that disconnects is not a failure of this node.
      await Promise.allSettled([pipeBuffered(throttleBulkStream(archive), response, this.#clock)]);
    });
  }

  /**
   * Creates the volume, or replaces its data, once the whole archive has arrived. Throws INVALID_FIELD,
   * ARCHIVE_UNREADABLE, TAR_FAILED, ENGINE_REFUSED, VOLUME_AWAITED, VOLUME_NOT_FILLED, CANCELLED. If the volume exists,
   * throws NAME_CONFLICT without `replace`, and with `replace` IN_USE, or VOLUME_ELSEWHERE if it is not a plain local
   * volume.
   */
  receive(name: string, upload: VolumeUpload): Promise<VolumeCopyResult> {
    const copy = async (): Promise<VolumeCopyResult> => {
      checkNewVolumeName(name);
      const unfilled = await this.volumeGuard.findUnfilled(name);
      const existingVolume = await this.#checkTarget(name, upload.replace);
      const labels = { ...unfilled?.labels, ...upload.labels };
      const received = await (unfilled && !existingVolume
        ? this.#fillMissing({ name, labels }, upload.archive)
        : this.#fill(name, upload));
      await this.volumeGuard.markFilled(name);
      await this.volumeGuard.removeNotice(name);
      return received;
    };
    return this.volumeGuard.runCopy(() => this.#withReceiveLock(name, copy));
  }

  /** Refuses a second concurrent copy to the same volume, since one of the two would be lost. */
  async #withReceiveLock<Result>(name: string, copy: () => Promise<Result>): Promise<Result> {
    if (this.#receiving.has(name)) throw swarmError('VOLUME_AWAITED', { name });
    this.#receiving.add(name);
    try {
      return await copy();
    } finally {
      this.#receiving.delete(name);
    }
  }

  /**
   * Fills a volume that a failed copy has removed. There is no old data to protect, so the archive is unpacked straight
   * into the volume, without a temporary volume.
   */
  async #fillMissing(target: CopyTarget, archive: Readable): Promise<VolumeCopyResult> {
    const content = await openArchive(archive, PLACEHOLDER_MOUNT_PATH);
    await this.volumeGuard.fillMissing(target, (container) => this.#engine.unpack(container, content));
    return { folder: content.folder };
  }

  /** An archive does not tell its size, so it can only be stopped at the disk's reserve. */
  #unpackWithinReserve(name: string, folder: string, archive: Readable): Promise<void> {
    const createError = (shortage: DiskShortage): Error => createNoSpaceError(name, 0, shortage);
    const options = { clock: this.#clock, space: () => readDiskSpace(folder), bytes: 0, createError };
    return withDiskReserve({ ...options, signal: new AbortController().signal }, (signal) =>
      unpackInto(folder, addAbortSignal(signal, throttleBulkStream(archive)), this.#clock),
    );
  }

  /**
   * Unpacks the archive into a temporary volume, and then replaces the target volume's data with it. The inner `fill`
   * returns in `next` what becomes of the temporary volume:
   * - 'replace': swarmd cannot access the folders, so the engine copies the temporary volume over the target.
   * - 'remove': the two folders were swapped, so the temporary volume is deleted.
   * - 'keep': the folders were swapped, but a container has started on the target meanwhile (reported as `late`). The
   *   temporary volume stays, with the old data.
   */
  async #fill(name: string, { labels, replace, archive, isAwaited }: VolumeUpload): Promise<VolumeCopyResult> {
    // The temporary volume gets a name because it may hold the only copy of the data, and `docker volume prune` deletes
    // unused anonymous volumes.
    const temporaryName = `copy-${generateId(this.#random)}`;
    const fill = async (container: string): Promise<VolumeCopyResult & { next: AfterFillAction }> => {
      const volume = await this.#engine.create({ Name: temporaryName }); // exists, since the container mounts it
      const content = await openArchive(archive, PLACEHOLDER_MOUNT_PATH);
      const { folder: archiveFolder } = content;
      const folder = await findVolumeFolder(this.#engine.client, volume, container);
      // An archive contains the user ids that containers see. If the engine remaps users (`folder.root` is set), only
      // the engine knows their ids on this host, so it must unpack.
      if (folder && !folder.root) await this.#unpackWithinReserve(name, folder.path, content.plain);
      else await this.#engine.unpack(container, content);
      await syncToDisk(this.#clock, folder?.path);
      if (!isAwaited()) throw swarmError('CANCELLED', { why: 'nobody waits for the copy any more' });
      const old = await this.#checkTarget(name, replace);
      if (!folder) {
        if (old) await this.#removeExitedContainers(name);
        return { folder: archiveFolder, next: 'replace' };
      }
      await this.#swapFolders(folder.path, old ?? (await this.#engine.create({ Name: name, Labels: labels })), !old);
      const lateUsers = await this.#engine.listContainers({ volume: name });
      if (lateUsers.length === 0) return { folder: archiveFolder, next: 'remove' };
      return {
        folder: archiveFolder,
        late: { users: formatContainerNames(lateUsers), old: temporaryName },
        next: 'keep',
      };
    };
    const { next: _, ...received } = await this.volumeGuard.fillTemporaryVolume(temporaryName, { name, labels }, fill);
    return received;
  }

  /**
   * Exchanges `folder` with the target volume's folder. `isNew` means that the target was created for this copy, so it
   * is removed after a failure.
   */
  async #swapFolders(
    folder: string,
    { Name: name, Mountpoint: targetFolder }: EngineVolume,
    isNew: boolean,
  ): Promise<void> {
    try {
      await exchangeFolders(folder, targetFolder, this.#clock);
    } catch (error) {
      if (isNew) await this.#engine.remove(name);
      throw error;
    }
  }

  /** Returns the volume if it exists. Throws NAME_CONFLICT, IN_USE, VOLUME_ELSEWHERE. */
  async #checkTarget(name: string, replace: boolean): Promise<EngineVolume | undefined> {
    const volume = await this.#engine.findVolume(name);
    if (!volume) return undefined;
    const suggestion = ' on that node. To put the new data in its place, use --replace';
    if (!replace) throw swarmError('NAME_CONFLICT', { kind: 'volume', name }, { suggestion });
    if (!isPlainVolume(volume)) throw swarmError('VOLUME_ELSEWHERE', { name, driver: volume.Driver });
    await this.#assertUnused(name);
    return volume;
  }

  /** Removes the containers of terminated tasks that mount the volume. They are only kept for their logs. */
  async #removeExitedContainers(volume: string): Promise<void> {
    const users = await this.#engine.listContainers({ volume }, true);
    const others = users.filter((user) => !isTaskContainer(user));
    if (others.length > 0) throw createInUseError(volume, others, '. Remove them first');
    for (const { Id: id } of users) await this.#engine.removePlaceholder(id);
  }

  /**
   * Throws IN_USE. The message suggests stopping the services, since a task whose container is stopped is just
   * replaced.
   */
  async #assertUnused(name: string, extraHint = ''): Promise<void> {
    const users = await this.#engine.listContainers({ volume: name });
    if (users.length === 0) return;
    const services = [
      ...new Set(users.filter(isTaskContainer).flatMap(({ Labels: labels }) => labels[SERVICE_NAME_LABEL] ?? [])),
    ];
    const hint = services.length > 0 ? `: swarm service stop ${services.join(' ')}` : '';
    throw createInUseError(name, users, `. Stop them first${hint}${extraHint}`);
  }
}
