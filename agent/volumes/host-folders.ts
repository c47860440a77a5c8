/**
 * Copies files and folders of this host into staging volumes, to convert a bind mount into a volume
 * (model/volume/calls/host-folders.ts). It works like a volume move with both sides on this node: each pass copies what
 * has changed, and the last pass runs while the tasks are stopped.
 *
 * Owns: for each copy, the manifest of the original at its last pass. Never: changes an original.
 */
import { lstat, realpath, rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { flush, folderOf, HOST_ROOT, type EngineVolume } from '../../engine/archives/volume-folder.js';
import { isOfTask } from '../../engine/own-containers.js';
import type { Clock } from '../../lib/clock.js';
import { diskSpace } from '../../lib/disk.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { isWithin } from '../../model/host-paths/binds.js';
import { checkRoomForCopy } from '../../model/host-paths/conversion.js';
import type { RequestOf, ResultOf } from '../../model/volume/calls/calls.js';
import type { HostFolderCalls } from '../../model/volume/calls/host-folders.js';
import type { CallHandlers } from '../server/calls.js';
import { namesOf, type Container, type VolumeEngine } from './engine.js';
import { differenceOf, manifestOf, type Manifest } from './manifest.js';
import { applyPass } from './receiver.js';
import { packPass } from './sender.js';
import type { Staging } from './staging.js';
import { entriesOf, explained, type Entry } from './tree.js';

/**
 * The path to copy, without symbolic links. `file` is the only entry of the folder `top` to copy, or "" for all
 * entries.
 */
interface Original {
  top: string;
  file: string;
}

interface Mounter extends Container {
  Mounts?: { Type: string; Source: string; RW: boolean }[] | null;
}

export class HostFolders {
  readonly #staging: Staging;
  readonly #engine: VolumeEngine;
  readonly #clock: Clock;
  /** By the volume's name. */
  readonly #copied = new Map<string, { staging: string; manifest: Manifest }>();

  constructor(staging: Staging, engine: VolumeEngine, clock: Clock) {
    this.#staging = staging;
    this.#engine = engine;
    this.#clock = clock;
  }

  get calls(): CallHandlers<keyof HostFolderCalls> {
    return {
      'folder-measure': ({ path }, { signal }) => this.#measure(path, signal).catch(explained),
      'folder-copy': async (request, { signal }) => {
        const { volume, staging } = request;
        const known = this.#copied.get(volume);
        const before = known?.staging === staging ? known.manifest : undefined;
        const pass = (target: EngineVolume) => this.#pass(request, target, before, signal).catch(explained);
        const manifest = await (before ? this.#staging.resume(request, pass) : this.#staging.fill(request, pass));
        this.#copied.set(volume, { staging, manifest });
        return {};
      },
      'folder-close': ({ volume }) => {
        this.#copied.delete(volume);
        return Promise.resolve({});
      },
    };
  }

  async #measure(path: string, signal: AbortSignal): Promise<ResultOf<'folder-measure'>> {
    const original = await originalAt(path);
    const { bytes } = await differenceOf(undefined, await manifestOf(entriesIn(original, signal), Infinity), false);
    const { DockerRootDir: root = '/' } = (await this.#engine.client.find<{ DockerRootDir?: string }>('/info')) ?? {};
    return { isFile: original.file !== '', bytes, freeBytes: diskSpace(join(root, 'volumes')).free };
  }

  async #pass(
    { path, file, last }: RequestOf<'folder-copy'>,
    target: EngineVolume,
    before: Manifest | undefined,
    signal: AbortSignal,
  ): Promise<Manifest> {
    const refusal = (why: string): Error => swarmError('FOLDER_NOT_CONVERTIBLE', { path, why });
    const place = (await folderOf(this.#engine.client, target, undefined))?.path;
    if (place === undefined) throw refusal('that needs GNU tar, and an engine on the same host that is not rootless');
    const original = await originalAt(path);
    if ((original.file === '') !== (file === '')) throw refusal('it has been replaced since the plan');
    await this.#checkWriters(path, last);
    const settled = last ? Infinity : this.#clock.now() - limits.file_time_step_ms;
    if (!last) await flush(this.#clock, original.top); // so that the next write to a mapped file changes its times
    const manifest = await manifestOf(entriesIn(original, signal), settled);
    const difference = await differenceOf(before, manifest, last);
    if (!before) checkRoomForCopy([path], difference.bytes, diskSpace(place).free);
    // The original already has this host's owners, even if the engine remaps users.
    const pieces = packPass({ path: original.top, root: undefined }, difference, { root: HOST_ROOT, mayChange: !last });
    const upload = Readable.from(pieces, { signal });
    const digest = await applyPass(place, upload, { last, signal, clock: this.#clock }).finally(() => upload.destroy());
    if (!last) return manifest;

    const after = await manifestOf(entriesIn(original, signal), Infinity);
    if (after.digest !== manifest.digest || (await differenceOf(manifest, after, false)).files > 0)
      throw swarmError('FOLDER_IN_USE', { path, writers: 'a program outside the stack' });
    if (digest !== manifest.digest) throw refusal('its copy differs from it');
    if (file !== original.file) {
      await rename(join(place, original.file), join(place, file));
      await flush(this.#clock, place);
    }
    return manifest;
  }

  /**
   * Throws FOLDER_IN_USE if a container can write to the path. Tasks are allowed until the last pass, before which they
   * stop. Other containers would keep using the original.
   */
  async #checkWriters(path: string, last: boolean): Promise<void> {
    const names = [path, await realpath(path)];
    const writes = ({ Mounts: mounts }: Mounter): boolean =>
      (mounts ?? []).some(
        ({ Type, RW, Source }) => Type === 'bind' && RW && names.some((name) => isWithin(Source, name)),
      );
    const writers = (await this.#engine.containers({})).filter((one) => writes(one) && (last || !isOfTask(one)));
    if (writers.length > 0) throw swarmError('FOLDER_IN_USE', { path, writers: `the container ${namesOf(writers)}` });
  }
}

async function originalAt(path: string): Promise<Original> {
  const real = await realpath(path);
  return (await lstat(real)).isDirectory() ? { top: real, file: '' } : { top: dirname(real), file: basename(real) };
}

async function* entriesIn({ top, file }: Original, signal: AbortSignal): AsyncGenerator<Entry> {
  if (file === '') {
    yield* entriesOf(top, signal);
    return;
  }
  yield { path: '.', stats: await lstat(top, { bigint: true }) };
  yield { path: `./${Buffer.from(file).toString('latin1')}`, stats: await lstat(join(top, file), { bigint: true }) };
}
