/** Lists a folder tree with GNU find, which is fifteen times as fast as a walk in Node.js. */
import type { Millis } from '../../lib/clock.js';
import type { TreePath } from '../volumes/tree.js';
import { streamTool, type ToolOptions } from './tools.js';

export interface ListedEntry {
  kind: 'file' | 'folder' | 'other';
  inode: string;
  /** The number of names. Always 1 for a folder. */
  links: number;
  size: number;
  /** The disk space, which is less than `size` if the file has holes or is compressed. */
  bytes: number;
  /** What an exact copy has too: type, size, mode, owner and mtime. */
  attributes: string;
  /** The ctime in seconds, with all its decimals. No program can set it back. */
  ctime: string;
}

/** Each folder comes before its content. Sockets are left out, since no backup has them. */
export type TreeListing = Map<TreePath, ListedEntry>;

const FIND_ARGS = ['-ignore_readdir_race', '!', '-type', 's', '-printf', '%y %i %n %s %b %m:%U:%G:%T@ %C@ %p\\0'];
const FIELD_COUNT = 7;
/** The unit of `%b`. */
const BLOCK_BYTES = 512;

/** Lists `options.cwd`, or only the `file` in it. */
export async function listTree(options: ToolOptions, file = ''): Promise<TreeListing> {
  const listing: TreeListing = new Map();
  let rest = '';
  for await (const chunk of streamTool(['find', file === '' ? '.' : `./${file}`, ...FIND_ARGS], options)) {
    const records = (rest + chunk.toString('latin1')).split('\0');
    rest = records.pop() ?? '';
    for (const record of records) listing.set(record.slice(record.indexOf(' .') + 1), parseEntry(record));
  }
  return listing;
}

function parseEntry(record: string): ListedEntry {
  const [type, inode = '', links, size, blocks, details, ctime = ''] = record.split(' ', FIELD_COUNT);
  const isFolder = type === 'd';
  return {
    kind: isFolder ? 'folder' : type === 'f' ? 'file' : 'other',
    inode,
    links: isFolder ? 1 : Number(links),
    size: Number(size),
    bytes: Number(blocks) * BLOCK_BYTES,
    // The size of a folder depends on the names that it once had.
    attributes: `${type}:${isFolder ? '' : size}:${details}`,
    ctime,
  };
}

export const getChangeTime = ({ ctime }: ListedEntry): Millis => Number(ctime) * 1000;

export const isSameVersion = (a: ListedEntry, b: ListedEntry): boolean =>
  a.ctime === b.ctime && a.inode === b.inode && a.attributes === b.attributes;

/** Returns a path that only one listing has, or whose entries fail `isSame`. */
export function findDifference(
  a: TreeListing,
  b: TreeListing,
  isSame: (a: ListedEntry, b: ListedEntry) => boolean,
): TreePath | undefined {
  for (const [path, entry] of a) {
    const other = b.get(path);
    if (!other || !isSame(entry, other)) return path;
  }
  if (a.size !== b.size) for (const path of b.keys()) if (!a.has(path)) return path;
  return undefined;
}

/** Counts a file with several names once. */
export function sumBytes(entries: Iterable<ListedEntry>): number {
  const countedInodes = new Set<string>();
  let total = 0;
  for (const { inode, links, bytes } of entries) {
    if (!countedInodes.has(inode)) total += bytes;
    if (links > 1) countedInodes.add(inode);
  }
  return total;
}

export const formatPath = (path: TreePath): string => JSON.stringify(Buffer.from(path, 'latin1').toString());
