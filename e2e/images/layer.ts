import { createHash, randomUUID } from 'node:crypto';
import { createReadStream, createWriteStream, existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, readlink, rename, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { writeEntries, type AddEntry } from '../../engine/archives/write-tar.js';
import { CACHE } from './cache.js';

interface Place {
  /** From the root, without a leading slash. */
  path: string;
  uid?: number;
}
/** A file, folder or link in an image. */
export type Entry = Place &
  (
    | { kind: 'file'; from: string; mode: number }
    | { kind: 'text'; text: string; mode: number }
    | { kind: 'folder'; mode: number }
    | { kind: 'link'; to: string }
  );

/** A tar file. Its bytes depend only on its entries. */
export interface Layer {
  file: string;
  /** Digest of the file, as sha256:…. */
  digest: string;
  size: number;
}

export const file = (path: string, from: string, mode = 0o644): Entry => ({ kind: 'file', path, from, mode });
export const text = (path: string, content: string, mode = 0o644): Entry => ({
  kind: 'text',
  path,
  text: content,
  mode,
});
export const folder = (path: string, mode = 0o755, uid = 0): Entry => ({ kind: 'folder', path, mode, uid });
export const link = (path: string, to: string): Entry => ({ kind: 'link', path, to });

/**
 * Returns a folder of this machine as entries below `path`, optionally only the `wanted` files. Root becomes the owner.
 */
export async function tree(path: string, from: string, wanted = (_name: string): boolean => true): Promise<Entry[]> {
  const entries: Entry[] = [];
  for (const found of await readdir(from, { withFileTypes: true })) {
    const [inside, outside] = [`${path}/${found.name}`, join(from, found.name)];
    if (found.isDirectory()) entries.push(...(await tree(inside, outside, wanted)));
    else if (!wanted(found.name)) continue;
    else if (found.isSymbolicLink()) entries.push(link(inside, await readlink(outside)));
    else entries.push(file(inside, outside, (await stat(outside)).mode & 0o111 ? 0o755 : 0o644));
  }
  return entries;
}

/** Returns the layer with these entries from the cache. Creates it if necessary. */
export async function layerOf(entries: readonly Entry[]): Promise<Layer> {
  const sorted = [...entries].sort((a, b) => (a.path < b.path ? -1 : 1));
  const key = createHash('sha256');
  for (const entry of sorted) {
    const content = entry.kind === 'file' ? digestOf(entry.from) : '';
    key.update(JSON.stringify({ ...entry, from: content }));
  }
  const base = join(CACHE, key.digest('hex'));
  if (!existsSync(`${base}.json`)) await write(base, sorted);
  return { file: `${base}.tar`, ...(JSON.parse(await readFile(`${base}.json`, 'utf8')) as Omit<Layer, 'file'>) };
}

async function write(base: string, entries: readonly Entry[]): Promise<void> {
  await mkdir(CACHE, { recursive: true });
  const draft = `${base}.${randomUUID()}`; // another process may create the same layer
  const tar = writeEntries(async (add) => {
    for (const entry of entries) await writeEntry(add, entry);
  });
  await pipeline(tar, createWriteStream(draft));
  const about = { digest: `sha256:${digestOf(draft)}`, size: (await stat(draft)).size };
  await rename(draft, `${base}.tar`);
  await writeFile(`${draft}.json`, JSON.stringify(about));
  await rename(`${draft}.json`, `${base}.json`);
}

async function writeEntry(add: AddEntry, entry: Entry): Promise<void> {
  const { path: name, uid = 0 } = entry;
  const common = { name, uid, gid: uid, mtime: new Date(0) };
  if (entry.kind === 'link') return add({ ...common, type: 'symlink', linkname: entry.to });
  const header = { ...common, mode: entry.mode };
  if (entry.kind === 'folder') return add({ ...header, type: 'directory' });
  if (entry.kind === 'text') return add({ ...header, size: Buffer.byteLength(entry.text) }, [Buffer.from(entry.text)]);
  return add({ ...header, size: (await stat(entry.from)).size }, createReadStream(entry.from));
}

/** Without a stream, which would cost more than the digest for each of thousands of small files. */
const digestOf = (path: string): string => createHash('sha256').update(readFileSync(path)).digest('hex');
