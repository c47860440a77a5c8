/**
 * Runs one log search: queries the nodes, merges their responses by time, and reports which lines are missing. Nodes
 * keep their tasks' log lines, and search them themselves. Nodes of older versions do not, so for them the manager
 * reads each task's logs from the engine.
 *
 * Besides lines, a response has `origins` (the tasks that wrote the lines), `gaps` (periods whose lines are gone) and
 * `missing` (the nodes or tasks that could not be searched). A purge is a user's deletion of a service's logs.
 */
import { setMaxListeners } from 'node:events';
import { MINUTE } from '../../../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { parseLogStamp, type LogStamp } from '../../../../lib/log-stamp.js';
import { formatShortList } from '../../../../lib/short-list.js';
import { KEPT_LOGS_LEVEL } from '../../../../model/features/levels.js';
import { scopeIncludesOrigin, parseLogTimeRange, findPurgeCutoff } from '../../../../model/logs/filter.js';
import { compilePattern } from '../../../../model/logs/pattern.js';
import { getNodeName } from '../../../../model/node/name.js';
import { formatTaskName } from '../../../../model/task/name.js';
import type { LogLine } from '../../../../proto/gen/swarm/v1/LogLine.js';
import type { SearchLogsResponse } from '../../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { Node, Task } from '../../../../proto/types.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import { getNodeLevel } from '../../../rules/objects/levels.js';
import { listPurgeGaps } from '../purges.js';
import type { LogReader } from '../readers.js';
import {
  createNodeAwayError,
  mayHaveLines,
  isErrorNamingNode,
  findNodeAwayError,
  type LogReadDependencies,
} from '../task-lines.js';
import { searchEngineLogs, toLogOrigin } from './engines.js';
import { searchNodeLogs } from './node-search.js';
import { mergeByTime } from './merge.js';
import type { PartialSearchResponse, ValidatedLogSearch } from './request.js';
import { createLineFilter, type LogLineFilter } from './line-filter.js';

export type LogSearchDependencies = LogReadDependencies & { callNode: CallNode };

/** A node, or one task on a node of an older version. */
interface SearchTarget {
  node: Node;
  task?: Task;
  read: (signal: AbortSignal) => AsyncIterable<PartialSearchResponse>;
}

const EMPTY_RESPONSE: SearchLogsResponse = { origins: [], lines: [], gaps: [], missing: [], counts: [], notes: [] };

