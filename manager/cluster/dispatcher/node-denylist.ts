/**
 * Temporarily refuses nodes that have sent invalid data. Such a node's session ends with an error that names the field.
 * The node is stored as down with the same text, so that `node ls` and the scheduler show the reason. The list is only
 * in this leader's memory: the next leader accepts the node again, and checks it anew.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import type { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';

export class NodeDenylist {
  readonly #clock: Clock;
  readonly #refused = new Map<string, { error: SwarmError; until: Millis }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  refuse(nodeId: string, error: SwarmError): void {
    this.#refused.set(nodeId, { error, until: this.#clock.monotonic() + limits.refused_node_ms });
  }
  /** Throws the error for which the node was recently refused. */
  checkAdmission(nodeId: string): void {
    const error = this.findError(nodeId);
    if (error) throw error;
    this.#refused.delete(nodeId);
  }
  /** Returns the reason while the node is refused, else undefined. */
  findError(nodeId: string): SwarmError | undefined {
    const refused = this.#refused.get(nodeId);
    return refused && refused.until > this.#clock.monotonic() ? refused.error : undefined;
  }
  forget(nodeId: string): void {
    this.#refused.delete(nodeId);
  }
}
