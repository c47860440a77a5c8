/** The package of swarm-ts in the form that `npm pack` writes: a compressed tar file with one top folder. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { readTar } from '../../engine/archives/read-tar.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { PROGRAMS } from './release.js';

/** The content of each file, by its path below the top folder. */
export type Files = ReadonlyMap<string, Buffer>;

/** Over ten times the size of the unpacked package. The limit keeps a wrong file from exhausting memory. */
export const PACKAGE_BYTES_MAX = 128 * 1024 * 1024;

/** Returns the files in a package's archive. `archiveName` is used in errors. Throws PACKAGE_INVALID. */
export async function filesIn(archive: Uint8Array, what: string): Promise<Files> {
  const files = await readEntries(archive).catch((error: unknown) => {
    throw swarmError('PACKAGE_INVALID', { what, why: `it does not unpack (${messageOf(error)})` }, { cause: error });
  });
  const missing = ['package.json', ...Object.values(PROGRAMS)].find((path) => !files.has(path));
  if (missing !== undefined) throw swarmError('PACKAGE_INVALID', { what, why: `it lacks ${missing}` });
  return files;
}

async function readEntries(archive: Uint8Array): Promise<Files> {
  const files = new Map<string, Buffer>();
  for await (const { name, data } of readTar(gunzipSync(archive, { maxOutputLength: PACKAGE_BYTES_MAX }))) {
    const parts = name.split('/').slice(1);
    if (parts.includes('..')) throw new Error(`${name} leads out of its folder`);
    if (data) files.set(parts.join('/'), data);
  }
  return files;
}

export const modeOf = (path: string): number => (/(^|\/)(main\.js|bin\/\w+)$/.test(path) ? 0o755 : 0o644);

export async function archiveOf(files: Files, top = 'package'): Promise<Buffer> {
  const entries = pack();
  for (const [path, data] of files)
    entries.entry({ name: `${top}/${path}`, mode: modeOf(path), mtime: new Date(0) }, data);
  entries.finalize();
  return gzipSync(await buffer(entries));
}

/** Reads an installed package, or the files of a checkout that would go into a package. */
export function filesOf(folder: string): Files {
  const { files: listed } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { files: string[] };
  const below = (path: string): string[] =>
    statSync(join(folder, path)).isDirectory()
      ? readdirSync(join(folder, path)).flatMap((name) => below(join(path, name)))
      : [path];
  const tops = ['package.json', 'LICENSE', 'README.md', ...listed].filter((path) => existsSync(join(folder, path)));
  return new Map(tops.flatMap(below).map((path) => [path, readFileSync(join(folder, path))]));
}
