/**
 * Recognizes database files in the folder of a stack file. A deploy copies the bind-mounted files of that folder into
 * volumes, but must never copy a database. No I/O.
 */

/** Databases that are recognized by a file name in their data folder. */
const FOLDER_SIGNATURES: readonly [name: string, file: RegExp][] = [
  ['PostgreSQL', /^PG_VERSION$/],
  ['MySQL or MariaDB', /^(ibdata1|mysql\.ibd|aria_log_control)$/],
  ['MongoDB', /^WiredTiger$/],
  ['Redis', /^(dump\.rdb|appendonly\.aof(\.manifest)?)$/],
  ['LevelDB or RocksDB', /^MANIFEST-\d{6}$/],
  ['Elasticsearch', /^node\.lock$/],
];

/** Databases that are recognized by the first bytes of a file. */
const FILE_SIGNATURES: readonly [name: string, offset: number, magic: Uint8Array][] = [
  ['SQLite', 0, new TextEncoder().encode('SQLite format 3\0')],
  ['Bolt', 16, Uint8Array.of(0xed, 0xda, 0x0c, 0xed)],
];
/** How many of a file's first bytes `detectDatabaseFile` needs. */
export const HEAD_BYTES = 20;

const describeDatabase = (name: string | undefined): string | undefined => name && `a database of ${name}`;

export const detectDatabaseFolder = (names: readonly string[]): string | undefined =>
  describeDatabase(FOLDER_SIGNATURES.find(([, file]) => names.some((name) => file.test(name)))?.[0]);

export const detectDatabaseFile = (head: Uint8Array): string | undefined =>
  describeDatabase(
    FILE_SIGNATURES.find(([, offset, magic]) => magic.every((byte, index) => head[offset + index] === byte))?.[0],
  );

/** Whether the file is the journal of a sibling file. SQLite would apply a journal to any database of that name. */
export const isSqliteJournal = (name: string, siblings: readonly string[]): boolean =>
  siblings.includes(/^(.+)-(wal|shm|journal)$/.exec(name)?.[1] ?? '');
