/** The output of the commits that this manager deploys, while they run. It stays in memory, and never enters raft. */
import { limits } from '../../../lib/limits.js';
import { stripControlCharacters } from '../../../model/follow/output.js';
import type { ReadFollowLogRequest } from '../../../proto/gen/swarm/v1/ReadFollowLogRequest.js';
import type { ReadFollowLogResponse } from '../../../proto/gen/swarm/v1/ReadFollowLogResponse.js';

/** A part of a line might end in a part of a sealed value, which the redaction would miss. */
const LONG_LINE = '(a very long line is left out)';

class LiveLog {
  readonly attemptId: string;
  readonly lines: string[] = [];
  /** The number of lines before the first that is kept. */
  dropped = 0;
  #length = 0;
  /** The text after the last newline. Undefined while the rest of a long line is skipped. */
  #unfinished: string | undefined = '';

  constructor(attemptId: string) {
    this.attemptId = attemptId;
  }

  append(text: string): void {
    for (const [index, part] of text.split('\n').entries()) {
      if (index > 0) this.#endLine();
      if (this.#unfinished === undefined) continue;
      // A progress display overwrites its line after each carriage return.
      const line = this.#unfinished + part;
      const shown = line.slice(line.trimEnd().lastIndexOf('\r') + 1);
      this.#unfinished = shown.length > limits.follow_log_bytes_max ? undefined : shown;
    }
    let surplus = 0;
    while (this.#length > limits.follow_live_log_length_max) this.#length -= (this.lines[surplus++]?.length ?? 0) + 1;
    this.lines.splice(0, surplus);
    this.dropped += surplus;
  }

  #endLine(): void {
    const line = stripControlCharacters(this.#unfinished ?? LONG_LINE).trimEnd();
    this.lines.push(line);
    this.#length += line.length + 1;
    this.#unfinished = '';
  }
}

export class LiveLogs {
  /** By stack. A log outlasts its attempt, so that a reader gets the last lines too. */
  readonly #logs = new Map<string, LiveLog>();

  /** Replaces the stack's log, and returns the function that appends to the new one. */
  begin(stack: string, attemptId: string): (text: string) => void {
    const log = new LiveLog(attemptId);
    this.#logs.delete(stack);
    const [oldest = ''] = this.#logs.keys();
    if (this.#logs.size >= limits.followed_stacks_max) this.#logs.delete(oldest);
    this.#logs.set(stack, log);
    return (text) => log.append(text);
  }

  /** Does nothing unless the attempt has begun a log. */
  append(stack: string, attemptId: string, text: string): void {
    const log = this.#logs.get(stack);
    if (log?.attemptId === attemptId) log.append(text);
  }

  /** The lines are not redacted. */
  read({ stack, attempt_id, from, tail }: ReadFollowLogRequest): ReadFollowLogResponse {
    const log = this.#logs.get(stack);
    if (log?.attemptId !== attempt_id) return { lines: [], next: from };
    const lines = log.lines.slice(Math.max(0, from - log.dropped)).slice(-tail);
    return { lines, next: log.dropped + log.lines.length };
  }
}
