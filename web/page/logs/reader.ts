/**
 * Reads one log into a buffer. It loads earlier or later pages on request, and follows new lines as long as the buffer
 * reaches the present.
 */
import { batch, computed, signal } from '@preact/signals';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { naturalOrder } from '../../../lib/human.js';
import type {
  Direction,
  LogFollowRequest,
  LogPage,
  LogPageRequest,
  LogPart,
  LogQuery,
  LogSubject,
  Position,
} from '../../protocol/logs.js';
import type { Failure } from '../../protocol/messages.js';
import { lineOf, Lines, type Line } from './lines.js';

interface Handlers<Item> {
  onItem(item: Item): void;
  onEnd(failure?: Failure): void;
}

/** Both methods retry after a lost connection. */
export interface LogServer {
  page(request: LogPageRequest, handlers: Handlers<LogPage>): Cancel;
  follow(request: () => LogFollowRequest, handlers: Handlers<LogPart>): Cancel;
}

const SERIES = 6;

export class Reader {
  readonly query: LogQuery;
  readonly lines = new Lines();
  /** Incremented on every change of `lines`. */
  readonly version = signal(0);
  /** Describes the task, service or stack whose log this is. Set when the first lines have arrived. */
  readonly subject = signal<LogSubject | undefined>(undefined);
  /** Messages that say why lines are missing. */
  readonly notices = computed(() => [...new Set([...this.#pageNotices.value, ...this.#liveNotices.value])]);
  readonly failure = signal<Failure | undefined>(undefined);
  readonly loading = signal<Direction | undefined>(undefined);
  /** Whether the user is reading older lines. While paused, new lines must not evict the loaded ones. */
  readonly isPaused = signal(false);
  /** The number of lines that have arrived while paused. */
  readonly unseen = signal(0);
  readonly #server: LogServer;
  readonly #pageNotices = signal<readonly string[]>([]);
  readonly #liveNotices = signal<readonly string[]>([]);
  readonly #series = new Map<string, number>();
  #searchedAt: Millis = 0;
  #stopLoading: Cancel | undefined;
  #stopFollowing: Cancel | undefined;

  constructor(server: LogServer, query: LogQuery) {
    this.#server = server;
    this.query = query;
  }

  /** Reads the lines around `at`, or the latest lines. Returns a function that stops all reading. */
  start(at: Position | null): Cancel {
    this.lines.start = this.lines.end = at;
    this.isPaused.value = at !== null;
    this.#load('earlier', ({ subject }) => {
      const show = (): void => void (this.subject.value = subject);
      if (at === null) show();
      else this.#load('later', show);
    });
    return () => {
      this.#stopLoading?.();
      this.#stopFollowing?.();
    };
  }

  load(toward: Direction): void {
    if (this.loading.value || this.#edge(toward) === null) return;
    this.pause();
    this.#load(toward);
  }

  pause(): void {
    this.isPaused.value = true;
  }
  /** Has no effect unless the buffer reaches the present. */
  resume(): void {
    if (this.lines.end !== null) return;
    this.isPaused.value = false;
    this.unseen.value = 0;
  }

  #edge(toward: Direction): Position | null {
    return toward === 'earlier' ? this.lines.start : this.lines.end;
  }

  #load(toward: Direction, then?: (page: LogPage) => void): void {
    const from = this.#edge(toward);
    this.loading.value = toward;
    const take = (page: LogPage): void => {
      this.loading.value = undefined;
      if (from !== this.#edge(toward)) return; // new lines have evicted the ones next to this page
      this.lines[toward === 'earlier' ? 'start' : 'end'] = page.edge;
      this.#pageNotices.value = [...new Set([...this.#pageNotices.value, ...(page.notices ?? [])])];
      this.#add(page, toward === 'earlier' ? 'end' : 'start');
      then?.(page);
    };
    this.#stopLoading = this.#server.page(
      { query: this.query, toward, from },
      {
        onItem: (page) => batch(() => take(page)),
        onEnd: (failure) => {
          if (!failure) return;
          this.failure.value = failure;
          if (!failure.isPassing) this.loading.value = undefined;
        },
      },
    );
  }

  /** Follows new lines if the buffer reaches the present and the query has no end. Otherwise stops following. */
  #adjustFollowing(): void {
    if (this.lines.end !== null || this.query.until !== '') {
      this.#stopFollowing?.();
      this.#stopFollowing = undefined;
      return;
    }
    const take = (part: LogPart): void => {
      const isPaused = this.isPaused.value;
      if (part.notices) this.#liveNotices.value = part.notices;
      const count = this.#add(part, isPaused ? 'end' : 'start');
      if (isPaused) this.unseen.value += count;
    };
    this.#stopFollowing ??= this.#server.follow(
      () => ({ query: this.query, from: this.lines.start, known: this.lines.known(), searchedAt: this.#searchedAt }),
      { onItem: (part) => batch(() => take(part)), onEnd: (failure) => (this.failure.value = failure) },
    );
  }

  #add(part: LogPart, dropAt: 'start' | 'end'): number {
    const count = this.lines.add(this.#linesOf(part), dropAt);
    this.failure.value = undefined;
    this.#searchedAt = part.searchedAt ?? this.#searchedAt;
    this.version.value++;
    this.#adjustFollowing();
    return count;
  }

  /** Colours are assigned by task name, so successive tasks of one slot get the same colour. */
  #linesOf({ entries, tasks }: LogPart): Line[] {
    const origins = new Map(
      tasks
        .toSorted((a, b) => naturalOrder(a.name, b.name))
        .map((task) => {
          const series = this.#series.get(task.name) ?? (this.#series.size % SERIES) + 1;
          this.#series.set(task.name, series);
          return [task.id, { ...task, series }];
        }),
    );
    return entries.map((entry) => lineOf(entry, entry.is === 'event' ? undefined : origins.get(entry.task)));
  }
}
