/** Loads packages of swarm-ts on this machine: from a file, or the package that this command is part of. */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as v from 'valibot';
import { swarmError } from '../../lib/errors.js';
import type { Io } from '../app.js';
import { archiveOf, filesIn, filesOf, PACKAGE_BYTES_MAX, type Files } from './archive.js';
import { INSTALLER_FILE, isBuild, RELEASE_FILE, type Release } from './release.js';
import { PLATFORMS } from './runtime/archives.js';
import { Supply } from './runtime/supply.js';

export interface Package {
  /** In base64, as the installer takes it. */
  archive: string;
  /** The package's unpacked size. */
  bytes: number;
  /** Undefined for a version before 0.7.0. */
  release: Release | undefined;
}

const RELEASE = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ build: v.pipe(v.string(), v.check(isBuild)), level: v.number() }),
);

/** Throws FILE_UNREADABLE, PACKAGE_INVALID. */
export async function readPackage(io: Io, file: string): Promise<Package> {
  if (PLATFORMS.some((platform) => file.endsWith(`-${platform}.tar.gz`)))
    throw swarmError('PACKAGE_INVALID', { what: file, why: 'unpack it, and run its bin/swarm without a file' });
  const archive = io.readBytes(file, PACKAGE_BYTES_MAX);
  return described(archive, await filesIn(archive, file));
}

/** Throws NOT_BUNDLED. */
export async function ownPackage(io: Io): Promise<Package> {
  const files = filesOf(ownFolder(io));
  return described(await archiveOf(files), files);
}

/** What a command needs to work on hosts, whichever package they get. */
export interface Kit {
  /** The source code of the installer program. */
  installer: string;
  /** Provides a Node.js for hosts that have none. */
  supply: Supply;
}

/** Throws NOT_BUNDLED. */
export const kitOf = (io: Io): Kit => ({
  installer: readFileSync(join(ownFolder(io), INSTALLER_FILE), 'utf8'),
  supply: new Supply(io),
});

function ownFolder({ swarmd }: Io): string {
  const folder = resolve(swarmd.at(-1) ?? '', '../../../..');
  if (!existsSync(join(folder, INSTALLER_FILE))) throw swarmError('NOT_BUNDLED', {});
  return folder;
}

function described(archive: Uint8Array, files: Files): Package {
  const release = v.safeParse(RELEASE, files.get(RELEASE_FILE)?.toString());
  const bytes = [...files.values()].reduce((sum, data) => sum + data.length, 0);
  return {
    archive: Buffer.from(archive).toString('base64'),
    bytes,
    release: release.success ? release.output : undefined,
  };
}
