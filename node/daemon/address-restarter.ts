/** Restarts the node's Member (agent and manager) when the host has a new address. Containers keep running. */
import { messageOf } from '../../lib/errors.js';
import { AddressWatch } from '../address/watch.js';
import type { Membership } from '../membership/membership.js';
import type { Part } from '../parts.js';

export class AddressRestarter implements Part {
  readonly #membership: Membership;
  readonly #watch: AddressWatch;
  #restarting = Promise.resolve();

  constructor(membership: Membership) {
    const { interfaces, clock, log } = membership.dependencies;
    const state = () => membership.member?.state;
    this.#membership = membership;
    this.#watch = new AddressWatch({ interfaces, clock, log, state, onMoved: () => this.#moved() });
  }

  start(): void {
    this.#watch.start();
  }
  stop(): Promise<void> {
    this.#watch.stop();
    return this.#restarting;
  }

  /** What the administrator must do about the address, or "". */
  get notice(): string {
    return this.#watch.notice;
  }

  #moved(): void {
    const membership = this.#membership;
    const { member, isChanging, dependencies } = membership;
    if (!member || isChanging) return; // the next check will retry
    this.#restarting = membership
      .change('a new address', () => membership.restart(member, 'restart'))
      .catch((error: unknown) =>
        dependencies.log.error({ reason: messageOf(error) }, 'cannot restart with the new address of this host'),
      );
  }
}
