/** Recognizes the files of databases, by their names and their first bytes. No I/O. */
import { PROGRAMS, SQLITE } from './programs.js';

/** How many of a file's first bytes `detectDatabaseFile` needs. */
export const HEAD_BYTES = 20;

const describeDatabase = (name: string | undefined): string | undefined => name && `a database of ${name}`;

const hasBytes = (head: Uint8Array, offset: number, bytes: string): boolean =>
  String.fromCodePoint(...head.subarray(offset, offset + bytes.length)) === bytes;

export function detectDatabaseFolder(names: readonly string[]): string | undefined {
  const isPresent = (marker: string | RegExp): boolean =>
    typeof marker === 'string' ? names.includes(marker) : names.some((name) => marker.test(name));
  return describeDatabase(PROGRAMS.find(({ markerFiles }) => markerFiles?.some(isPresent))?.name);
}

export const detectDatabaseFile = (head: Uint8Array): string | undefined =>
  describeDatabase(PROGRAMS.find(({ file }) => file && hasBytes(head, file.offset, file.magic))?.name);

export const hasSqliteName = (path: string): boolean =>
  SQLITE.file.extensions.some((extension) => path.toLowerCase().endsWith(`.${extension}`));

export const isSqliteLog = (name: string, head: Uint8Array): boolean =>
  name.endsWith('-wal') && hasBytes(head, 0, '\x37\x7f\x06');

/** Whether the file is the journal of a sibling file. SQLite would apply a journal to any database of that name. */
export const isSqliteJournal = (name: string, siblings: readonly string[]): boolean =>
  siblings.includes(/^(.+)-(wal|shm|journal)$/.exec(name)?.[1] ?? '');
