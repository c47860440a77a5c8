/** Reads the kernel's files in /proc and /sys. Any of them may be missing or vanish, which gives `undefined`. */
import { closeSync, openSync, read, readSync } from 'node:fs';
import { readlink, statfs } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { DiskFill } from '../../proto/gen/swarm/v1/DiskFill.js';

const readAsync = promisify(read);
const ignoreError = (): undefined => undefined;

/** Not safe for concurrent calls, since they share one buffer. */
export class KernelFiles {
  readonly #root: string;
  readonly #buffer = Buffer.allocUnsafeSlow(16_384);

  /** `root` is the folder that contains `proc` and `sys`, or "" for this host's own. */
  constructor(root: string) {
    this.#root = root;
  }

  /**
   * Avoids `readFile`, which would allocate 64 KiB for each of these files, since they report no size, and would wake
   * two threads for each step. Only the first read is asynchronous, since only it can take long: many milliseconds for
   * `memory.stat`.
   */
  async readText(path: string): Promise<string | undefined> {
    const buffer = this.#buffer;
    let file: number | undefined;
    try {
      file = openSync(this.#root + path, 'r');
      let text = '';
      let { bytesRead } = await readAsync(file, buffer, 0, buffer.length, null);
      for (; bytesRead > 0; bytesRead = readSync(file, buffer)) text += buffer.toString('latin1', 0, bytesRead);
      return text;
    } catch {
      return undefined;
    } finally {
      if (file !== undefined) closeSync(file);
    }
  }

  readLink(path: string): Promise<string | undefined> {
    return readlink(this.#root + path).catch(ignoreError);
  }

  /**
   * How full the disk with this folder is. `fillers`, the breakdown of what takes up the space, is left for others to
   * add.
   */
  async readDiskFill(folder: string): Promise<DiskFill | undefined> {
    const disk = await statfs(this.#root + folder).catch(ignoreError);
    if (!disk || disk.blocks === 0) return undefined;
    const used = Math.max(0, disk.blocks - disk.bfree) * disk.bsize;
    return { used, total: used + disk.bavail * disk.bsize, fillers: [] };
  }
}

/** Returns the words of each line. */
export const splitRows = (text = ''): string[][] =>
  text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.trim().split(/\s+/));

/** Returns the number after `name` in lines such as "inactive_file 4096"; NaN if there is none. */
export const parseNamedNumber = (text: string | undefined, name: string): number =>
  Number(new RegExp(`^${name}\\s+(\\d+)`, 'm').exec(text ?? '')?.[1]);

/** Leaves out the values that are NaN or invalid, because their file was missing or had an unexpected format. */
export const omitUnknown = <Name extends string>(numbers: Record<Name, number>): Partial<Record<Name, number>> =>
  Object.fromEntries(Object.entries<number>(numbers).filter(([, n]) => n >= 0 && n < Infinity)) as Record<Name, number>;

/** Adds up one number of each item. */
export const sumBy = <Item>(items: readonly Item[], getNumber: (item: Item) => unknown): number =>
  items.reduce((sum, item) => sum + Number(getNumber(item)), 0);
