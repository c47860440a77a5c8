/** Searches the engine's own log of a container, for lines that the node's archive does not keep. */
import { promisify } from 'node:util';
import { deflateRaw, inflateRaw } from 'node:zlib';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Period } from '../../model/logs/filter.js';
import { LAST_STAMP } from '../../lib/log-stamp.js';
import type { Engine } from '../engine/engine.js';
import { Block, encodeBlock, spanOf, weightOf, type Line, type Origin } from './block.js';
import { stamped } from './tailer.js';
import type { Candidate, Search } from './search.js';

const [compress, decompress] = [promisify(deflateRaw), promisify(inflateRaw)];

/**
 * The engine sends the oldest line first, so the matches of one search are collected in `pieces`, as compressed blocks.
 */
export class UnkeptLines {
  readonly pieces: Candidate[] = [];
  readonly #engine: Pick<Engine, 'logs'>;
  readonly #search: Search;
  #bytes = 0;

  constructor(engine: Pick<Engine, 'logs'>, search: Search) {
    this.#engine = engine;
    this.#search = search;
  }

  /** Throws LOG_MATCHES_TOO_MANY, and the errors of the engine. The matches found before an error stay in `pieces`. */
  async read(origin: Origin, containerId: string, period: Period): Promise<void> {
    const { request, clock, signal } = this.#search;
    const { pattern = '', stdout = true, stderr = true } = request.filter ?? {};
    const isTail = request.newest_first && request.spans === 0 && pattern === '' && stdout && stderr;
    const most = isTail && period.until === LAST_STAMP ? request.task_limit || request.limit : 0;
    const query = { follow: false, tail: most || -1, since: period.since, stdout, stderr };
    let lines: Line[] = [];
    let weight = 0;
    try {
      for await (const batch of this.#engine.logs(containerId, query, signal)) {
        const more = stamped(batch, clock);
        if ((more[0]?.timestamp ?? '') >= period.until) break;
        for (const line of more) weight += weightOf(line);
        lines = lines.concat(more);
        if (weight < limits.log_block_bytes) continue;
        await this.#add(origin, lines.splice(0), period);
        weight = 0;
      }
    } finally {
      if (lines.length > 0) await this.#add(origin, lines, period);
    }
  }

  async #add(origin: Origin, all: readonly Line[], period: Period): Promise<void> {
    const hits = new Set(await this.#search.matcher.match(new Block(encodeBlock(all))));
    const lines = all.filter((_, i) => hits.has(i));
    if (lines.length === 0) return;
    const stored = await compress(encodeBlock(lines), { level: 1 });
    if ((this.#bytes += stored.length) > limits.log_unkept_bytes_max) throw swarmError('LOG_MATCHES_TOO_MANY', {});
    const load = async (): Promise<Block> => new Block(await decompress(stored));
    this.pieces.push({ origin, ...spanOf(lines), ...period, count: lines.length, load });
  }
}
