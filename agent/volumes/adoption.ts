/**
 * Replaces a volume's data with new data, as the last step of moving the volume to this node or of restoring it. The
 * new data has been written to a temporary "staging" volume. `adopt` atomically makes it the data of the target volume.
 * The old data is set aside in a new volume, and is never deleted.
 *
 * Two renames do this: the old folder is set aside, and the new folder takes its place. So the folder keeps its owner
 * and mode, and stopped containers need no change. While the staging volume still has its folder, the replacement has
 * not happened, and `revert` brings the old folder back.
 *
 * If only the engine can access the folders, the engine copies the data instead, through placeholder containers that
 * mount a volume and never start.
 */
import { existsSync, opendirSync, renameSync } from 'node:fs';
import { dirname } from 'node:path';
import { syncToDisk, isPlainVolume, type EngineVolume } from '../../engine/archives/volume-folder.js';
import { openArchive } from '../../engine/archives/volume-root.js';
import { isTaskContainer, classifyOwnContainer } from '../../engine/own-containers.js';
import { formatRfc3339, type Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { syncFolder } from '../../lib/files.js';
import { ASIDE_STACK_LABEL, getVolumeCreator } from '../../model/access/volume-owners.js';
import { isFolderRecordName } from '../../model/volume/host-folder.js';
import { revertReplacement } from '../host-folders/replace.js';
import { createInUseError, PLACEHOLDER_MOUNT_PATH, type VolumeEngine } from './engine.js';
import { rethrowFileError } from './tree.js';
import type { CopyTarget, VolumeGuard } from './volume-guard.js';

/** Label of a volume with old data. Its value is the name of the staging volume that replaced the data. */
const REPLACED_BY_LABEL = 'com.docker.swarm.replaced-by';

export class StagingAdopter {
  readonly #volumeGuard: VolumeGuard;
  readonly #engine: VolumeEngine;
  readonly #clock: Clock;

  constructor(volumeGuard: VolumeGuard, clock: Clock) {
    this.#volumeGuard = volumeGuard;
    this.#engine = volumeGuard.engine;
    this.#clock = clock;
  }

  /**
   * Returns the name of the volume with the old data, or "" if there was none. The volume guard records a volume as
   * "unfilled" if a failed copy has left it without its data; a successful adoption clears that record. Throws IN_USE,
   * or VOLUME_ELSEWHERE if the target is not a plain local volume.
   */
  async adopt(staging: EngineVolume, target: CopyTarget, signal: AbortSignal): Promise<string> {
    const { name } = target;
    await this.#volumeGuard.findUnfilled(name); // throws while another copy replaces the data
    const old = await ensureReplaceable(this.#engine, name);
    // If this process can see the staging volume's folder, it can rename it. The folder cannot belong to another
    // engine, since no other engine has a volume with that name.
    const setAside = existsSync(staging.Mountpoint)
      ? await this.#adoptByRename(staging, old, target, signal)
      : await this.#volumeGuard.runCopy(() => this.#adoptByCopy(staging, old, target, signal));
    await this.#volumeGuard.markFilled(name);
    return setAside;
  }

  /** Moves the old data back to the volume `name` if the adoption of `staging` has not happened. */
  async revert(staging: EngineVolume, name: string): Promise<void> {
    if (isFolderRecordName(name)) return revertReplacement(staging.Mountpoint).catch(rethrowFileError);
    if (!existsSync(staging.Mountpoint)) return;
    const aside = await this.#findSetAside(staging.Name);
    if (!aside) return;
    const targetFolder = (await this.#engine.findVolume(name))?.Mountpoint;
    if (targetFolder !== undefined && !hasFiles(targetFolder) && hasFiles(aside.Mountpoint)) {
      renameSync(aside.Mountpoint, targetFolder);
      await syncParentFolders(targetFolder, aside.Mountpoint);
    }
    if (!hasFiles(aside.Mountpoint)) await this.#engine.remove(aside.Name);
  }

  /**
   * Returns the name of the volume in which an earlier `adopt` of this staging volume set the old data aside, or "".
   */
  async findSetAsideName(staging: string): Promise<string> {
    return (await this.#findSetAside(staging))?.Name ?? '';
  }

  async #findSetAside(staging: string): Promise<EngineVolume | undefined> {
    const asides = await this.#engine.listLocalVolumes({ label: REPLACED_BY_LABEL });
    return asides.find(({ Labels: labels }) => labels?.[REPLACED_BY_LABEL] === staging);
  }

  async #adoptByRename(
    staging: EngineVolume,
    old: EngineVolume | undefined,
    { name, labels }: CopyTarget,
    signal: AbortSignal,
  ): Promise<string> {
    const aside = old && hasFiles(old.Mountpoint) ? await this.#createSetAside(old, labels, staging) : undefined;
    const { Mountpoint: targetFolder } = old ?? (await this.#engine.create({ Name: name, Labels: labels }));
    try {
      if (aside) await syncParentFolders(dirname(aside.Mountpoint), aside.Mountpoint);
      await assertUnused(this.#engine, name);
      signal.throwIfAborted();
      if (aside) renameSync(targetFolder, aside.Mountpoint);
      renameSync(staging.Mountpoint, targetFolder);
    } catch (error) {
      if (aside) await Promise.allSettled([this.revert(staging, name)]);
      // Remove the volume that was just created: a database would start from scratch in an empty volume.
      if (!old) await Promise.allSettled([this.#engine.removeUnused(name)]);
      throw error;
    }
    await syncParentFolders(dirname(targetFolder), targetFolder, staging.Mountpoint);
    return aside?.Name ?? '';
  }

  async #adoptByCopy(
    staging: EngineVolume,
    old: EngineVolume | undefined,
    target: CopyTarget,
    signal: AbortSignal,
  ): Promise<string> {
    const { name } = target;
    const aside = old && (await this.#createSetAside(old, target.labels, staging));
    try {
      if (aside) await this.#copyByEngine(name, aside.Name);
      signal.throwIfAborted();
      await this.#removeStoppedTaskContainers(name);
    } catch (error) {
      if (aside) await Promise.allSettled([this.#engine.remove(aside.Name)]);
      throw error;
    }
    await this.#volumeGuard.fillTemporaryVolume(staging.Name, target, () =>
      Promise.resolve({ next: 'replace' as const }),
    );
    return aside?.Name ?? '';
  }

  async #copyByEngine(from: string, to: string): Promise<void> {
    await this.#volumeGuard.withPlaceholder(from, (sourceContainer) =>
      this.#volumeGuard.withPlaceholder(to, async (destinationContainer) =>
        this.#engine.unpack(
          destinationContainer,
          await openArchive(await this.#engine.pack(sourceContainer), PLACEHOLDER_MOUNT_PATH),
        ),
      ),
    );
    await syncToDisk(this.#clock);
  }

  /**
   * Removes the stopped task containers that mount the volume, since the engine removes no volume that a container
   * mounts. They are only kept for their logs.
   */
  async #removeStoppedTaskContainers(name: string): Promise<void> {
    await assertUnused(this.#engine, name);
    const containers = await this.#engine.listContainers({ volume: name }, true);
    const others = containers.filter((container) => !isTaskContainer(container));
    if (others.length > 0) throw createInUseError(name, others, '. Remove them first');
    for (const { Id: id } of containers) await this.#engine.removePlaceholder(id);
  }

  /** Creates an empty volume with a name such as "db.old-20260131-235959", in UTC. */
  async #createSetAside(old: EngineVolume, labels: CopyTarget['labels'], staging: EngineVolume): Promise<EngineVolume> {
    const name = old.Name;
    const time = formatRfc3339(this.#clock.now()).slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
    let freeName = `${name}.old-${time}`;
    for (let number = 2; await this.#engine.findVolume(freeName); number++) freeName = `${name}.old-${time}-${number}`;
    const stack = getVolumeCreator(old.Labels) || getVolumeCreator(labels);
    const Labels = { [REPLACED_BY_LABEL]: staging.Name, ...(stack && { [ASIDE_STACK_LABEL]: stack }) };
    return this.#engine.create({ Name: freeName, Labels });
  }
}

/** Returns the volume if it exists. Throws IN_USE or VOLUME_ELSEWHERE if its data cannot be replaced now. */
export async function ensureReplaceable(engine: VolumeEngine, name: string): Promise<EngineVolume | undefined> {
  const volume = await engine.findVolume(name);
  if (!volume) return undefined;
  if (!isPlainVolume(volume)) throw swarmError('VOLUME_ELSEWHERE', { name, driver: volume.Driver });
  // Remove the containers of restic that still read the volume. They are leftovers: a volume has one operation at a
  // time, so their backup was cancelled, or the leader that ran it was lost.
  const resticContainers = (await engine.listContainers({ volume: name })).filter(
    (container) => classifyOwnContainer(container) === 'restic',
  );
  await Promise.allSettled(resticContainers.map(({ Id: id }) => engine.forceRemoveContainer(id)));
  await assertUnused(engine, name);
  return volume;
}

async function assertUnused(engine: VolumeEngine, name: string): Promise<void> {
  const containers = await engine.listContainers({ volume: name });
  if (containers.length > 0) throw createInUseError(name, containers, '. Stop them first');
}

function hasFiles(folder: string): boolean {
  if (!existsSync(folder)) return false;
  using entries = opendirSync(folder);
  return entries.readSync() !== null;
}

/** Syncs the parent folders, so that the creation or removal of these paths is durable. */
async function syncParentFolders(...paths: string[]): Promise<void> {
  for (const path of paths) await syncFolder(dirname(path));
}
