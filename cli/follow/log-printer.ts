/** Prints what the deploy of a commit prints on the leader, each line once. */
import { fetchLiveLog } from '../../client/stack/follows.js';
import { formatCount } from '../../lib/format.js';
import { isAttemptInProgress } from '../../model/follow/state.js';
import type { StackFollow } from '../../proto/types.js';
import type { App } from '../app.js';
import { createClusterContext } from '../cluster-client.js';

const LAST_LINES_SHOWN = 20;

export class CommitLogPrinter {
  readonly #app: App;
  /** The attempt that was over before the user's request. */
  readonly #earlierId: string | undefined;
  #position = { attemptId: '', next: 0 };

  constructor(app: App, { attempt }: StackFollow) {
    this.#app = app;
    this.#earlierId = isAttemptInProgress(attempt) ? undefined : attempt?.id;
  }

  async printNewLines({ id: stack, attempt }: StackFollow): Promise<void> {
    if (!attempt || attempt.id === this.#earlierId) return;
    const from = this.#countPrinted(attempt.id);
    const request = { stack, attempt_id: attempt.id, from, tail: 0 };
    const { lines, next } = await fetchLiveLog(createClusterContext(this.#app), request);
    const missed = next - from - lines.length;
    this.#print([...(missed > 0 ? [`(${formatCount(missed, 'line')} left out)`] : []), ...lines]);
    this.#position = { attemptId: attempt.id, next };
  }

  /** Prints the end of the stored log, unless the leader has sent its lines. */
  printEnd({ attempt }: StackFollow): void {
    if (attempt && this.#countPrinted(attempt.id) === 0)
      this.#print(attempt.log.split('\n').filter(Boolean).slice(-LAST_LINES_SHOWN));
  }

  #countPrinted(attemptId: string): number {
    return this.#position.attemptId === attemptId ? this.#position.next : 0;
  }
  #print(lines: readonly string[]): void {
    const text = lines.flatMap((line) => (line === '' ? [] : `  | ${line}\n`)).join('');
    if (text !== '') this.#app.io.err(text);
  }
}
