/**
 * Restarts this node's agent and manager (together the `member`) when the host has a new IP address. Containers keep
 * running.
 */
import { getErrorMessage } from '../../lib/errors.js';
import { AddressWatcher } from '../address/watch.js';
import type { HostMembership } from '../membership/membership.js';
import type { LifecyclePart } from '../parts.js';

export class AddressRestarter implements LifecyclePart {
  readonly #membership: HostMembership;
  readonly #watcher: AddressWatcher;
  #restarting = Promise.resolve();

  constructor(membership: HostMembership) {
    const { interfaces, clock, log } = membership.dependencies;
    const state = () => membership.member?.state;
    this.#membership = membership;
    this.#watcher = new AddressWatcher({ interfaces, clock, log, state, onMoved: () => this.#handleAddressChange() });
  }

  start(): void {
    this.#watcher.start();
  }
  stop(): Promise<void> {
    this.#watcher.stop();
    return this.#restarting;
  }

  /** What the administrator must do about this host's changed IP address, or "". */
  get notice(): string {
    return this.#watcher.notice;
  }

  #handleAddressChange(): void {
    const membership = this.#membership;
    const { member, isChanging, dependencies } = membership;
    if (!member || isChanging) return; // the watcher's next check will retry
    this.#restarting = membership
      .change('a new address', () => membership.restart(member, 'restart'))
      .catch((error: unknown) =>
        dependencies.log.error({ reason: getErrorMessage(error) }, 'cannot restart with the new address of this host'),
      );
  }
}
