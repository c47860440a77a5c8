/**
 * Buffers this node's resource usage samples of the last minutes, and sends them to the leader. Whenever a session with
 * a manager begins, all samples are sent again, since the leader may be new.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import { SAMPLE_RETENTION } from '../../model/usage/use.js';
import type { AgentMessageInput } from '../../proto/gen/swarm/v1/AgentMessage.js';
import type { SampleInput } from '../../proto/gen/swarm/v1/Sample.js';
import type { NodeUsageSample } from './measured.js';

interface SampleChannel {
  send(message: AgentMessageInput): unknown;
  /** Whether this node's outgoing messages are piling up. */
  readonly isBehind: boolean;
  /** Whether the managers have reported that they are overloaded, and process messages with a delay. */
  readonly areManagersLate: boolean;
}

export class SampleOutbox {
  readonly #channel: SampleChannel;
  readonly #clock: Clock;
  #buffered: { at: Millis; sample: SampleInput }[] = [];
  /**
   * The time of the last sample that was sent in this session. -Infinity if none was sent yet. Undefined if there is no
   * session.
   */
  #sentUntil: Millis | undefined;

  constructor(channel: SampleChannel, clock: Clock) {
    this.#channel = channel;
    this.#clock = clock;
  }

  /**
   * Sends nothing yet, since a new leader is busy with all nodes reconnecting. The samples go out with the next
   * measurement, which nodes take at different times.
   */
  handleSessionStarted(): void {
    this.#sentUntil = -Infinity;
  }
  handleSessionEnded(): void {
    this.#sentUntil = undefined;
  }

  /**
   * Buffers a sample, and sends the unsent ones. While outgoing messages are piling up, samples wait here until they
   * expire, so that they delay no heartbeat. Overloaded managers get only the newest sample, since after an election
   * the old samples of all nodes would arrive at once.
   */
  add({ tasks, ...rest }: NodeUsageSample, at: Millis): void {
    const sample = { ...rest, tasks: tasks.map(({ task, use }) => ({ task_id: task.id, use })) };
    this.#buffered = [...this.#buffered.filter((entry) => entry.at > at - SAMPLE_RETENTION), { at, sample }];
    const sentUntil = this.#sentUntil;
    if (sentUntil === undefined || this.#channel.isBehind) return;
    const unsent = this.#buffered.filter((buffered) => buffered.at > sentUntil);
    for (const entry of this.#channel.areManagersLate ? unsent.slice(-1) : unsent)
      this.#channel.send({
        sample: { ...entry.sample, age: this.#clock.monotonic() - entry.at, sent_at: this.#clock.now() },
      });
    this.#sentUntil = at;
  }
}
