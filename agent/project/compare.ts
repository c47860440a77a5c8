/** Compares a volume with what the project has put there. */
import type { Millis } from '../../lib/clock.js';
import { sameContent, type Entry, type Manifest } from '../../model/project/manifest.js';
import { binaryFolders, pathsToRead, planMerge, type Found, type Merge } from '../../model/project/merge.js';
import type { SafeTree } from './safe-tree.js';

/** File times advance in steps, so a file that has just changed may change again without a new time. */
const SETTLED_MS: Millis = 2000;

const sizesOf = (...entries: (Entry | undefined)[]): number[] =>
  entries.flatMap((entry) => (entry?.kind === 'file' ? entry.size : []));
const isSame = (found: Found | undefined, entry: Entry | undefined): boolean =>
  found?.kind !== 'other' && sameContent(found, entry);

/** Remembers the files that had the project's content, so that the next look only reads their times. */
export interface Verified {
  stamps: Map<string, string>;
  now: Millis;
}

/**
 * Whether the folder has other content than `base`. Modes and owners do not count, since many images set them at each
 * start. Nor do new, empty folders, which the engine makes for mounts.
 */
export async function hasWrites(tree: SafeTree, base: Manifest, verified?: Verified): Promise<boolean> {
  let seen = 0;
  for await (const { path, stats } of tree.walk()) {
    const entry = base.get(path);
    if (!entry && stats?.isDirectory()) continue;
    if (!entry || !stats) return true;
    seen++;
    const stamp = `${stats.ino} ${stats.size} ${stats.ctimeMs} ${entry.kind === 'file' ? entry.hash : ''}`;
    if (verified?.stamps.get(path) === stamp) continue;
    if (!isSame(await tree.read(path, sizesOf(entry)), entry)) return true;
    if (verified && stats.ctimeMs < verified.now - SETTLED_MS) verified.stamps.set(path, stamp);
  }
  return seen < base.size - 1;
}

/** Changes nothing. */
export async function mergeOf(tree: SafeTree, base: Manifest, wanted: Manifest): Promise<Merge> {
  const found = new Map<string, Found>();
  for (const path of pathsToRead(base, wanted)) {
    const entry = await tree.read(path, sizesOf(base.get(path), wanted.get(path)));
    // A file can only take the place of a folder that the merge empties.
    const isInTheWay = entry?.kind === 'folder' && (wanted.get(path)?.kind ?? 'folder') !== 'folder';
    if (entry) found.set(path, isInTheWay && (await hasMore(tree, base, path)) ? { kind: 'other' } : entry);
  }
  const dataFolders: string[] = [];
  for (const folder of binaryFolders(base, wanted))
    if (await hasWrittenBinary(tree, folder, base, wanted)) dataFolders.push(folder);
  return planMerge({ base, wanted, found, dataFolders });
}

async function hasMore(tree: SafeTree, base: Manifest, folder: string): Promise<boolean> {
  for await (const { path } of tree.walk(folder))
    if (!isSame(await tree.read(path, sizesOf(base.get(path))), base.get(path))) return true;
  return false;
}

async function hasWrittenBinary(tree: SafeTree, folder: string, ...manifests: Manifest[]): Promise<boolean> {
  for await (const { path, stats } of tree.walk(folder, false)) {
    const known = manifests.map((manifest) => manifest.get(path));
    const found = stats?.isFile() ? await tree.read(path, sizesOf(...known)) : undefined;
    if (found?.kind === 'file' && found.isBinary && !known.some((entry) => isSame(found, entry))) return true;
  }
  return false;
}