export class LogSearchRun {
  readonly #dependencies: LogSearchDependencies;
  readonly #search: ValidatedLogSearch;
  /** The client that has requested the search, and receives its responses. */
  readonly #client: LogReader<SearchLogsResponse>;
  /** The targets that are being read, by the controller that aborts each. */
  readonly #openTargets = new Map<AbortController, SearchTarget>();
  /**
   * For a histogram: the number of matches in each time bucket ("span"), summed over the latest counts of all targets.
   */
  readonly #counts: number[];
  /** Failures are reported once, since all tasks of a node fail for the same reason. */
  readonly #reportedFailures = new Set<string>();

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
    const lineFilter = createLineFilter(await compilePattern(search.filter), clock);
    const { places: targets, older: olderNodes } = this.#listTargets(lineFilter);
    const notes = olderNodes.length > 0 ? [describeOlderNodes(olderNodes)] : [];
    await this.#sendResponse({
      notes,
      gaps: listPurgeGaps(store.view, search, clock.now()),
      counts: [...this.#counts],
    });
    const unwatch = store.watch(({ events, reset }) => {
      if (reset || events.some(({ kind }) => kind === 'node')) this.#abortUnreachableTargets();
    });
    try {
      const streams = targets.map((target) => this.#readTarget(target));
      await this.#sendLines(mergeByTime(streams, search.newest_first));
    } finally {
      unwatch();
    }
  }

  /** Returns everything to search (`places`), and the nodes whose version keeps no logs (`older`). */
  #listTargets(lineFilter: LogLineFilter): { places: SearchTarget[]; older: Node[] } {
    const { store, callNode } = this.#dependencies;
    const { view } = store;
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
    const nodes = [...view.nodes.values()].filter((node) => node.description && !wasDownThroughout(node));
    const nodesByCapability = Map.groupBy(nodes, (node) =>
      getNodeLevel(node) >= KEPT_LOGS_LEVEL ? 'keeping' : 'older',
    );
    const olderNodes = nodesByCapability.get('older') ?? [];
    const nodeTargets = (nodesByCapability.get('keeping') ?? []).map((node): SearchTarget => ({
      node,
      read: (signal) => searchNodeLogs({ callNode, view }, node.id, search, signal),
    }));
    const engineSearchDependencies = { ...this.#dependencies, sieve: lineFilter };
    /** A search for the proxies' HTTP request logs (`filter.requests`) finds nothing in engines. */
    const engineTargets = (search.filter.requests ? [] : olderNodes).flatMap((node) =>
      listMatchingTasks(node).map((task): SearchTarget => ({
        node,
        task,
        read: (signal) => searchEngineLogs(engineSearchDependencies, task, search, signal),
      })),
    );
    return { places: [...nodeTargets, ...engineTargets], older: olderNodes };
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
   * Yields the lines of a target, for merging. Everything else in its responses goes to the client at once, and so does
   * its failure.
   */
  async *#readTarget(target: SearchTarget): AsyncGenerator<LogLine[]> {
    const { store, clock } = this.#dependencies;
    const { id: nodeId } = target.node;
    const releaseConnection = this.#client.connections?.acquire();
    const stop = new AbortController();
    const signal = AbortSignal.any([this.#client.signal, stop.signal]);
    setMaxListeners(0, signal);
    this.#openTargets.set(stop, target);
    const dropPurged = this.#createPurgeFilter();
    const startTimeout = (): (() => void) =>
      clock.after(limits.log_search_wait_ms, () => {
        const why = `its search has found nothing more for ${limits.log_search_wait_ms / MINUTE} minutes`;
        stop.abort(createNodeAwayError(store.view, nodeId, why));
      });
    let cancelTimeout = startTimeout();
    let lastCounts: readonly number[] = [];
    try {
      const unreachableError = findNodeAwayError(store.view, nodeId, getNodeName(target.node));
      if (unreachableError) throw unreachableError;
      for await (const { origins = [], lines = [], gaps = [], missing = [], counts = [] } of target.read(signal)) {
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
      if (!this.#client.signal.aborted) await this.#reportMissing(target, stop.signal.reason ?? error);
    } finally {
      cancelTimeout();
      stop.abort();
      this.#openTargets.delete(stop);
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
  #abortUnreachableTargets(): void {
    for (const [stop, { node }] of this.#openTargets) {
      const unreachableError = findNodeAwayError(this.#dependencies.store.view, node.id, getNodeName(node));
      if (unreachableError) stop.abort(unreachableError);
    }
  }

  async #reportMissing({ node, task }: SearchTarget, error: unknown): Promise<void> {
    const subject = task ? formatTaskName(task) : getNodeName(node);
    const message = isErrorNamingNode(error)
      ? `${getErrorMessage(error)}; lines may be missing`
      : `${subject}: ${getErrorMessage(error)}`;
    if (this.#reportedFailures.has(message)) return;
    this.#reportedFailures.add(message);
    await this.#sendResponse({ missing: [{ node_id: node.id, message }] });
  }

  async #sendResponse(response: PartialSearchResponse): Promise<void> {
    if (!isEmpty(response)) await this.#client.send({ ...EMPTY_RESPONSE, ...response });
  }
}

const isEmpty = (response: PartialSearchResponse): boolean =>
  Object.values(response).every(({ length }) => length === 0);

function describeOlderNodes(olderNodes: readonly Node[]): string {
  const names = formatShortList(olderNodes.map(getNodeName).sort());
  return `an older version of swarm-ts keeps no logs on ${names}, so only containers that still exist there were searched`;
}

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
