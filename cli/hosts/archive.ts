/**
 * Packs, unpacks and reads the package of swarm-ts, in the form that `npm pack` writes: a compressed tar file with one
 * top folder.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { readTar } from '../../engine/archives/read-tar.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { PROGRAMS } from './release.js';

/** The content of each file, by its path below the top folder. */
export type PackageFiles = ReadonlyMap<string, Buffer>;

/** Over ten times the size of the unpacked package. The limit keeps a wrong file from exhausting memory. */
export const PACKAGE_BYTES_MAX = 128 * 1024 * 1024;

/** Returns the files in a package's archive. `archiveName` is used in errors. Throws PACKAGE_INVALID. */
export async function unpackPackage(archive: Uint8Array, archiveName: string): Promise<PackageFiles> {
  const files = await readEntries(archive).catch((error: unknown) => {
    throw swarmError(
      'PACKAGE_INVALID',
      { what: archiveName, why: `it does not unpack (${getErrorMessage(error)})` },
      { cause: error },
    );
  });
  const missing = ['package.json', ...Object.values(PROGRAMS)].find((path) => !files.has(path));
  if (missing !== undefined) throw swarmError('PACKAGE_INVALID', { what: archiveName, why: `it lacks ${missing}` });
  return files;
}

async function readEntries(archive: Uint8Array): Promise<PackageFiles> {
  const files = new Map<string, Buffer>();
  for await (const { name, data } of readTar(gunzipSync(archive, { maxOutputLength: PACKAGE_BYTES_MAX }))) {
    const parts = name.split('/').slice(1);
    if (parts.includes('..')) throw new Error(`${name} leads out of its folder`);
    if (data) files.set(parts.join('/'), data);
  }
  return files;
}

/** Entry points (`main.js`) and files in `bin/` are executable. */
export const getFileMode = (path: string): number => (/(^|\/)(main\.js|bin\/\w+)$/.test(path) ? 0o755 : 0o644);

export async function packPackage(files: PackageFiles, topFolder = 'package'): Promise<Buffer> {
  const entries = pack();
  for (const [path, data] of files)
    entries.entry({ name: `${topFolder}/${path}`, mode: getFileMode(path), mtime: new Date(0) }, data);
  entries.finalize();
  return gzipSync(await buffer(entries));
}

/** Reads an installed package, or the files of a checkout that would go into a package. */
export function readPackageFolder(folder: string): PackageFiles {
  const { files: listed } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { files: string[] };
  const listFiles = (path: string): string[] =>
    statSync(join(folder, path)).isDirectory()
      ? readdirSync(join(folder, path)).flatMap((name) => listFiles(join(path, name)))
      : [path];
  const topLevelPaths = ['package.json', 'LICENSE', 'README.md', ...listed].filter((path) =>
    existsSync(join(folder, path)),
  );
  return new Map(topLevelPaths.flatMap(listFiles).map((path) => [path, readFileSync(join(folder, path))]));
}
