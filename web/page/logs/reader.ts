/**
 * For the web UI's log view: reads the log of one task, service or stack into a buffer. It loads earlier or later pages
 * on request, and follows new lines as long as the buffer reaches the present. The buffer's `start` and `end` are its
 * edges: a null `start` is the beginning of the log, and a null `end` is the present.
 */
import { batch, computed, signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { compareNaturally } from '../../../lib/human.js';
import type {
  PageDirection,
  LogFollowRequest,
  LogPage,
  LogPageRequest,
  LogChunk,
  LogQuery,
  LogSubject,
  LogEntryPosition,
} from '../../protocol/logs.js';
import type { WebUiCallFailure } from '../../protocol/messages.js';
import { toBufferedLine, LogBuffer, type BufferedLine } from './lines.js';

interface CallCallbacks<Item> {
  onItem(item: Item): void;
  onEnd(failure?: WebUiCallFailure): void;
}

/** Both methods retry after a lost connection. */
export interface LogServer {
  page(request: LogPageRequest, handlers: CallCallbacks<LogPage>): Cancel;
  follow(request: () => LogFollowRequest, handlers: CallCallbacks<LogChunk>): Cancel;
}

const COLOUR_COUNT = 6;

export class LogViewReader {
  readonly query: LogQuery;
  readonly lines = new LogBuffer();
  /** Incremented on every change of `lines`. */
  readonly version = signal(0);
  /** Describes the task, service or stack whose log this is. Set when the first lines have arrived. */
  readonly subject = signal<LogSubject | undefined>(undefined);
  /** Messages that say why lines are missing. */
  readonly notices = computed(() => [...new Set([...this.#pageNotices.value, ...this.#liveNotices.value])]);
  readonly failure = signal<WebUiCallFailure | undefined>(undefined);
  readonly loading = signal<PageDirection | undefined>(undefined);
  /** Whether the user is reading older lines. While paused, new lines must not evict the loaded ones. */
  readonly isPaused = signal(false);
  /** The number of lines that have arrived while paused. */
  readonly unseenCount = signal(0);
  readonly #server: LogServer;
  readonly #pageNotices = signal<readonly string[]>([]);
  readonly #liveNotices = signal<readonly string[]>([]);
  readonly #colourByTaskName = new Map<string, number>();
  /** When the server last queried the nodes. It is sent back, so that following can resume from there. */
  #searchedAt: Millis = 0;
  #stopLoading: Cancel | undefined;
  #stopFollowing: Cancel | undefined;

  constructor(server: LogServer, query: LogQuery) {
    this.#server = server;
    this.query = query;
  }

  /** Reads the lines around `at`, or the latest lines. Returns a function that stops all reading. */
  start(at: LogEntryPosition | null): Cancel {
    this.lines.start = this.lines.end = at;
    this.isPaused.value = at !== null;
    this.#loadPage('earlier', ({ subject }) => {
      const showSubject = (): void => void (this.subject.value = subject);
      if (at === null) showSubject();
      else this.#loadPage('later', showSubject);
    });
    return () => {
      this.#stopLoading?.();
      this.#stopFollowing?.();
    };
  }

  load(toward: PageDirection): void {
    if (this.loading.value || this.#getEdge(toward) === null) return;
    this.pause();
    this.#loadPage(toward);
  }

  pause(): void {
    this.isPaused.value = true;
  }
  /** Has no effect unless the buffer reaches the present. */
  resume(): void {
    if (this.lines.end !== null) return;
    this.isPaused.value = false;
    this.unseenCount.value = 0;
  }

  #getEdge(toward: PageDirection): LogEntryPosition | null {
    return toward === 'earlier' ? this.lines.start : this.lines.end;
  }

  /**
   * Loads the page next to one edge of the buffer. A temporary failure (`isPassing`) is retried, so the page still
   * counts as loading.
   */
  #loadPage(toward: PageDirection, onLoaded?: (page: LogPage) => void): void {
    const from = this.#getEdge(toward);
    this.loading.value = toward;
    const handlePage = (page: LogPage): void => {
      this.loading.value = undefined;
      if (from !== this.#getEdge(toward)) return; // new lines have evicted the ones next to this page
      this.lines[toward === 'earlier' ? 'start' : 'end'] = page.edge;
      this.#pageNotices.value = [...new Set([...this.#pageNotices.value, ...(page.notices ?? [])])];
      this.#addChunk(page, toward === 'earlier' ? 'end' : 'start');
      onLoaded?.(page);
    };
    this.#stopLoading = this.#server.page(
      { query: this.query, toward, from },
      {
        onItem: (page) => batch(() => handlePage(page)),
        onEnd: (failure) => {
          if (!failure) return;
          this.failure.value = failure;
          if (!failure.isPassing) this.loading.value = undefined;
        },
      },
    );
  }

  /** Follows new lines if the buffer reaches the present and the query has no end. Otherwise stops following. */
  #reconcileFollowing(): void {
    if (this.lines.end !== null || this.query.until !== '') {
      this.#stopFollowing?.();
      this.#stopFollowing = undefined;
      return;
    }
    const handleChunk = (chunk: LogChunk): void => {
      const isPaused = this.isPaused.value;
      if (chunk.notices) this.#liveNotices.value = chunk.notices;
      const count = this.#addChunk(chunk, isPaused ? 'end' : 'start');
      if (isPaused) this.unseenCount.value += count;
    };
    this.#stopFollowing ??= this.#server.follow(
      () => ({
        query: this.query,
        from: this.lines.start,
        known: this.lines.listLastPositions(),
        searchedAt: this.#searchedAt,
      }),
      { onItem: (chunk) => batch(() => handleChunk(chunk)), onEnd: (failure) => (this.failure.value = failure) },
    );
  }

  /** Returns how many lines were new. If the buffer overflows, lines are evicted from the side `dropAt`. */
  #addChunk(chunk: LogChunk, dropAt: 'start' | 'end'): number {
    const count = this.lines.add(this.#toLines(chunk), dropAt);
    this.failure.value = undefined;
    this.#searchedAt = chunk.searchedAt ?? this.#searchedAt;
    this.version.value++;
    this.#reconcileFollowing();
    return count;
  }

  /**
   * Colours are assigned by task name, so successive tasks of one slot get the same colour. `series` is the colour's
   * number, from 1.
   */
  #toLines({ entries, tasks }: LogChunk): BufferedLine[] {
    const origins = new Map(
      tasks
        .toSorted((a, b) => compareNaturally(a.name, b.name))
        .map((task) => {
          const series = this.#colourByTaskName.get(task.name) ?? (this.#colourByTaskName.size % COLOUR_COUNT) + 1;
          this.#colourByTaskName.set(task.name, series);
          return [task.id, { ...task, series }];
        }),
    );
    return entries.map((entry) => toBufferedLine(entry, entry.is === 'event' ? undefined : origins.get(entry.task)));
  }
}
