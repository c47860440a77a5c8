/** Its manifest lists the files, folders and symbolic links in it. Pure. */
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
export type ManifestEntry = FileEntry | { kind: 'folder'; mode: number } | { kind: 'link'; target: string };

/**
 * Entries by their paths, each folder before its content. "" is the top folder. A manifest has neither times nor
 * owners, so every checkout of a commit has the same manifest.
 */
export type FilesetManifest = ReadonlyMap<string, ManifestEntry>;

/** The mode bits that a folder may have. A file only has permission bits, so that it is never setuid or setgid. */
export const FOLDER_MODE_MASK = 0o3777;
export const FILE_MODE_MASK = 0o777;

export const getParentPath = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));
export const getBaseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
export const joinPath = (folder: string, name: string): string => (folder === '' ? name : `${folder}/${name}`);
export const isInsideFolder = (path: string, folder: string): boolean =>
  folder === '' || `${path}/`.startsWith(`${folder}/`);

/** Like git, treats a file as binary if it has a null byte within this many bytes. */
export const BINARY_PROBE_BYTES = 8000;
export const looksBinary = (head: Uint8Array): boolean => head.subarray(0, BINARY_PROBE_BYTES).includes(0);

/** Files whose only purpose is to keep an empty folder in git. */
const PLACEHOLDER_FILES = new Set(['.gitkeep', '.gitignore', '.keep']);
export const isPlaceholderFile = (path: string): boolean => PLACEHOLDER_FILES.has(getBaseName(path));

const ENV_FILE = /^(\.env(\.(?!(example|sample|dist|template)$).+)?|.+\.env)$/i;
export const isEnvFile = (path: string): boolean => ENV_FILE.test(getBaseName(path));

/** Whether the entry is a file or a link. */
export const isLeaf = (entry: Pick<ManifestEntry, 'kind'> | undefined): boolean =>
  entry !== undefined && entry.kind !== 'folder';

export const hasFiles = (manifest: FilesetManifest): boolean =>
  [...manifest].some(([path, { kind }]) => kind !== 'folder' && !isPlaceholderFile(path));

/** Whether two entries have the same content, whatever their modes. Undefined stands for a path that does not exist. */
export function hasSameContent(a: ManifestEntry | undefined, b: ManifestEntry | undefined): boolean {
  if (a?.kind === 'file' && b?.kind === 'file') return a.hash === b.hash;
  if (a?.kind === 'link' && b?.kind === 'link') return a.target === b.target;
  return a?.kind === b?.kind;
}

const getMode = (entry: ManifestEntry | undefined): number | undefined =>
  entry?.kind === 'link' ? undefined : entry?.mode;

/** Returns the paths whose content or mode differs, each folder before its content. */
export function listChangedPaths(before: FilesetManifest, after: FilesetManifest): string[] {
  const differs = (path: string): boolean =>
    !hasSameContent(before.get(path), after.get(path)) || getMode(before.get(path)) !== getMode(after.get(path));
  return [...new Set([...before.keys(), ...after.keys()])].filter(differs).sort();
}

/** The output is deterministic: the same manifest always gives the same text. */
export function serializeManifest(manifest: FilesetManifest): string {
  const rows = [...manifest]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([path, entry]) => {
      if (entry.kind === 'file') return [path, entry.kind, entry.mode, entry.size, entry.hash, entry.isBinary];
      return [path, entry.kind, entry.kind === 'link' ? entry.target : entry.mode];
    });
  return JSON.stringify(rows);
}

/** Returns the digest that identifies the fileset with this serialized manifest. */
export const computeManifestDigest = (text: string): string => createHash('sha256').update(text).digest('hex');
export const isDigest = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);

export const createFilesetDamagedError = (why: string): SwarmError => swarmError('FILESET_DAMAGED', { why });

/**
 * Parses an untrusted manifest. Every path must be in a folder of the manifest, so that none leads out of the top
 * folder or through a link. Throws FILESET_DAMAGED.
 */
export function parseManifest(text: string): FilesetManifest {
  const rows = parseRows(text);
  const manifest = new Map<string, ManifestEntry>();
  let bytes = 0;
  for (const row of rows) {
    const [path, ...fields] = Array.isArray(row) ? (row as unknown[]) : [];
    const entry = parseEntry(fields);
    if (typeof path !== 'string' || !entry || manifest.has(path))
      throw createFilesetDamagedError('their manifest has an invalid entry');
    const hasParentFolder =
      path === '' ? entry.kind === 'folder' : manifest.get(getParentPath(path))?.kind === 'folder';
    if (!hasParentFolder || (path !== '' && !isRelativePath(path)))
      throw createFilesetDamagedError(`${JSON.stringify(path)} is in no folder`);
    if (entry.kind === 'file') bytes += entry.size;
    manifest.set(path, entry);
  }
  if (manifest.size === 0) throw createFilesetDamagedError('their manifest is empty');
  if (bytes > limits.fileset_bytes_max) throw createFilesetDamagedError('they are too large');
  return manifest;
}

export const isRelativePath = (path: string): boolean =>
  !path.includes('\0') && path.split('/').every((name) => name !== '' && name !== '.' && name !== '..');

function parseRows(text: string): unknown[] {
  let rows: unknown;
  try {
    rows = JSON.parse(text);
  } catch (cause) {
    throw swarmError('FILESET_DAMAGED', { why: 'their manifest is not valid JSON' }, { cause });
  }
  if (!Array.isArray(rows) || rows.length > limits.fileset_entries_max)
    throw createFilesetDamagedError('their manifest is too long');
  return rows;
}

const isNonNegativeInteger = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const isMode = (value: unknown, mask: number): value is number => isNonNegativeInteger(value) && value <= mask;

function parseEntry([kind, modeOrTarget, size, hash, isBinary]: unknown[]): ManifestEntry | undefined {
  if (kind === 'folder') return isMode(modeOrTarget, FOLDER_MODE_MASK) ? { kind, mode: modeOrTarget } : undefined;
  if (kind === 'link')
    return typeof modeOrTarget === 'string' && /^[^\0]+$/.test(modeOrTarget)
      ? { kind, target: modeOrTarget }
      : undefined;
  const isFile =
    kind === 'file' &&
    isMode(modeOrTarget, FILE_MODE_MASK) &&
    isNonNegativeInteger(size) &&
    typeof isBinary === 'boolean';
  return isFile && typeof hash === 'string' && isDigest(hash)
    ? { kind, mode: modeOrTarget, size, hash, isBinary }
    : undefined;
}
