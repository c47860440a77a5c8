/**
 * Searches the Docker engine's own log of a container. A node normally copies its containers' log lines into an archive
 * on its disk (the "kept" logs), and a log search reads that archive. This file is used for lines that the archive
 * lacks, because they are too old or archiving is off for the service. Matches use the archive's types, such as
 * `KeptLine`.
 */
import { promisify } from 'node:util';
import { deflateRaw, inflateRaw } from 'node:zlib';
import { throttleBulk } from '../../lib/bulk-throttle.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { LogTimeRange } from '../../model/logs/filter.js';
import { LAST_STAMP } from '../../lib/log-stamp.js';
import type { Engine } from '../engine/engine.js';
import {
  LogBlock,
  encodeBlock,
  computeStampRange,
  estimateLineBytes,
  type KeptLine,
  type KeptLogOrigin,
} from './block.js';
import { normalizeTimestamps } from './tailer.js';
import type { SearchCandidate, LogSearch } from './search-results.js';

const [compress, decompress] = [promisify(deflateRaw), promisify(inflateRaw)];

/**
 * Serves one log search. The engine can only send the oldest line first, so all matches are collected in memory before
 * the search returns any.
 */
export class EngineLogSearch {
  /** The matching lines found so far, as compressed blocks. */
  readonly pieces: SearchCandidate[] = [];
  readonly #engine: Pick<Engine, 'logs'>;
  readonly #search: LogSearch;
  #compressedBytes = 0;

  constructor(engine: Pick<Engine, 'logs'>, search: LogSearch) {
    this.#engine = engine;
    this.#search = search;
  }

  /**
   * Searches one container, whose task `origin` describes. Throws LOG_MATCHES_TOO_MANY, and the errors of the engine.
   * The matches found before an error stay in `pieces`.
   */
  async read(origin: KeptLogOrigin, containerId: string, period: LogTimeRange): Promise<void> {
    const { request, clock, signal } = this.#search;
    const { pattern = '', stdout = true, stderr = true } = request.filter ?? {};
    /**
     * Whether the request simply asks for the last lines. `spans` is the number of time buckets in a request for a
     * histogram, and 0 in a request for lines.
     */
    const isTail = request.newest_first && request.spans === 0 && pattern === '' && stdout && stderr;
    /**
     * How many last lines to ask the engine for. That works only if the period has no end (`until` is LAST_STAMP, the
     * highest timestamp). `task_limit` limits the lines of each task, and `limit` all lines. 0 means no limit, which is
     * -1 for the engine.
     */
    const tailSize = isTail && period.until === LAST_STAMP ? request.task_limit || request.limit : 0;
    const query = { follow: false, tail: tailSize || -1, since: period.since, stdout, stderr };
    let lines: KeptLine[] = [];
    let bytes = 0;
    try {
      for await (const batch of throttleBulk(this.#engine.logs(containerId, query, signal))) {
        const batchLines = normalizeTimestamps(batch, clock);
        if ((batchLines[0]?.timestamp ?? '') >= period.until) break;
        for (const line of batchLines) bytes += estimateLineBytes(line);
        lines = lines.concat(batchLines);
        if (bytes < limits.log_block_bytes) continue;
        await this.#addMatches(origin, lines.splice(0), period);
        bytes = 0;
      }
    } finally {
      if (lines.length > 0) await this.#addMatches(origin, lines, period);
    }
  }

  async #addMatches(origin: KeptLogOrigin, candidates: readonly KeptLine[], period: LogTimeRange): Promise<void> {
    const hits = new Set(await this.#search.matcher.match(new LogBlock(encodeBlock(candidates))));
    const lines = candidates.filter((_, i) => hits.has(i));
    if (lines.length === 0) return;
    const compressed = await compress(encodeBlock(lines), { level: 1 });
    if ((this.#compressedBytes += compressed.length) > limits.log_unkept_bytes_max)
      throw swarmError('LOG_MATCHES_TOO_MANY', {});
    const load = async (): Promise<LogBlock> => new LogBlock(await decompress(compressed));
    this.pieces.push({ origin, ...computeStampRange(lines), ...period, count: lines.length, load });
  }
}
