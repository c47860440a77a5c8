/** Numbers in two folders: each has an uploaded file, and a row in SQLite. Nothing is touched before the first request. */
import { execFile } from 'node:child_process';
import { constants, existsSync, readdirSync, readFileSync } from 'node:fs';
import { appendFile, mkdir, open, stat, truncate, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { findContainerId, LOG_ENTRIES_MAX, LOG_ENTRY_BYTES, type Answer, type NumberStore } from './numbers.js';

/** EXTRA also syncs the removal of the journal. Without that, a power loss can roll back the last commit. */
const PREAMBLE = 'PRAGMA synchronous = EXTRA; CREATE TABLE IF NOT EXISTS numbers (number INTEGER NOT NULL UNIQUE);';
const CORRUPT = /malformed|not a database/;

const formatUpload = (number: number): string => `upload ${number}\n`.repeat(20);

async function syncFolder(path: string): Promise<void> {
  const folder = await open(path);
  await folder.sync().finally(() => folder.close());
}

export class SqliteStore implements NumberStore {
  readonly #folder: string;
  readonly #uploads: string;
  readonly #hasLog: boolean;
  readonly #container = findContainerId(readFileSync('/proc/self/mountinfo', 'utf8'));
  /** Uploads never change, so a read opens each only once. A check opens them all again. */
  readonly #intact = new Set<number>();
  #areFoldersSynced = false;

  constructor(folder: string, uploads: string, hasLog: boolean) {
    this.#folder = folder;
    this.#uploads = uploads;
    this.#hasLog = hasLog;
  }

  async add(number: number): Promise<Answer> {
    await this.#createFolders();
    // Without O_TRUNC, a request that a proxy repeats cannot damage a confirmed file.
    const flag = constants.O_CREAT | constants.O_WRONLY;
    await writeFile(join(this.#uploads, String(number)), formatUpload(number), { flag, flush: true });
    await syncFolder(this.#uploads);
    await this.#query(`INSERT OR IGNORE INTO numbers VALUES (${number})`);
    if (this.#hasLog) await this.#appendToLog();
    return { container: this.#container };
  }

  async read(): Promise<Answer> {
    return { container: this.#container, numbers: this.#keepUploaded(await this.#listRows()) };
  }

  async check(): Promise<Answer> {
    const damage = await this.#findDamage().catch((error: unknown) => {
      if (CORRUPT.test(String(error))) return String(error);
      throw error;
    });
    return { container: this.#container, damage };
  }

  async #appendToLog(): Promise<void> {
    const path = join(this.#folder, 'log');
    await appendFile(path, Buffer.alloc(LOG_ENTRY_BYTES, 'entry\n'));
    if ((await stat(path)).size >= LOG_ENTRIES_MAX * LOG_ENTRY_BYTES) await truncate(path);
  }

  async #findDamage(): Promise<string> {
    const rows = await this.#listRows();
    const verdict = (await this.#query('PRAGMA integrity_check')).join('; ');
    if (verdict !== 'ok') return verdict;
    this.#intact.clear();
    const uploaded = new Set(this.#keepUploaded(rows));
    const missing = rows.filter((number) => !uploaded.has(number));
    return missing.length === 0 ? '' : `rows without an intact upload: ${missing.join(' ')}`;
  }

  async #listRows(): Promise<number[]> {
    if (!existsSync(this.#folder) || !existsSync(this.#uploads)) await this.#createFolders();
    return (await this.#query('SELECT number FROM numbers')).map(Number);
  }

  #keepUploaded(numbers: readonly number[]): number[] {
    const names = new Set(readdirSync(this.#uploads));
    return numbers.filter((number) => {
      if (!names.has(String(number))) return false;
      if (this.#intact.has(number)) return true;
      if (readFileSync(join(this.#uploads, String(number)), 'utf8') !== formatUpload(number)) return false;
      this.#intact.add(number);
      return true;
    });
  }

  async #createFolders(): Promise<void> {
    const folders = [this.#folder, this.#uploads];
    const created = await Promise.all(folders.map((folder) => mkdir(folder, { recursive: true })));
    if (created.every((path) => path === undefined) && this.#areFoldersSynced) return;
    for (const folder of folders)
      for (let path = folder; path !== dirname(path); path = dirname(path)) await syncFolder(path);
    this.#areFoldersSynced = true;
  }

  async #query(sql: string): Promise<string[]> {
    const args = ['-bail', '-cmd', '.timeout 30000', join(this.#folder, 'site.db'), `${PREAMBLE} ${sql}`];
    const { stdout } = await promisify(execFile)('sqlite3', args);
    return stdout.split('\n').filter((line) => line !== '');
  }
}
