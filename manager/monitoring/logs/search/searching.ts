/** Runs one log search: queries the nodes, merges their responses by time, and reports which lines are missing. */
import { setMaxListeners } from 'node:events';
import { MINUTE } from '../../../../lib/clock.js';
import { hasCode, messageOf } from '../../../../lib/errors.js';
import { groupBy } from '../../../../lib/group-by.js';
import { limits } from '../../../../lib/limits.js';
import { stampOf, type Stamp } from '../../../../lib/log-stamp.js';
import { someOf } from '../../../../lib/some-of.js';
import { KEPT_LOGS_LEVEL } from '../../../../model/features/table.js';
import { hasOrigin, periodOf, purgedUntil } from '../../../../model/logs/filter.js';
import { compilePattern } from '../../../../model/logs/pattern.js';
import { nodeName } from '../../../../model/node/name.js';
import { taskName } from '../../../../model/task/name.js';
import type { LogLine } from '../../../../proto/gen/swarm/v1/LogLine.js';
import type { SearchLogsResponse } from '../../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import type { Node, Task } from '../../../../proto/types.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import { nodeLevel } from '../../../rules/objects/levels.js';
import { purgeGaps } from '../purges.js';
import type { Reader } from '../readers.js';
import { away, mayHaveLines, namesNode, whyAway, type LineSource } from '../task-lines.js';
import { engineLines, originOf } from './engines.js';
import { keptLines } from './kept.js';
import { merged } from './merge.js';
import type { Found, Search } from './request.js';
import { sieveOf, type Sieve } from './sieve.js';

export type SearchSource = LineSource & { callNode: CallNode };

/** A node, or one task on a node of an older version. */
interface Place {
  node: Node;
  task?: Task;
  read: (signal: AbortSignal) => AsyncIterable<Found>;
}

const NOTHING: SearchLogsResponse = { origins: [], lines: [], gaps: [], missing: [], counts: [], notes: [] };

export class Searching {
  readonly #source: SearchSource;
  readonly #search: Search;
  readonly #reader: Reader<SearchLogsResponse>;
  /** The targets that are being read, by the controller that aborts each. */
  readonly #open = new Map<AbortController, Place>();
  /** For a histogram: the number of matches in each span, summed over the latest counts of all targets. */
  readonly #counts: number[];
  /** Failures are reported once, since all tasks of a node fail for the same reason. */
  readonly #told = new Set<string>();

  constructor(source: SearchSource, search: Search, reader: Reader<SearchLogsResponse>) {
    this.#source = source;
    this.#search = search;
    this.#reader = reader;
    this.#counts = new Array<number>(search.spans).fill(0);
  }

