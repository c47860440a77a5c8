/**
 * Loads the npm package of swarm-ts itself, for the commands that install or upgrade it on hosts. The package comes
 * from a file, or is the one that the running command is part of.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import * as v from 'valibot';
import { swarmError } from '../../lib/errors.js';
import type { Io } from '../app.js';
import { packPackage, unpackPackage, readPackageFolder, PACKAGE_BYTES_MAX, type PackageFiles } from './archive.js';
import { INSTALLER_FILE, isBuild, RELEASE_FILE, type Release } from './release.js';
import { PLATFORMS } from './runtime/archives.js';
import { NodejsProvider } from './runtime/supply.js';

export interface SwarmPackage {
  /** In base64, as the installer takes it. */
  archive: string;
  /** The package's unpacked size. */
  bytes: number;
  /**
   * The package's exact version (`build`), and its feature level (`level`): a number that says which options it
   * supports. Undefined if the package does not state them.
   */
  release: Release | undefined;
}

const RELEASE_SCHEMA = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ build: v.pipe(v.string(), v.check(isBuild)), level: v.number() }),
);

/**
 * Reads a package as `npm pack` writes it. Rejects the archives for single platforms, which include a Node.js. Throws
 * FILE_UNREADABLE, PACKAGE_INVALID.
 */
export async function readPackage(io: Io, file: string): Promise<SwarmPackage> {
  if (PLATFORMS.some((platform) => file.endsWith(`-${platform}.tar.gz`)))
    throw swarmError('PACKAGE_INVALID', { what: file, why: 'unpack it, and run its bin/swarm without a file' });
  const archive = io.readBytes(file, PACKAGE_BYTES_MAX);
  return buildPackage(archive, await unpackPackage(archive, file));
}

/** Packs the files of the running command. Throws NOT_BUNDLED. */
export async function readOwnPackage(io: Io): Promise<SwarmPackage> {
  const files = readPackageFolder(getOwnFolder(io));
  return buildPackage(await packPackage(files), files);
}

/** What a command needs to install any version of swarm-ts on hosts, besides the package. */
export interface InstallerKit {
  /** The source code of the installer, the program that is uploaded to a host and installs swarm-ts there. */
  installer: string;
  /** Provides a Node.js for hosts that have none. */
  nodejsProvider: NodejsProvider;
}

/** Throws NOT_BUNDLED. */
export const loadInstallerKit = (io: Io): InstallerKit => ({
  installer: readFileSync(join(getOwnFolder(io), INSTALLER_FILE), 'utf8'),
  nodejsProvider: new NodejsProvider(io),
});

/**
 * Returns the top folder of this command's package. `swarmdCommand` is the command line that starts swarmd. It ends
 * with FOLDER/dist/bundle/node/main.js, so the top folder is four levels up. Throws NOT_BUNDLED if the command does not
 * run from a built package.
 */
function getOwnFolder({ swarmd: swarmdCommand }: Io): string {
  const folder = resolve(swarmdCommand.at(-1) ?? '', '../../../..');
  if (!existsSync(join(folder, INSTALLER_FILE))) throw swarmError('NOT_BUNDLED', {});
  return folder;
}

function buildPackage(archive: Uint8Array, files: PackageFiles): SwarmPackage {
  const release = v.safeParse(RELEASE_SCHEMA, files.get(RELEASE_FILE)?.toString());
  const bytes = [...files.values()].reduce((sum, data) => sum + data.length, 0);
  return {
    archive: Buffer.from(archive).toString('base64'),
    bytes,
    release: release.success ? release.output : undefined,
  };
}
