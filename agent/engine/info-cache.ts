/**
 * Caches the engine's info in a file that lasts until the host reboots. The engine asks containerd for a part of its
 * info, so the request gets no answer while containerd hangs. Without the cache, a swarmd that starts at that time
 * could not describe its node, and the node would be marked down although its containers are serving.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import type { Clock, Millis } from '../../lib/clock.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { BUILD } from '../../lib/version.js';
import { resolvesWithin } from '../../lib/timeout.js';
import type { Engine, EngineInfo } from './engine.js';

/** How long to wait for fresh info from an engine that has answered a ping. */
const FRESH_TIMEOUT: Millis = 5_000;
/**
 * The file's last line. It shows that the file is complete, and that this build of swarmd wrote it, since another build
 * may store other fields.
 */
const TRAILER = `\n${BUILD}\n`;

export class EngineInfoCache {
  readonly #path: string;
  readonly #clock: Clock;
  #text: string;
  /**
   * The number of info requests that have timed out and are still unanswered. While there is one, no new request is
   * sent.
   */
  #overdueRequests = 0;

  constructor(path: string, clock: Clock) {
    this.#path = path;
    this.#clock = clock;
    this.#text = trySystemCall(
      () => readFileSync(path, 'utf8'),
      () => '',
    );
  }

  /** Returns fresh info, or the cached info if the engine answers only pings. */
  async get(engine: Pick<Engine, 'ping' | 'info'>): Promise<EngineInfo> {
    const fetch = async (): Promise<EngineInfo> => this.#save(await engine.info());
    if (!this.#text.endsWith(TRAILER)) return fetch();
    await engine.ping();
    if (this.#overdueRequests === 0) {
      const fresh = fetch();
      if (await resolvesWithin(this.#clock, FRESH_TIMEOUT, fresh)) return fresh;
      this.#overdueRequests++;
      void Promise.allSettled([fresh]).then(() => this.#overdueRequests--);
    }
    return JSON.parse(this.#text.slice(0, -TRAILER.length)) as EngineInfo;
  }

  #save(info: EngineInfo): EngineInfo {
    const text = JSON.stringify(info) + TRAILER;
    if (text === this.#text) return info;
    this.#text = text;
    trySystemCall(
      () => writeFileSync(this.#path, text, { mode: 0o600 }),
      () => undefined, // the cache is optional
    );
    return info;
  }
}
