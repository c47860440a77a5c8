/** What one agent has been sent, read from the messages on their way into it. */
import type { ManagerLink, SessionEvents, AgentTransport } from '../../../agent/transport.js';
import type { Clock, Millis } from '../../../lib/clock.js';
import type { Assignments } from '../../../proto/gen/swarm/v1/Assignments.js';
import type { RoutedService } from '../../../proto/gen/swarm/v1/RoutedService.js';
import type { RouteTarget } from '../../../proto/gen/swarm/v1/RouteTarget.js';

export class Inbox {
  /** The present session, from its first assignments. `addr`: of its manager. */
  session: { addr: string; since: Millis } | undefined;
  /** Ids of the secrets that the agent holds. */
  readonly secrets = new Set<string>();
  /** The records for its proxy, by key. */
  readonly routes = new Map<string, RoutedService>();
  readonly targets = new Map<string, RouteTarget>();
  /** That of the last session. */
  #link: ManagerLink | undefined;
  readonly #clock: Clock;
  readonly #onAssignments: (assignments: Assignments) => void;

  /** `onAssignments` is called before the agent gets them. */
  constructor(clock: Clock, onAssignments: (assignments: Assignments) => void) {
    this.#clock = clock;
    this.#onAssignments = onAssignments;
  }

  tap(transport: AgentTransport): AgentTransport {
    return {
      ...transport,
      open: (addr) => {
        const link = transport.open(addr);
        return {
          openSession: (events) => link.openSession(this.#overhear(addr, link, events)),
          isHostResponsive: () => link.isHostResponsive(),
          close: () => {
            if (this.#link === link) this.session = undefined;
            link.close();
          },
        };
      },
    };
  }

  #overhear(addr: string, link: ManagerLink, events: SessionEvents): SessionEvents {
    const parts: Assignments[] = [];
    return {
      ...events,
      onMessage: (message) => {
        const { assignments } = message;
        if (assignments) parts.push(assignments);
        if (assignments && assignments.kind !== 'part') {
          if (this.#link !== link) this.session = { addr, since: this.#clock.monotonic() };
          this.#link = link;
          if (assignments.kind === 'full') this.secrets.clear();
          if (assignments.kind === 'full' && !assignments.resumes_networks)
            for (const records of [this.routes, this.targets]) records.clear();
          for (const part of parts.splice(0)) this.#take(part);
        }
        events.onMessage(message);
      },
    };
  }
  #take(assignments: Assignments): void {
    for (const { id } of assignments.update_secrets) this.secrets.add(id);
    for (const id of assignments.remove_secret_ids) this.secrets.delete(id);
    const { networks } = assignments;
    for (const key of networks?.remove_routes ?? []) this.routes.delete(key);
    for (const key of networks?.remove_targets ?? []) this.targets.delete(key);
    for (const record of networks?.update_routes ?? []) this.routes.set(record.key, record);
    for (const record of networks?.update_targets ?? []) this.targets.set(record.key, record);
    this.#onAssignments(assignments);
  }
}
