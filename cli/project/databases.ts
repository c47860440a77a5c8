/** Recognizes database files, which a deploy never copies from a project into a volume. No I/O. */

/** Databases that are recognized by a file name in their data folder. */
const FOLDERS: readonly [name: string, file: RegExp][] = [
  ['PostgreSQL', /^PG_VERSION$/],
  ['MySQL or MariaDB', /^(ibdata1|mysql\.ibd|aria_log_control)$/],
  ['MongoDB', /^WiredTiger$/],
  ['Redis', /^(dump\.rdb|appendonly\.aof(\.manifest)?)$/],
  ['LevelDB or RocksDB', /^MANIFEST-\d{6}$/],
  ['Elasticsearch', /^node\.lock$/],
];

/** Databases that are recognized by the first bytes of a file. */
const FILES: readonly [name: string, offset: number, magic: Buffer][] = [
  ['SQLite', 0, Buffer.from('SQLite format 3\0')],
  ['Bolt', 16, Buffer.from([0xed, 0xda, 0x0c, 0xed])],
];
export const HEAD_BYTES = 20;

const described = (name: string | undefined): string | undefined => name && `a database of ${name}`;

export const databaseInFolder = (names: readonly string[]): string | undefined =>
  described(FOLDERS.find(([, file]) => names.some((name) => file.test(name)))?.[0]);

export const databaseInFile = (head: Buffer): string | undefined =>
  described(FILES.find(([, offset, magic]) => head.subarray(offset, offset + magic.length).equals(magic))?.[0]);

/** Whether the file is the journal of a sibling file. SQLite would apply a journal to any database of that name. */
export const isJournal = (name: string, beside: readonly string[]): boolean =>
  beside.includes(/^(.+)-(wal|shm|journal)$/.exec(name)?.[1] ?? '');
