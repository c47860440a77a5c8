/**
 * Selects which of several addresses the CLI connects to, preferring a manager with a quorum, and fails over to
 * another. A "route" here is no HTTP or IP route: it is a daemon's address together with the means to connect to it,
 * such as ssh. The routes are probed one at a time, since ssh may prompt for passwords.
 */
import type { Millis } from '../../lib/clock.js';
import { hasCode, SwarmError } from '../../lib/errors.js';
import type { LocalNodeClient } from '../../proto/gen/swarm/v1/LocalNode.js';
import { createLocalClient, classifyUnansweredCall, unary } from '../../proto/rpc/local-client.js';
import type { RouteSelection, RouteSelector, DaemonRoute } from './route.js';
import { createWarning } from '../../model/warnings/warning.js';
import { formatWarning } from '../render/warning.js';

interface ProbedRoute extends RouteSelection {
  hasMajority: boolean;
}

export class ManagerSelector implements RouteSelector {
  /** The most recent selection, even if it has failed since. */
  last: RouteSelection | undefined;
  /** In the order in which they are probed. */
  #routes: readonly DaemonRoute[];
  readonly #probeTimeoutMs: Millis;
  readonly #print: (text: string) => void;
  readonly #warnedRoutes = new Set<DaemonRoute>();
  #choosing: Promise<RouteSelection> | undefined;
  /** The route that new connections use, until one of its connections fails. */
  #current: RouteSelection | undefined;
  #isClosed = false;

  constructor(routes: readonly DaemonRoute[], probeTimeoutMs: Millis, print: (text: string) => void) {
    this.#routes = routes;
    this.#probeTimeoutMs = probeTimeoutMs;
    this.#print = print;
  }

  async select(): Promise<RouteSelection> {
    return this.#current ?? (this.#choosing ??= this.#choose().finally(() => (this.#choosing = undefined)));
  }

  /** Forgets the selection after a connection has failed, and moves its route to the end of the list. */
  markFailed(failedSelection: RouteSelection): void {
    if (failedSelection !== this.#current) return;
    this.#current = undefined;
    this.#routes = [...this.#routes.filter((route) => route !== failedSelection.route), failedSelection.route];
  }

  /** Forgets the selection, so that the next connection probes again. The order of the routes stays. */
  markClosed(closedSelection: RouteSelection): void {
    if (closedSelection === this.#current) this.#current = undefined;
  }

  close(): void {
    this.#isClosed = true;
    for (const route of this.#routes) route.close();
  }

  /** Selects the first manager that has a quorum. Falls back to any manager, and then to any daemon. */
  async #choose(): Promise<RouteSelection> {
    const reachable: ProbedRoute[] = [];
    const reasons = new Map<DaemonRoute, string>();
    for (const route of this.#routes) {
      if (this.#isClosed) break;
      try {
        const probed = await this.#probe(route);
        reachable.push(probed);
        if (probed.hasMajority) break;
        reasons.set(route, `${route.addr} has ${probed.lacksManager ? 'no manager' : 'no majority'}.`);
      } catch (error) {
        // ACCESS_ENDED means that the manager has rejected the client's certificate. A manager does that only if its
        // state is up to date, so the other managers would reject the certificate too. `explain` converts an error into
        // one for the user.
        if (hasCode(route.explain(error), 'ACCESS_ENDED')) throw route.explain(error);
        const hasTimedOut = classifyUnansweredCall(error)?.timedOut === true;
        reasons.set(route, hasTimedOut ? `swarmd at ${route.addr} does not answer.` : route.explain(error).message);
      }
    }
    const chosen =
      reachable.find((candidate) => candidate.hasMajority) ??
      reachable.find((candidate) => !candidate.lacksManager) ??
      reachable[0];
    if (!chosen) throw new SwarmError('UNREACHABLE', ['No manager answers.', ...reasons.values()].join('\n'));
    this.#warnAboutSkipped(chosen.route, reasons);
    return (this.#current = this.last = chosen);
  }

  async #probe(route: DaemonRoute): Promise<ProbedRoute> {
    // The timeout starts only after the connection is open, because ssh may prompt for a password.
    const connection = await route.open('control');
    const dialer = { addr: () => route.addr, dial: () => Promise.resolve(connection) };
    const client = createLocalClient<LocalNodeClient>('LocalNode', dialer);
    try {
      const { manager } = await unary(client, 'GetStatus', {}, { timeoutMs: this.#probeTimeoutMs });
      return { route, lacksManager: !manager, hasMajority: manager?.quorum === true };
    } finally {
      client.close();
    }
  }

  /**
   * Warns once for each route that was skipped, with the reason. A changed host key, for example, must not go
   * unnoticed.
   */
  #warnAboutSkipped(chosen: DaemonRoute, reasons: ReadonlyMap<DaemonRoute, string>): void {
    const skipped = this.#routes
      .slice(0, this.#routes.indexOf(chosen))
      .filter((route) => !this.#warnedRoutes.has(route));
    for (const route of skipped) {
      this.#warnedRoutes.add(route);
      this.#print(`${formatWarning(createWarning('manager_skipped', reasons.get(route) ?? ''))}\n`);
    }
    const previous = this.last?.route;
    if (previous && previous !== chosen && !skipped.includes(previous))
      this.#print(
        `${formatWarning(createWarning('manager_lost', `${reasons.get(previous) ?? `${previous.addr} has stopped answering as a manager.`}`))}\n`,
      );
    if (this.last ? this.last.route !== chosen : skipped.length > 0) this.#print(`Continuing at ${chosen.addr}.\n`);
  }
}
