/** The archives in which nodejs.org publishes Node.js. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { isSupportedNodejs, OLDEST_NODEJS } from '../../../host/nodejs-version.js';
import { getErrorMessage, swarmError, type SwarmError } from '../../../lib/errors.js';
import { toFileError } from '../../../lib/files.js';
import { limits } from '../../../lib/limits.js';
import { isOlderVersion } from '../release.js';

export const PLATFORMS = ['linux-x64', 'linux-arm64', 'darwin-x64', 'darwin-arm64'] as const;
export type NodejsPlatform = (typeof PLATFORMS)[number];

export interface NodejsArchive {
  /** The archive's file name, such as "node-v26.1.0-linux-x64.tar.gz". */
  name: string;
  version: string;
  platform: NodejsPlatform;
  /** The file or URL, for messages. */
  origin: string;
  /** Returns the path of the archive on this machine, after verifying its checksum. Throws NODEJS_UNUSABLE. */
  getVerifiedFile(): Promise<string>;
}

/** Checksums in hex, keyed by file name. */
export type Checksums = Readonly<Record<string, string>>;

export const computeSha256 = (data: Uint8Array): string => createHash('sha256').update(data).digest('hex');

export const nodejsUnusableError = (origin: string, why: string, cause?: unknown): SwarmError =>
  swarmError('NODEJS_UNUSABLE', { from: origin, why }, { cause });

/** Returns undefined for other files, and for platforms that we do not know. */
export function parseArchiveName(name: string): Pick<NodejsArchive, 'name' | 'version' | 'platform'> | undefined {
  const [, version, platformName] = /^node-v(\d+\.\d+\.\d+)-(.+)\.tar\.[gx]z$/.exec(name) ?? [];
  const platform = PLATFORMS.find((known) => known === platformName);
  return version === undefined || platform === undefined ? undefined : { name, version, platform };
}

/** Returns the newest archive for a platform. Throws NODEJS_UNUSABLE if that is too old. */
export function findNewestArchive(
  platform: NodejsPlatform,
  archives: readonly NodejsArchive[],
): NodejsArchive | undefined {
  const newest = archives
    .filter((archive) => archive.platform === platform)
    .reduce<NodejsArchive | undefined>(
      (best, next) => (!best || isOlderVersion(best.version, next.version) ? next : best),
      undefined,
    );
  if (!newest || isSupportedNodejs(newest.version)) return newest;
  throw nodejsUnusableError(newest.origin, `it is too old, and ${OLDEST_NODEJS} or later is needed`);
}

/**
 * Returns the archive at a path, or all archives in a folder. `pinned` has the checksums that ship with swarm-ts: an
 * archive that is listed there must match. Throws FILE_UNREADABLE, NODEJS_UNUSABLE.
 */
export function findArchives(path: string, pinned: Checksums): NodejsArchive[] {
  const archives = listFiles(path).flatMap((origin): NodejsArchive[] => {
    const parsed = parseArchiveName(basename(origin));
    if (!parsed) return [];
    const getVerifiedFile = async (): Promise<string> => {
      const expected = pinned[parsed.name];
      if (expected !== undefined) verifyChecksum(origin, await readFile(origin), expected);
      return origin;
    };
    return [{ ...parsed, origin, getVerifiedFile }];
  });
  if (archives.length > 0) return archives;
  throw nodejsUnusableError(
    path,
    'an archive must have the name that nodejs.org gives it, such as node-v26.1.0-linux-x64.tar.gz',
  );
}

function listFiles(path: string): string[] {
  try {
    return statSync(path).isDirectory() ? readdirSync(path).map((name) => join(path, name)) : [path];
  } catch (error) {
    throw toFileError('FILE_UNREADABLE', path, error);
  }
}

/** Throws NODEJS_UNUSABLE. */
export function verifyChecksum(origin: string, data: Uint8Array, expected: string): void {
  const actual = computeSha256(data);
  if (actual !== expected) throw nodejsUnusableError(origin, `its SHA-256 is ${actual}, but must be ${expected}`);
}

/**
 * Returns the content of a file below the archive's top folder. Uses the system's tar, which also reads xz. Throws
 * NODEJS_UNUSABLE.
 */
export async function extractFile(archive: NodejsArchive, path: 'bin/node' | 'LICENSE'): Promise<Buffer> {
  const args = ['-xOf', await archive.getVerifiedFile(), `node-v${archive.version}-${archive.platform}/${path}`];
  try {
    return (await promisify(execFile)('tar', args, { encoding: 'buffer', maxBuffer: limits.nodejs_bytes_max })).stdout;
  } catch (error) {
    const firstLine =
      getErrorMessage(error)
        .replace(/^Command failed.*\n\s*/, '')
        .split('\n')[0] ?? '';
    throw nodejsUnusableError(archive.origin, `it does not unpack (${firstLine})`, error);
  }
}
