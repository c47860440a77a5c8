/**
 * The manifest of a fileset: the list of files, folders and links in one mounted file or folder of a stack's project
 * directory. Pure.
 */
import { createHash } from 'node:crypto';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';

export interface FileEntry {
  kind: 'file';
  mode: number;
  size: number;
  /** SHA-256 of the content, in hex. */
  hash: string;
  isBinary: boolean;
}
export type Entry = FileEntry | { kind: 'folder'; mode: number } | { kind: 'link'; target: string };

/**
 * Entries by their paths, each folder before its content. "" is the top folder. A manifest has neither times nor
 * owners, so every checkout of a commit has the same manifest.
 */
export type Manifest = ReadonlyMap<string, Entry>;

/**
 * The mode bits that a folder may have. A file only has permission bits, so that it never runs with the rights of its
 * owner.
 */
export const FOLDER_MODE_MASK = 0o3777;
export const FILE_MODE_MASK = 0o777;

export const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));
export const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
export const childOf = (folder: string, name: string): string => (folder === '' ? name : `${folder}/${name}`);
export const isInside = (path: string, folder: string): boolean => folder === '' || `${path}/`.startsWith(`${folder}/`);

/** Like git, treats a file as binary if it has a null byte within this many bytes. */
export const BINARY_PROBE_BYTES = 8000;
export const looksBinary = (head: Uint8Array): boolean => head.subarray(0, BINARY_PROBE_BYTES).includes(0);

/** Files whose only purpose is to keep an empty folder in git. */
const PLACEHOLDERS = new Set(['.gitkeep', '.gitignore', '.keep']);
export const isPlaceholder = (path: string): boolean => PLACEHOLDERS.has(nameOf(path));

const ENV_FILE = /^(\.env(\.(?!(example|sample|dist|template)$).+)?|.+\.env)$/i;
export const isEnvFile = (path: string): boolean => ENV_FILE.test(nameOf(path));

/** Whether the entry is a file or a link. */
export const isLeaf = (entry: Pick<Entry, 'kind'> | undefined): boolean =>
  entry !== undefined && entry.kind !== 'folder';

export const hasFiles = (manifest: Manifest): boolean =>
  [...manifest].some(([path, { kind }]) => kind !== 'folder' && !isPlaceholder(path));

/** Whether two entries have the same content, whatever their modes. Undefined stands for a path that does not exist. */
export function sameContent(a: Entry | undefined, b: Entry | undefined): boolean {
  if (a?.kind === 'file' && b?.kind === 'file') return a.hash === b.hash;
  if (a?.kind === 'link' && b?.kind === 'link') return a.target === b.target;
  return a?.kind === b?.kind;
}

const modeOf = (entry: Entry | undefined): number | undefined => (entry?.kind === 'link' ? undefined : entry?.mode);

/** Returns the paths whose content or mode differs, each folder before its content. */
export function changedPaths(before: Manifest, after: Manifest): string[] {
  const differs = (path: string): boolean =>
    !sameContent(before.get(path), after.get(path)) || modeOf(before.get(path)) !== modeOf(after.get(path));
  return [...new Set([...before.keys(), ...after.keys()])].filter(differs).sort();
}

/** The output is deterministic: the same manifest always gives the same text. */
export function manifestText(manifest: Manifest): string {
  const rows = [...manifest]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([path, entry]) => {
      if (entry.kind === 'file') return [path, entry.kind, entry.mode, entry.size, entry.hash, entry.isBinary];
      return [path, entry.kind, entry.kind === 'link' ? entry.target : entry.mode];
    });
  return JSON.stringify(rows);
}

/** Returns the digest that identifies the fileset with this serialized manifest. */
export const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex');
export const isDigest = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);

export const damaged = (why: string): SwarmError => swarmError('FILESET_DAMAGED', { why });

/**
 * Parses an untrusted manifest. Every path must be in a folder of the manifest, so that none leads out of the top
 * folder or through a link. Throws FILESET_DAMAGED.
 */
export function parseManifest(text: string): Manifest {
  const rows = rowsOf(text);
  const manifest = new Map<string, Entry>();
  let bytes = 0;
  for (const row of rows) {
    const [path, ...rest] = Array.isArray(row) ? (row as unknown[]) : [];
    const entry = entryOf(rest);
    if (typeof path !== 'string' || !entry || manifest.has(path)) throw damaged('their manifest has an invalid entry');
    const isPlaced = path === '' ? entry.kind === 'folder' : manifest.get(parentOf(path))?.kind === 'folder';
    if (!isPlaced || (path !== '' && !isRelativePath(path))) throw damaged(`${JSON.stringify(path)} is in no folder`);
    if (entry.kind === 'file') bytes += entry.size;
    manifest.set(path, entry);
  }
  if (manifest.size === 0) throw damaged('their manifest is empty');
  if (bytes > limits.fileset_bytes_max) throw damaged('they are too large');
  return manifest;
}

export const isRelativePath = (path: string): boolean =>
  !path.includes('\0') && path.split('/').every((name) => name !== '' && name !== '.' && name !== '..');

function rowsOf(text: string): unknown[] {
  let rows: unknown;
  try {
    rows = JSON.parse(text);
  } catch (cause) {
    throw swarmError('FILESET_DAMAGED', { why: 'their manifest is not valid JSON' }, { cause });
  }
  if (!Array.isArray(rows) || rows.length > limits.fileset_entries_max) throw damaged('their manifest is too long');
  return rows;
}

const isWhole = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const isMode = (value: unknown, mask: number): value is number => isWhole(value) && value <= mask;

function entryOf([kind, first, size, hash, isBinary]: unknown[]): Entry | undefined {
  if (kind === 'folder') return isMode(first, FOLDER_MODE_MASK) ? { kind, mode: first } : undefined;
  if (kind === 'link') return typeof first === 'string' && /^[^\0]+$/.test(first) ? { kind, target: first } : undefined;
  const isFile = kind === 'file' && isMode(first, FILE_MODE_MASK) && isWhole(size) && typeof isBinary === 'boolean';
  return isFile && typeof hash === 'string' && isDigest(hash) ? { kind, mode: first, size, hash, isBinary } : undefined;
}
