/** The archives in which nodejs.org publishes Node.js. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { isSupportedNodejs, SUPPORTED_NODES } from '../../../host/nodejs-version.js';
import { messageOf, swarmError, type SwarmError } from '../../../lib/errors.js';
import { fileError } from '../../../lib/files.js';
import { limits } from '../../../lib/limits.js';
import { isOlder } from '../release.js';

export const PLATFORMS = ['linux-x64', 'linux-arm64', 'darwin-x64', 'darwin-arm64'] as const;
export type Platform = (typeof PLATFORMS)[number];

export interface NodeArchive {
  /** The archive's file name, such as "node-v24.1.0-linux-x64.tar.gz". */
  name: string;
  version: string;
  platform: Platform;
  /** The file or URL, for messages. */
  from: string;
  /** Returns the path of the archive on this machine, after verifying its checksum. Throws NODEJS_UNUSABLE. */
  file(): Promise<string>;
}

/** Checksums in hex, keyed by file name. */
export type Checksums = Readonly<Record<string, string>>;

export const sha256 = (data: Uint8Array): string => createHash('sha256').update(data).digest('hex');

export const unusable = (from: string, why: string, cause?: unknown): SwarmError =>
  swarmError('NODEJS_UNUSABLE', { from, why }, { cause });

/** Returns undefined for other files, and for platforms that we do not know. */
export function parseName(name: string): Pick<NodeArchive, 'name' | 'version' | 'platform'> | undefined {
  const [, version, rest] = /^node-v(\d+\.\d+\.\d+)-(.+)\.tar\.[gx]z$/.exec(name) ?? [];
  const platform = PLATFORMS.find((each) => each === rest);
  return version === undefined || platform === undefined ? undefined : { name, version, platform };
}

/** Returns the newest archive for a platform. Throws NODEJS_UNUSABLE if that is too old. */
export function newestFor(platform: Platform, archives: readonly NodeArchive[]): NodeArchive | undefined {
  const newest = archives
    .filter((archive) => archive.platform === platform)
    .reduce<NodeArchive | undefined>(
      (best, next) => (!best || isOlder(best.version, next.version) ? next : best),
      undefined,
    );
  if (!newest || isSupportedNodejs(newest.version)) return newest;
  throw unusable(newest.from, `it is too old, and ${SUPPORTED_NODES} is needed`);
}

/**
 * Returns the archive at a path, or all archives in a folder. An archive that is listed in `pinned` must match its
 * checksum. Throws FILE_UNREADABLE, NODEJS_UNUSABLE.
 */
export function archivesAt(path: string, pinned: Checksums): NodeArchive[] {
  const archives = filesAt(path).flatMap((from): NodeArchive[] => {
    const named = parseName(basename(from));
    if (!named) return [];
    const file = async (): Promise<string> => {
      const expected = pinned[named.name];
      if (expected !== undefined) check(from, await readFile(from), expected);
      return from;
    };
    return [{ ...named, from, file }];
  });
  if (archives.length > 0) return archives;
  throw unusable(path, 'an archive must have the name that nodejs.org gives it, such as node-v24.1.0-linux-x64.tar.gz');
}

function filesAt(path: string): string[] {
  try {
    return statSync(path).isDirectory() ? readdirSync(path).map((name) => join(path, name)) : [path];
  } catch (error) {
    throw fileError('FILE_UNREADABLE', path, error);
  }
}

/** Throws NODEJS_UNUSABLE. */
export function check(from: string, data: Uint8Array, expected: string): void {
  const found = sha256(data);
  if (found !== expected) throw unusable(from, `its SHA-256 is ${found}, but must be ${expected}`);
}

/**
 * Returns the content of a file below the archive's top folder. Uses the system's tar, which also reads xz. Throws
 * NODEJS_UNUSABLE.
 */
export async function readFrom(archive: NodeArchive, path: 'bin/node' | 'LICENSE'): Promise<Buffer> {
  const args = ['-xOf', await archive.file(), `node-v${archive.version}-${archive.platform}/${path}`];
  try {
    return (await promisify(execFile)('tar', args, { encoding: 'buffer', maxBuffer: limits.nodejs_bytes_max })).stdout;
  } catch (error) {
    const said =
      messageOf(error)
        .replace(/^Command failed.*\n\s*/, '')
        .split('\n')[0] ?? '';
    throw unusable(archive.from, `it does not unpack (${said})`, error);
  }
}