  /** Throws LOG_PATTERN_INVALID, LOG_PATTERN_SLOW, LIMIT_REACHED. */
  async run(): Promise<void> {
    const { store, clock } = this.#source;
    const search = this.#search;
    const sieve = sieveOf(await compilePattern(search.filter), clock);
    const { places, older } = this.#places(sieve);
    const notes = older.length > 0 ? [noteOn(older)] : [];
    await this.#put({ notes, gaps: purgeGaps(store.view, search, clock.now()), counts: [...this.#counts] });
    const unwatch = store.watch(({ events, reset }) => {
      if (reset || events.some(({ kind }) => kind === 'node')) this.#giveUpLost();
    });
    try {
      const streams = places.map((place) => this.#linesOf(place));
      await this.#send(merged(streams, search.newest_first));
    } finally {
      unwatch();
    }
  }

  #places(sieve: Sieve): { places: Place[]; older: Node[] } {
    const { store, callNode } = this.#source;
    const { view } = store;
    const search = this.#search;
    const tasksOn = ({ id }: Node): Task[] =>
      [...view.tasks.byNode(id)].filter((task) => mayHaveLines(task) && hasOrigin(search.scope, originOf(task)));
    // A node that was down for the whole period is skipped, unless the store still has its tasks: containers can keep
    // running while their node is unreachable.
    const wasAwayThroughout = (node: Node): boolean =>
      (stampOf(node.status.down_since) ?? search.filter.since) < search.filter.since && tasksOn(node).length === 0;
    const nodes = [...view.nodes.values()].filter((node) => node.description && !wasAwayThroughout(node));
    const byVersion = groupBy(nodes, (node) => (nodeLevel(node) >= KEPT_LOGS_LEVEL ? 'keeping' : 'older'));
    const older = byVersion.get('older') ?? [];
    const kept = (byVersion.get('keeping') ?? []).map((node): Place => ({
      node,
      read: (signal) => keptLines({ callNode, view }, node.id, search, signal),
    }));
    const source = { ...this.#source, sieve };
    const inEngines = (search.filter.requests ? [] : older).flatMap((node) =>
      tasksOn(node).map((task): Place => ({ node, task, read: (signal) => engineLines(source, task, search, signal) })),
    );
    return { places: [...kept, ...inEngines], older };
  }

  /** Sends the lines in messages of limited size, up to the limits of the request. */
  async #send(parts: AsyncIterable<LogLine[]>): Promise<void> {
    const { limit, task_limit } = this.#search;
    const sent = new Map<string, number>();
    const hasRoom = ({ node_id, task_id }: LogLine): boolean => {
      const count = (sent.get(`${node_id} ${task_id}`) ?? 0) + 1;
      sent.set(`${node_id} ${task_id}`, count);
      return count <= task_limit;
    };
    let left = limit || Infinity;
    for await (const part of parts) {
      const wanted = (task_limit > 0 ? part.filter(hasRoom) : part).slice(0, left);
      for (const lines of batchesOf(wanted)) await this.#put({ lines });
      left -= wanted.length;
      if (left === 0 || this.#reader.signal.aborted) return;
    }
  }

  /** Yields the lines of a target. The rest of its responses goes to the reader at once, and so does its failure. */
  async *#linesOf(place: Place): AsyncGenerator<LogLine[]> {
    const { store, clock } = this.#source;
    const { id: nodeId } = place.node;
    const release = this.#reader.connections?.take();
    const stop = new AbortController();
    const signal = AbortSignal.any([this.#reader.signal, stop.signal]);
    setMaxListeners(0, signal);
    this.#open.set(stop, place);
    const isShown = this.#unpurged();
    const patience = (): (() => void) =>
      clock.after(limits.log_search_wait_ms, () => {
        const why = `its search has found nothing more for ${limits.log_search_wait_ms / MINUTE} minutes`;
        stop.abort(away(store.view, nodeId, why));
      });
    let cancel = patience();
    let counted: readonly number[] = [];
    try {
      const lost = whyAway(store.view, nodeId, nodeName(place.node));
      if (lost) throw lost;
      for await (const { origins = [], lines = [], gaps = [], missing = [], counts = [] } of place.read(signal)) {
        const shown = isShown(origins, lines);
        const total = counts.length > 0 ? this.#recount(counted, (counted = counts)) : [];
        // The gaps of purges come from the store instead, so that each is reported once.
        const news = { origins, gaps: gaps.filter(({ cause }) => cause !== 'purged'), missing, counts: total };
        if (shown.length === 0 && isEmpty(news)) continue;
        cancel(); // a slow reader is not the node's fault
        await this.#put(news);
        yield shown;
        cancel = patience();
      }
      stop.signal.throwIfAborted();
    } catch (error) {
      if (hasCode(error, 'LOG_PATTERN_SLOW')) throw error;
      if (!this.#reader.signal.aborted) await this.#lack(place, stop.signal.reason ?? error);
    } finally {
      cancel();
      stop.abort();
      this.#open.delete(stop);
      release?.();
    }
  }

  /** Returns a filter for the lines of one target. A node that has just come back may not know of a purge yet. */
  #unpurged(): (origins: SearchLogsResponse['origins'], lines: LogLine[]) => LogLine[] {
    const purges = this.#source.store.view.cluster()?.log_purges ?? [];
    const { since } = periodOf(this.#search.filter);
    const purged = new Map<string, Stamp>();
    return (origins, lines) => {
      for (const { task_id, service_name } of origins) {
        const until = purgedUntil(purges, service_name);
        if (until > since) purged.set(task_id, until);
      }
      return lines.filter(({ task_id, timestamp }) => timestamp >= (purged.get(task_id) ?? ''));
    };
  }

  #recount(before: readonly number[], now: readonly number[]): number[] {
    for (const [span, count] of now.entries())
      this.#counts[span] = (this.#counts[span] ?? 0) + count - (before[span] ?? 0);
    return [...this.#counts];
  }

  /** The store knows of a dead node long before its connection ends. */
  #giveUpLost(): void {
    for (const [stop, { node }] of this.#open) {
      const lost = whyAway(this.#source.store.view, node.id, nodeName(node));
      if (lost) stop.abort(lost);
    }
  }

  async #lack({ node, task }: Place, error: unknown): Promise<void> {
    const subject = task ? taskName(task) : nodeName(node);
    const message = namesNode(error) ? `${messageOf(error)}; lines may be missing` : `${subject}: ${messageOf(error)}`;
    if (this.#told.has(message)) return;
    this.#told.add(message);
    await this.#put({ missing: [{ node_id: node.id, message }] });
  }

  async #put(found: Found): Promise<void> {
    if (!isEmpty(found)) await this.#reader.put({ ...NOTHING, ...found });
  }
}

const isEmpty = (found: Found): boolean => Object.values(found).every(({ length }) => length === 0);

function noteOn(older: readonly Node[]): string {
  const names = someOf(older.map(nodeName).sort());
  return `an older version of swarm-ts keeps no logs on ${names}, so only containers that still exist there were searched`;
}

function* batchesOf(lines: readonly LogLine[]): Generator<LogLine[]> {
  let [from, bytes] = [0, 0];
  for (const [at, { data }] of lines.entries()) {
    bytes += data.length;
    const isFull = bytes >= limits.log_batch_bytes_max || at + 1 - from >= limits.log_batch_lines_max;
    if (!isFull && at + 1 < lines.length) continue;
    yield lines.slice(from, at + 1);
    [from, bytes] = [at + 1, 0];
  }
}
