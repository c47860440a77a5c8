/**
 * Runs one log search: queries the nodes, merges their responses by time, and reports which lines are missing. Nodes
 * keep their tasks' log lines, and search them themselves.
 *
 * Besides lines, a response has `origins` (the tasks that wrote the lines), `gaps` (periods whose lines are gone) and
 * `missing` (the nodes that could not be searched). A purge is a user's deletion of a service's logs.
 */
import { setMaxListeners } from 'node:events';
import { MINUTE } from '../../../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { parseLogStamp, type LogStamp } from '../../../../lib/log-stamp.js';
import { scopeIncludesOrigin, parseLogTimeRange, findPurgeCutoff } from '../../../../model/logs/filter.js';
import { compilePattern } from '../../../../model/logs/pattern.js';
import { getNodeName } from '../../../../model/node/name.js';
import type { LogLine } from '../../../../proto/gen/swarm/v1/LogLine.js';
import type { SearchLogsResponse } from '../../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { Node, Task } from '../../../../proto/types.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import { listPurgeGaps } from '../purges.js';
import type { LogReader } from '../readers.js';
import {
  createNodeAwayError,
  mayHaveLines,
  isErrorNamingNode,
  findNodeAwayError,
  type LogReadDependencies,
} from '../task-lines.js';
import { searchNodeLogs } from './node-search.js';
import { mergeByTime } from './merge.js';
import type { PartialSearchResponse, ValidatedLogSearch } from '../../../../model/logs/search-request.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import type { LogOrigin } from '../../../../proto/gen/swarm/v1/LogOrigin.js';

export type LogSearchDependencies = LogReadDependencies & { callNode: CallNode };

const EMPTY_RESPONSE: SearchLogsResponse = { origins: [], lines: [], gaps: [], missing: [], counts: [], notes: [] };

export class LogSearchRun {
  readonly #dependencies: LogSearchDependencies;
  readonly #search: ValidatedLogSearch;
  /** The client that has requested the search, and receives its responses. */
  readonly #client: LogReader<SearchLogsResponse>;
  /** The nodes that are being read, by the controller that aborts each. */
  readonly #openSearches = new Map<AbortController, Node>();
  /**
   * For a histogram: the number of matches in each time bucket ("span"), summed over the latest counts of all nodes.
   */
  readonly #counts: number[];

  constructor(source: LogSearchDependencies, search: ValidatedLogSearch, client: LogReader<SearchLogsResponse>) {
    this.#dependencies = source;
    this.#search = search;
    this.#client = client;
    this.#counts = new Array<number>(search.spans).fill(0);
  }

