/** The name servers of the host (resolv.conf(5)). Reads the file again when it has changed. */
import { readFile, stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import type { Clock, Millis } from '../../../lib/clock.js';
import { getErrorMessage } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';

/** As many as the C library uses (MAXNS). */
const NAMESERVERS_MAX = 3;
const RECHECK_INTERVAL: Millis = 1_000;

/** Returns the addresses in order. Ignores all lines except `nameserver` with an IP address. Pure. */
export function parseResolvConf(text: string): string[] {
  return text
    .split('\n')
    .flatMap((line) => /^nameserver[ \t]+(\S+)/.exec(line)?.[1] ?? [])
    .filter((address) => isIP(address) !== 0)
    .slice(0, NAMESERVERS_MAX);
}

export class HostResolvConf {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #log: Log;
  #checkedAt: Millis = -Infinity;
  #lastCheck: Promise<readonly string[]> = Promise.resolve([]);
  /**
   * `version` identifies the state of the file (inode, modification time and size). After a failed read it is the error
   * message, so that each error is logged once.
   */
  #cached: { version: string; nameservers: readonly string[] } = { version: '', nameservers: [] };

  constructor(options: { path: string; clock: Clock; log: Log }) {
    this.#path = options.path;
    this.#clock = options.clock;
    this.#log = options.log;
  }

  /** Never rejects. If the file cannot be read, the list is empty and a warning is logged. */
  getNameservers(): Promise<readonly string[]> {
    const now = this.#clock.monotonic();
    if (now - this.#checkedAt >= RECHECK_INTERVAL) {
      this.#checkedAt = now;
      this.#lastCheck = this.#refresh();
    }
    return this.#lastCheck;
  }

  async #refresh(): Promise<readonly string[]> {
    const current = await this.#readIfChanged().catch((error: unknown) => {
      const problem = getErrorMessage(error);
      if (this.#cached.version !== problem)
        this.#log.warn({ err: problem }, 'the name servers of the host are not known');
      return { version: problem, nameservers: [] };
    });
    this.#cached = current;
    return current.nameservers;
  }
  async #readIfChanged(): Promise<{ version: string; nameservers: readonly string[] }> {
    const { ino, mtimeNs, size } = await stat(this.#path, { bigint: true });
    const version = `${ino} ${mtimeNs} ${size}`;
    if (version === this.#cached.version) return this.#cached;
    return { version, nameservers: parseResolvConf(await readFile(this.#path, 'utf8')) };
  }
}
