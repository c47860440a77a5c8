/**
 * Selects one of several manager addresses, and fails over to another. The addresses are probed one at a time, since
 * ssh may prompt for passwords.
 */
import type { Millis } from '../../lib/clock.js';
import { hasCode, SwarmError } from '../../lib/errors.js';
import type { LocalNodeClient } from '../../proto/gen/swarm/v1/LocalNode.js';
import { localClient, silenceOf, unary } from '../../proto/rpc/local-client.js';
import type { Choice, Chooser, Route } from './route.js';

interface Probed extends Choice {
  hasMajority: boolean;
}

export class Managers implements Chooser {
  last: Choice | undefined;
  /** In the order in which they are probed. */
  #routes: readonly Route[];
  readonly #silenceMs: Millis;
  readonly #tell: (text: string) => void;
  readonly #warnedOf = new Set<Route>();
  #choosing: Promise<Choice> | undefined;
  /** The route that new connections use, until one of its connections fails. */
  #standing: Choice | undefined;
  #isClosed = false;

  constructor(routes: readonly Route[], silenceMs: Millis, tell: (text: string) => void) {
    this.#routes = routes;
    this.#silenceMs = silenceMs;
    this.#tell = tell;
  }

  async choice(): Promise<Choice> {
    return this.#standing ?? (this.#choosing ??= this.#choose().finally(() => (this.#choosing = undefined)));
  }

  moveOn(from: Choice): void {
    if (from !== this.#standing) return;
    this.#standing = undefined;
    this.#routes = [...this.#routes.filter((route) => route !== from.route), from.route];
  }

  doubt(choice: Choice): void {
    if (choice === this.#standing) this.#standing = undefined;
  }

  close(): void {
    this.#isClosed = true;
    for (const route of this.#routes) route.close();
  }

  /** Selects the first manager that has a quorum. Falls back to any manager, and then to any daemon. */
  async #choose(): Promise<Choice> {
    const answered: Probed[] = [];
    const reasons = new Map<Route, string>();
    for (const route of this.#routes) {
      if (this.#isClosed) break;
      try {
        const probed = await this.#probe(route);
        answered.push(probed);
        if (probed.hasMajority) break;
        reasons.set(route, `${route.addr} has ${probed.lacksManager ? 'no manager' : 'no majority'}.`);
      } catch (error) {
        // A manager rejects a certificate only if its state is up to date, so the other managers would reject it too.
        if (hasCode(route.explain(error), 'ACCESS_ENDED')) throw route.explain(error);
        const isSilent = silenceOf(error)?.late === true;
        reasons.set(route, isSilent ? `swarmd at ${route.addr} does not answer.` : route.explain(error).message);
      }
    }
    const chosen =
      answered.find((each) => each.hasMajority) ?? answered.find((each) => !each.lacksManager) ?? answered[0];
    if (!chosen) throw new SwarmError('UNREACHABLE', ['No manager answers.', ...reasons.values()].join('\n'));
    this.#announce(chosen.route, reasons);
    return (this.#standing = this.last = chosen);
  }

  async #probe(route: Route): Promise<Probed> {
    // The timeout starts only after the connection is open, because ssh may prompt for a password.
    const connection = await route.open('control');
    const dialer = { addr: () => route.addr, dial: () => Promise.resolve(connection) };
    const client = localClient<LocalNodeClient>('LocalNode', dialer);
    try {
      const { manager } = await unary(client, 'GetStatus', {}, { timeoutMs: this.#silenceMs });
      return { route, lacksManager: !manager, hasMajority: manager?.quorum === true };
    } finally {
      client.close();
    }
  }

  /**
   * Warns once for each route that was skipped, with the reason. A changed host key, for example, must not go
   * unnoticed.
   */
  #announce(chosen: Route, reasons: ReadonlyMap<Route, string>): void {
    const passed = this.#routes.slice(0, this.#routes.indexOf(chosen)).filter((route) => !this.#warnedOf.has(route));
    for (const route of passed) {
      this.#warnedOf.add(route);
      this.#tell(`Warning: ${reasons.get(route) ?? ''}\n`);
    }
    const left = this.last?.route;
    if (left && left !== chosen && !passed.includes(left))
      this.#tell(`Warning: ${reasons.get(left) ?? `${left.addr} has stopped answering as a manager.`}\n`);
    if (this.last ? this.last.route !== chosen : passed.length > 0) this.#tell(`Continuing at ${chosen.addr}.\n`);
  }
}