  /** Throws LOG_PATTERN_INVALID, LOG_PATTERN_SLOW, LIMIT_REACHED. */
  async run(): Promise<void> {
    const { store, clock } = this.#dependencies;
    const search = this.#search;
    await compilePattern(search.filter); // a wrong pattern reaches no node
    await this.#sendResponse({
      gaps: listPurgeGaps(store.view, search, clock.now()),
      counts: [...this.#counts],
    });
    const unwatch = store.watch(({ events, reset }) => {
      if (reset || events.some(({ kind }) => kind === 'node')) this.#abortUnreachableSearches();
    });
    try {
      const streams = this.#listNodes().map((node) => this.#readNode(node));
      await this.#sendLines(mergeByTime(streams, search.newest_first));
    } finally {
      unwatch();
    }
  }

  #listNodes(): Node[] {
    const { view } = this.#dependencies.store;
    const search = this.#search;
    const listMatchingTasks = ({ id }: Node): Task[] =>
      [...view.tasks.byNode(id)].filter(
        (task) => mayHaveLines(task) && scopeIncludesOrigin(search.scope, toLogOrigin(task)),
      );
    // A node that was down for the whole period is skipped, unless the store still has its tasks: containers can keep
    // running while their node is unreachable.
    const wasDownThroughout = (node: Node): boolean =>
      (parseLogStamp(node.status.down_since) ?? search.filter.since) < search.filter.since &&
      listMatchingTasks(node).length === 0;
    return [...view.nodes.values()].filter((node) => node.description && !wasDownThroughout(node));
  }

  /**
   * Sends the lines in messages of limited size. `limit` caps all lines, and `task_limit` those of each task. 0 means
   * no limit.
   */
  async #sendLines(parts: AsyncIterable<LogLine[]>): Promise<void> {
    const { limit, task_limit } = this.#search;
    const sent = new Map<string, number>();
    const isWithinTaskLimit = ({ node_id, task_id }: LogLine): boolean => {
      const count = (sent.get(`${node_id} ${task_id}`) ?? 0) + 1;
      sent.set(`${node_id} ${task_id}`, count);
      return count <= task_limit;
    };
    let remaining = limit || Infinity;
    for await (const part of parts) {
      const selected = (task_limit > 0 ? part.filter(isWithinTaskLimit) : part).slice(0, remaining);
      for (const lines of splitIntoBatches(selected)) await this.#sendResponse({ lines });
      remaining -= selected.length;
      if (remaining === 0 || this.#client.signal.aborted) return;
    }
  }

  /**
   * Yields the lines of a node, for merging. Everything else in its responses goes to the client at once, and so does
   * its failure.
   */
  async *#readNode(node: Node): AsyncGenerator<LogLine[]> {
    const { store, clock, callNode } = this.#dependencies;
    const { id: nodeId } = node;
    const releaseConnection = this.#client.connections?.acquire();
    const stop = new AbortController();
    const signal = AbortSignal.any([this.#client.signal, stop.signal]);
    setMaxListeners(0, signal);
    this.#openSearches.set(stop, node);
    const dropPurged = this.#createPurgeFilter();
    const startTimeout = (): (() => void) =>
      clock.after(limits.log_search_wait_ms, () => {
        const why = `its search has found nothing more for ${limits.log_search_wait_ms / MINUTE} minutes`;
        stop.abort(createNodeAwayError(store.view, nodeId, why));
      });
    let cancelTimeout = startTimeout();
    let lastCounts: readonly number[] = [];
    try {
      const unreachableError = findNodeAwayError(store.view, nodeId, getNodeName(node));
      if (unreachableError) throw unreachableError;
      const responses = searchNodeLogs({ callNode, view: store.view }, nodeId, this.#search, signal);
      for await (const { origins = [], lines = [], gaps = [], missing = [], counts = [] } of responses) {
        const visible = dropPurged(origins, lines);
        const total = counts.length > 0 ? this.#updateCounts(lastCounts, (lastCounts = counts)) : [];
        // Drop the gaps that a node reports for purges. The first response has already listed those from the cluster
        // store.
        const metadata = { origins, gaps: gaps.filter(({ cause }) => cause !== 'purged'), missing, counts: total };
        if (visible.length === 0 && isEmpty(metadata)) continue;
        cancelTimeout(); // pause the timeout while the client is slow
        await this.#sendResponse(metadata);
        yield visible;
        cancelTimeout = startTimeout();
      }
      stop.signal.throwIfAborted();
    } catch (error) {
      if (hasCode(error, 'LOG_PATTERN_SLOW')) throw error;
      if (!this.#client.signal.aborted) await this.#reportMissing(node, stop.signal.reason ?? error);
    } finally {
      cancelTimeout();
      stop.abort();
      this.#openSearches.delete(stop);
      releaseConnection?.();
    }
  }

  /**
   * Returns a filter that drops purged lines, since a node that has just come back may not know of a purge yet.
   * `origins` describe the tasks that wrote the lines.
   */
  #createPurgeFilter(): (origins: SearchLogsResponse['origins'], lines: LogLine[]) => LogLine[] {
    const purges = this.#dependencies.store.view.cluster()?.log_purges ?? [];
    const { since } = parseLogTimeRange(this.#search.filter);
    const purged = new Map<string, LogStamp>();
    return (origins, lines) => {
      for (const { task_id, service_name } of origins) {
        const until = findPurgeCutoff(purges, service_name);
        if (until > since) purged.set(task_id, until);
      }
      return lines.filter(({ task_id, timestamp }) => timestamp >= (purged.get(task_id) ?? ''));
    };
  }

  #updateCounts(before: readonly number[], current: readonly number[]): number[] {
    for (const [span, count] of current.entries())
      this.#counts[span] = (this.#counts[span] ?? 0) + count - (before[span] ?? 0);
    return [...this.#counts];
  }

  /**
   * Aborts the searches on nodes that the cluster store lists as unreachable. The store knows of a dead node long
   * before the node's connection ends.
   */
  #abortUnreachableSearches(): void {
    for (const [stop, node] of this.#openSearches) {
      const unreachableError = findNodeAwayError(this.#dependencies.store.view, node.id, getNodeName(node));
      if (unreachableError) stop.abort(unreachableError);
    }
  }

  async #reportMissing(node: Node, error: unknown): Promise<void> {
    const message = isErrorNamingNode(error)
      ? `${getErrorMessage(error)}; lines may be missing`
      : `${getNodeName(node)}: ${getErrorMessage(error)}`;
    await this.#sendResponse({ missing: [{ node_id: node.id, message }] });
  }

  async #sendResponse(response: PartialSearchResponse): Promise<void> {
    if (!isEmpty(response)) await this.#client.send({ ...EMPTY_RESPONSE, ...response });
  }
}

const isEmpty = (response: PartialSearchResponse): boolean =>
  Object.values(response).every(({ length }) => length === 0);

const toLogOrigin = (task: Task): LogOrigin => ({
  task_id: task.id,
  node_id: task.node_id,
  service_id: task.service_id,
  service_name: task.service_name,
  stack: task.service_labels[STACK_LABEL] ?? '',
  slot: task.slot,
});

function* splitIntoBatches(lines: readonly LogLine[]): Generator<LogLine[]> {
  let [from, bytes] = [0, 0];
  for (const [at, { data }] of lines.entries()) {
    bytes += data.length;
    const isFull = bytes >= limits.log_batch_bytes_max || at + 1 - from >= limits.log_batch_lines_max;
    if (!isFull && at + 1 < lines.length) continue;
    yield lines.slice(from, at + 1);
    [from, bytes] = [at + 1, 0];
  }
}
