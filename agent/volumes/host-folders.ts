/**
 * Converts a bind mount into a volume: copies a file or folder of this host into a staging volume, a temporary volume
 * that later becomes the real one (model/volume/calls/host-folders.ts). The copy runs in passes. Each pass copies what
 * has changed, and the last pass runs while the tasks are stopped. To find the changes, this class remembers a manifest
 * (a list of the files with their sizes and times) from the previous pass. It never changes the original.
 */
import { lstat, realpath, rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { syncToDisk, findVolumeFolder, HOST_ROOT, type EngineVolume } from '../../engine/archives/volume-folder.js';
import { isTaskContainer } from '../../engine/own-containers.js';
import { throttleBulk } from '../../lib/bulk-throttle.js';
import type { Clock } from '../../lib/clock.js';
import { computeSpareBytes } from '../../lib/disk-reserve.js';
import { readDiskSpace } from '../../lib/disk.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { isWithin } from '../../model/host-paths/binds.js';
import type { NodeCallRequest, NodeCallResult } from '../../model/volume/calls/calls.js';
import type { HostFolderCalls } from '../../model/volume/calls/host-folders.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { formatContainerNames, type VolumeUserContainer, type VolumeEngine } from './engine.js';
import { diffVolumeManifests, buildVolumeManifest, type VolumeManifest } from './manifest.js';
import { applyPass } from './receiver.js';
import { packPass } from './sender.js';
import type { StagingVolumeManager } from './staging.js';
import { walkTree, rethrowFileError, throttlePass, type TreeEntry } from './tree.js';
import { resolveTrustedLinks } from '../host-folders/resolve.js';
import { toHostPath } from '../shared-folders/pins.js';

/**
 * The path to copy, without symbolic links. `file` is the only entry of the folder `top` to copy, or "" for all
 * entries.
 */
interface CopySource {
  top: string;
  file: string;
}

interface ContainerWithMounts extends VolumeUserContainer {
  Mounts?: { Type: string; Source: string; RW: boolean }[] | null;
}

export class HostFolderCopier {
  readonly #staging: StagingVolumeManager;
  readonly #engine: VolumeEngine;
  readonly #clock: Clock;
  /**
   * The result of the latest pass, by the volume's name. `staging` is the name of the staging volume that the pass has
   * filled.
   */
  readonly #previousPasses = new Map<string, { staging: string; manifest: VolumeManifest }>();

  constructor(staging: StagingVolumeManager, engine: VolumeEngine, clock: Clock) {
    this.#staging = staging;
    this.#engine = engine;
    this.#clock = clock;
  }

  get calls(): NodeCallHandlers<keyof HostFolderCalls> {
    return {
      'folder-measure': ({ path }, { signal }) => this.#measure(path, signal).catch(rethrowFileError),
      'folder-copy': async (request, { signal }) => {
        const { volume, staging } = request;
        const previousPass = this.#previousPasses.get(volume);
        const previousManifest = previousPass?.staging === staging ? previousPass.manifest : undefined;
        const runPass = (target: EngineVolume) =>
          this.#copyPass(request, target, previousManifest, signal).catch(rethrowFileError);
        const manifest = await (previousManifest
          ? this.#staging.resume(request, runPass)
          : this.#staging.fill(request, runPass));
        this.#previousPasses.set(volume, { staging, manifest });
        return {};
      },
      'folder-close': ({ volume }) => {
        this.#previousPasses.delete(volume);
        return Promise.resolve({});
      },
    };
  }

  async #measure(path: string, signal: AbortSignal): Promise<NodeCallResult<'folder-measure'>> {
    const original = await resolveSource(this.#engine, path);
    const { bytes } = await diffVolumeManifests(
      undefined,
      await buildVolumeManifest(throttleBulk(walkSource(original, signal)), Infinity),
      false,
    );
    const { DockerRootDir: root = '/' } = (await this.#engine.client.find<{ DockerRootDir?: string }>('/info')) ?? {};
    return { isFile: original.file !== '', bytes, freeBytes: computeSpareBytes(readDiskSpace(join(root, 'volumes'))) };
  }

  /**
   * Copies what has changed since `previousManifest` into `target`, and returns the new manifest. `file` is the name
   * that a single mounted file gets in the volume, or "" if a folder is mounted. The last pass also verifies the copy.
   */
  async #copyPass(
    { path, file, last: isLastPass }: NodeCallRequest<'folder-copy'>,
    target: EngineVolume,
    previousManifest: VolumeManifest | undefined,
    signal: AbortSignal,
  ): Promise<VolumeManifest> {
    const createRefusal = (why: string): Error => swarmError('FOLDER_NOT_CONVERTIBLE', { path, why });
    const targetFolder = (await findVolumeFolder(this.#engine.client, target, undefined))?.path;
    if (targetFolder === undefined)
      throw createRefusal('that needs GNU tar, and an engine on the same host that is not rootless');
    const original = await resolveSource(this.#engine, path);
    if ((original.file === '') !== (file === '')) throw createRefusal('it has been replaced since the plan');
    await this.#checkWriters(path, isLastPass);
    /**
     * File times are too coarse to show a second change soon after the first. So a file that has changed after this
     * time is copied again in the next pass.
     */
    const settledBefore = isLastPass ? Infinity : this.#clock.now() - limits.file_time_step_ms;
    if (!isLastPass) await syncToDisk(this.#clock, original.top); // so that the next write to a mapped file changes its times
    const manifest = await buildVolumeManifest(throttlePass(walkSource(original, signal), isLastPass), settledBefore);
    const difference = await diffVolumeManifests(previousManifest, manifest, isLastPass);
    // HOST_ROOT means that user ids are not translated: the original already has this host's ids, even if the engine
    // remaps users.
    const chunks = packPass({ path: original.top, root: undefined }, difference, {
      root: HOST_ROOT,
      mayChange: !isLastPass,
    });
    // A later pass mostly replaces files, so its growth is unknown.
    const write = { name: path, folder: targetFolder, bytes: previousManifest ? 0 : difference.bytes, signal };
    const digest = await this.#staging.withDiskReserve(write, (guarded) => {
      const upload = Readable.from(chunks, { signal: guarded });
      const options = { last: isLastPass, signal: guarded, clock: this.#clock };
      return applyPass(targetFolder, upload, options).finally(() => upload.destroy());
    });
    if (!isLastPass) return manifest;

    const manifestAfterCopy = await buildVolumeManifest(walkSource(original, signal), Infinity);
    if (
      manifestAfterCopy.digest !== manifest.digest ||
      (await diffVolumeManifests(manifest, manifestAfterCopy, false)).files > 0
    )
      throw swarmError('FOLDER_IN_USE', { path, writers: 'a program outside the stack' });
    if (digest !== manifest.digest) throw createRefusal('its copy differs from it');
    if (file !== original.file) {
      await rename(join(targetFolder, original.file), join(targetFolder, file));
      await syncToDisk(this.#clock, targetFolder);
    }
    return manifest;
  }

  /**
   * Throws FOLDER_IN_USE if a container has a writable bind mount of the path. The containers of tasks are tolerated
   * before the last pass, since they are stopped for that pass. Any other container is refused at once, since it would
   * keep writing to the original after the conversion.
   */
  async #checkWriters(path: string, isLastPass: boolean): Promise<void> {
    const pathSpellings = [path, await realpath(path)];
    const writesToPath = ({ Mounts: mounts }: ContainerWithMounts): boolean =>
      (mounts ?? []).some(
        ({ Type, RW, Source }) =>
          Type === 'bind' && RW && pathSpellings.some((name) => isWithin(toHostPath(Source), name)),
      );
    const writers = (await this.#engine.listContainers({})).filter(
      (container) => writesToPath(container) && (isLastPass || !isTaskContainer(container)),
    );
    if (writers.length > 0)
      throw swarmError('FOLDER_IN_USE', { path, writers: `the container ${formatContainerNames(writers)}` });
  }
}

async function resolveSource(engine: VolumeEngine, path: string): Promise<CopySource> {
  const { realPath: real } = await resolveTrustedLinks(engine, path);
  return (await lstat(real)).isDirectory() ? { top: real, file: '' } : { top: dirname(real), file: basename(real) };
}

async function* walkSource({ top, file }: CopySource, signal: AbortSignal): AsyncGenerator<TreeEntry> {
  if (file === '') {
    yield* walkTree(top, signal);
    return;
  }
  yield { path: '.', stats: await lstat(top, { bigint: true }) };
  yield { path: `./${Buffer.from(file).toString('latin1')}`, stats: await lstat(join(top, file), { bigint: true }) };
}
