/**
 * Buffers the usage samples of the last minutes, and sends them to the leader. After each welcome message all samples
 * are sent again, since the leader may be new.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import { SAMPLES_KEPT } from '../../model/usage/use.js';
import type { AgentMessageInput } from '../../proto/gen/swarm/v1/AgentMessage.js';
import type { SampleInput } from '../../proto/gen/swarm/v1/Sample.js';
import type { Welcome } from '../../proto/gen/swarm/v1/Welcome.js';
import type { Measured } from './measured.js';

interface Line {
  send(message: AgentMessageInput): unknown;
  readonly isBehind: boolean;
  readonly areManagersLate: boolean;
}

export class SampleOutbox {
  readonly #line: Line;
  readonly #clock: Clock;
  #kept: { at: Millis; sample: SampleInput }[] = [];
  /**
   * The time of the last sample that was sent in this session. Undefined if there is no session that accepts samples.
   */
  #sentUntil: Millis | undefined;

  constructor(line: Line, clock: Clock) {
    this.#line = line;
    this.#clock = clock;
  }

  /**
   * Sends nothing yet, since a new leader is busy with all nodes reconnecting. The samples go out with the next
   * measurement, which nodes take at different times.
   */
  begun({ takes_samples }: Pick<Welcome, 'takes_samples'>): void {
    this.#sentUntil = takes_samples ? -Infinity : undefined;
  }
  ended(): void {
    this.#sentUntil = undefined;
  }

  /**
   * While the session is behind, samples wait here until they expire, so that they delay no heartbeat. Managers that
   * are falling behind get only the newest sample, since after an election the old samples of all nodes would arrive at
   * once.
   */
  add({ tasks, ...rest }: Measured, at: Millis): void {
    const sample = { ...rest, tasks: tasks.map(({ task, use }) => ({ task_id: task.id, use })) };
    this.#kept = [...this.#kept.filter((one) => one.at > at - SAMPLES_KEPT), { at, sample }];
    const sentUntil = this.#sentUntil;
    if (sentUntil === undefined || this.#line.isBehind) return;
    const unsent = this.#kept.filter((each) => each.at > sentUntil);
    for (const one of this.#line.areManagersLate ? unsent.slice(-1) : unsent)
      this.#line.send({ sample: { ...one.sample, age: this.#clock.monotonic() - one.at, sent_at: this.#clock.now() } });
    this.#sentUntil = at;
  }
}
