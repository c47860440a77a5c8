/** The samples of the last minutes, on their way to the leader. Each welcome gets all of them, since the leader may be new. */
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
  /** The time of the last sample that the session has got. Undefined: there is no session that takes samples. */
  #sentUntil: Millis | undefined;

  constructor(line: Line, clock: Clock) {
    this.#line = line;
    this.#clock = clock;
  }

  /** Sends nothing yet: a new leader is busy with the return of all nodes, and their next measurements are spread. */
  begun({ takes_samples }: Pick<Welcome, 'takes_samples'>): void {
    this.#sentUntil = takes_samples ? -Infinity : undefined;
  }
  ended(): void {
    this.#sentUntil = undefined;
  }

  /**
   * While the session is behind, samples wait here, where they delay no heartbeat, until they are too old. Managers that
   * are late get only the newest: after an election, the old ones of all nodes would come at once.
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
