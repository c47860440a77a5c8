/**
 * Keeps a second copy, in the folder `spare`, of the small files that make a host a node: node.json, the keys and the
 * certificates. If a disk repair or a faulty transfer of the directory removes, empties or truncates one of them, the
 * next start restores it.
 *
 * The copy is written first. After a crash between the two writes, the unchanged original wins, and the next successful
 * start updates its copy.
 */
import { existsSync } from 'node:fs';
import { mkdir, open, readFile, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { syncFolder, toFileError } from '../../lib/files.js';
import type { Log } from '../../lib/log.js';

const SPARE_FOLDER = 'spare';

interface FileKind {
  mode: number;
  /** Whether the text is complete, as far as can be checked without decrypting it. */
  isComplete: (text: string) => boolean;
}

const JSON_KIND: FileKind = { mode: 0o600, isComplete: isJsonWithFormatField };
const PEM_KIND: FileKind = {
  mode: 0o600,
  isComplete: (text) => /^-----BEGIN [^\0]*-----END CERTIFICATE-----\s*$/.test(text),
};
const FILE_KINDS = {
  'node.json': JSON_KIND,
  'manager-keys.json': JSON_KIND,
  'certificates/swarm-root-ca.crt': { ...PEM_KIND, mode: 0o644 },
  'certificates/swarm-node.pem': PEM_KIND,
};
/** Path in the state directory. */
export type FileWithSpareCopy = keyof typeof FILE_KINDS;

/** Named differently from the file itself, so that a backup that excludes the file by name still includes the copy. */
const getCopyPath = (stateDir: string, file: FileWithSpareCopy): string =>
  join(stateDir, SPARE_FOLDER, `${basename(file)}.copy`);

export async function writeWithCopy(stateDir: string, file: FileWithSpareCopy, text: string): Promise<void> {
  await writeFileDurably(getCopyPath(stateDir, file), text);
  await writeFileDurably(join(stateDir, file), text, FILE_KINDS[file].mode);
}

/**
 * Removes the file and its copy. The copy's removal is synced first: if only the copy reappeared after a power failure,
 * the next start would restore the file, and advise to check the disk.
 */
export async function removeWithCopy(stateDir: string, file: FileWithSpareCopy): Promise<void> {
  const copyPath = getCopyPath(stateDir, file);
  if (existsSync(copyPath)) {
    await rm(copyPath);
    await syncFolder(dirname(copyPath));
  }
  await rm(join(stateDir, file), { force: true });
}

/**
 * Restores missing and damaged files from their copies, and corrects permissions and owner. Throws STATE_DAMAGED if the
 * disk accepts no writes, and FILE_UNREADABLE without read permission.
 */
export async function restoreFromCopies(stateDir: string, log: Log): Promise<void> {
  for (const [file, { mode, isComplete }] of Object.entries(FILE_KINDS) as [FileWithSpareCopy, FileKind][]) {
    const path = join(stateDir, file);
    const copy = getCopyPath(stateDir, file);
    const [text, copyText] = await Promise.all([readIfReadable(path), readIfReadable(copy)]);
    if (copyText !== undefined) await fixPermissions(copy, copyText, 0o600, log);
    if (text !== undefined && isComplete(text)) await fixPermissions(path, text, mode, log);
    else if (copyText !== undefined && isComplete(copyText)) {
      try {
        await writeFileDurably(path, copyText, mode);
      } catch (error) {
        const detail = `it is missing or damaged, and its copy in ${SPARE_FOLDER}/ cannot take its place: ${getErrorMessage(error)}`;
        throw swarmError('STATE_DAMAGED', { path, detail }, { cause: error });
      }
      log.error({ path }, 'the file was missing or damaged, and its copy has taken its place: check the disk');
    }
  }
}

/**
 * Updates the copies. Call this only after the files have proved to be consistent with each other. Otherwise a file
 * that is complete but outdated could overwrite its newer copy, which is then the only good version.
 */
export async function refreshCopies(stateDir: string, log: Log): Promise<void> {
  for (const file of Object.keys(FILE_KINDS) as FileWithSpareCopy[]) {
    const path = join(stateDir, file);
    const [text, copyText] = await Promise.all([readIfReadable(path), readIfReadable(getCopyPath(stateDir, file))]);
    if (text === undefined || text === copyText) continue;
    await writeFileDurably(getCopyPath(stateDir, file), text).catch((error: unknown) =>
      log.warn({ path, reason: getErrorMessage(error) }, 'cannot keep a second copy of the file'),
    );
  }
}

/** Removes access for other users, which they may have gained when someone copied the state directory. */
async function fixPermissions(path: string, text: string, mode: number, log: Log): Promise<void> {
  if (!(await isExposed(path, mode))) return;
  log.warn({ path }, 'other users could access this file, possibly after a copy: restricted it to its owner');
  await writeFileDurably(path, text, mode).catch((error: unknown) =>
    log.warn({ path, reason: getErrorMessage(error) }, 'cannot write the file again'),
  );
}

/** Replaces the file atomically and durably: after a power failure, it has either the new content or the old. */
export async function writeFileDurably(path: string, content: string | Uint8Array, mode = 0o600): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const temporary = `${path}.new`;
  const file = await open(temporary, 'w', mode);
  try {
    await file.writeFile(content);
    await file.sync();
  } finally {
    await file.close();
  }
  await rename(temporary, path);
  await syncFolder(dirname(path));
}

async function isExposed(path: string, mode: number): Promise<boolean> {
  const stats = await stat(path);
  return (stats.mode & 0o777 & ~mode) !== 0 || stats.uid !== process.geteuid?.();
}

async function readIfReadable(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    // Missing permissions are not damage. The administrator must correct them.
    if ((error as NodeJS.ErrnoException).code === 'EACCES') throw toFileError('FILE_UNREADABLE', path, error);
    return undefined; // the code that needs the file reports why it cannot be read
  }
}

function isJsonWithFormatField(text: string): boolean {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null && 'format' in value;
  } catch {
    return false;
  }
}
