/** Pins host paths: bind-mounts each at a place that no container can change. README.md says why. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile, realpath, rmdir, writeFile, type FileHandle } from 'node:fs/promises';
import { dirname, join, parse } from 'node:path';
import { text } from 'node:stream/consumers';
import { getErrorMessage, SwarmError } from '../../lib/errors.js';
import { ignoreSystemCodes } from '../../lib/system-errors.js';
import { isWithin } from '../../model/host-paths/binds.js';
import { parseMountInfo, type MountEntry } from '../host-paths/mount-table.js';
import { createPathError, openWithoutLinks } from './links.js';

export interface PinRequest {
  /** Clean and absolute. */
  path: string;
  /** `shared`: what the container mounts below it also appears on the host. */
  mode: 'read-only' | 'writable' | 'shared';
  /** Whether missing folders are created. */
  creates: boolean;
}

/** Without a mode, the pin stays a peer of the host's mount. A later mount would be writable in a read-only pin. */
const PROPAGATION = { 'read-only': ['--make-rprivate'], writable: ['--make-rslave'], shared: [] };
const PIN_PREFIX = /^\/.*-mounts\/[0-9a-z]{25}\/\d+(?=\/)/;

/** Returns /run/.swarm-mounts for /run/swarm/tasks, the folder for the tasks' secrets. */
export function getPinsFolder(tasksDir: string): string {
  const { dir, base } = parse(dirname(tasksDir));
  return join(dir, `.${base}-mounts`);
}

/** Returns the host path behind the source of a container's mount. */
export const toHostPath = (source: string): string => source.replace(PIN_PREFIX, '');

export class PinStore {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Replaces the pins of `owner`, which is an id, and returns their paths. These stay the same for the same requests.
   * Throws SHARED_PATH_UNUSABLE.
   */
  async pin(owner: string, requests: readonly PinRequest[]): Promise<string[]> {
    const pins: string[] = [];
    try {
      await this.release(owner);
      await mkdir(join(this.#folder, owner), { recursive: true, mode: 0o700 });
      const folder = await realpath(join(this.#folder, owner));
      await runMountTool('mount', ['-t', 'tmpfs', '-o', 'size=64k,mode=0700', 'swarm-mounts', folder]);
      for (const [index, request] of requests.entries()) {
        const pin = join(folder, String(index), request.path);
        await createPin(pin, request);
        pins.push(pin);
      }
      return pins;
    } catch (error) {
      await Promise.allSettled([this.release(owner)]); // otherwise the next sweep does it
      if (error instanceof SwarmError) throw error;
      throw createPathError(requests[pins.length]?.path ?? '', getErrorMessage(error));
    }
  }

  /** Containers keep their own mounts. Idempotent. */
  async release(owner: string): Promise<void> {
    const folder = await realpath(join(this.#folder, owner)).catch(ignoreSystemCodes('ENOENT'));
    if (folder === undefined) return;
    if ((await listMountsWithin(folder)).length > 0) {
      // A peer would pass the unmount on to the file systems that the host has mounted in the shared folder.
      await runMountTool('mount', ['--make-rprivate', folder]);
      await runMountTool('umount', ['--lazy', folder]);
    }
    await rmdir(folder).catch(ignoreSystemCodes('ENOENT'));
  }

  /** Releases the pins of all other owners. */
  async sweep(kept: ReadonlySet<string>): Promise<void> {
    for (const owner of (await readdir(this.#folder).catch(ignoreSystemCodes('ENOENT'))) ?? [])
      if (!kept.has(owner)) await this.release(owner);
    if (kept.size === 0) await rmdir(this.#folder).catch(ignoreSystemCodes('ENOENT'));
  }
}

async function createPin(pin: string, { path, mode, creates }: PinRequest): Promise<void> {
  await using source = await openWithoutLinks(path, { creates });
  await mkdir(dirname(pin), { recursive: true });
  await ((await source.stat()).isDirectory() ? mkdir(pin) : writeFile(pin, ''));
  await runMountTool('mount', ['--rbind', ...PROPAGATION[mode], '/proc/self/fd/3', pin], source);
  if (mode !== 'read-only') return;
  // Engines before version 25 leave the file systems below a read-only mount writable.
  const listWritable = async (): Promise<MountEntry[]> =>
    (await listMountsWithin(pin)).filter(({ point, isReadOnly }) => point !== pin && !isReadOnly);
  const inner = await listWritable();
  for (const { point } of inner) {
    await using mounted = await openWithoutLinks(point);
    await runMountTool('mount', ['-o', 'remount,bind,ro,nosuid,nodev', '/proc/self/fd/3'], mounted);
  }
  const [left] = inner.length > 0 ? await listWritable() : [];
  if (left) throw createPathError(path, `the file system at ${toHostPath(left.point)} cannot be made read-only`);
}

/** Leaves out a mount that a later one at the same point hides, as an automounter's is. */
async function listMountsWithin(folder: string): Promise<MountEntry[]> {
  const mounts = parseMountInfo(await readFile('/proc/self/mountinfo', 'utf8'));
  return [...new Map(mounts.map((mount) => [mount.point, mount])).values()].filter(({ point }) =>
    isWithin(point, folder),
  );
}

/** `file` becomes descriptor 3. The tools must not turn that into a path again, which could have changed by then. */
async function runMountTool(tool: 'mount' | 'umount', args: string[], file?: FileHandle): Promise<void> {
  const child = spawn(tool, ['--no-canonicalize', ...args], {
    stdio: ['ignore', 'ignore', 'pipe', file?.fd ?? 'ignore'],
  });
  const [complaint] = await Promise.all([child.stderr && text(child.stderr), once(child, 'close')]);
  if (child.exitCode !== 0) throw new Error(complaint?.trim().split('\n')[0] || `${tool} has failed`);
}
