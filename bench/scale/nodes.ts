/** The simulated nodes of a case. They run in several processes, each on a lab host of its own. */
import { launchFleet, type Fleet } from '../../e2e/fleet/fleet.js';
import { MANAGERS } from '../../e2e/fleet/managers.js';
import type { FleetAnswers, FleetOrder, FleetState } from '../../e2e/fleet/orders.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { must } from '../../lib/assert.js';
import { SystemClock, type Millis } from '../../lib/clock.js';
import { resolvesWithin } from '../../lib/timeout.js';

/** With more, the turns of a process would be long enough to disturb its nodes. */
const NODES_PER_HOST = 500;
const ANSWER_WITHIN: Millis = 60_000;

/** Returns the nodes' names by host. The last host has a tenth of them. */
export function layOut(nodes: number): Map<string, string[]> {
  const names = Array.from({ length: nodes }, (_, index) => `node${index + 1}`);
  const tenth = names.splice(-Math.ceil(nodes / 10));
  const hosts = Math.ceil(names.length / NODES_PER_HOST);
  const shares = Array.from({ length: hosts }, (_, host) => names.filter((_, index) => index % hosts === host));
  return new Map([...shares, tenth].map((share, index) => [`h${MANAGERS.length + index + 1}`, share]));
}

export const sum = (numbers: Iterable<number>): number => [...numbers].reduce((all, each) => all + each, 0);

/** Adds the counts that have the same key. */
export function merged(counts: readonly Record<string, number>[]): Record<string, number> {
  const all: Record<string, number> = {};
  for (const [key, count] of counts.flatMap((each) => Object.entries(each))) all[key] = (all[key] ?? 0) + count;
  return all;
}

export class Nodes {
  /** The names of those that have lost their power. */
  readonly lost = new Set<string>();
  readonly #lab: Lab;
  readonly #checkout: string | undefined;
  /** Of the hosts that are on. */
  readonly #layout: Map<string, string[]>;
  readonly #fleets = new Map<string, Fleet>();
  /** By host, also of those that are off. */
  readonly #lastStates = new Map<string, FleetState>();

  /** `checkout`: see `launchFleet`. */
  constructor(lab: Lab, layout: ReadonlyMap<string, string[]>, checkout?: string) {
    this.#lab = lab;
    this.#checkout = checkout;
    this.#layout = new Map(layout);
  }

  get hosts(): string[] {
    return [...this.#fleets.keys()];
  }
  get live(): number {
    return sum([...this.#layout.values()].map((names) => names.length));
  }

  /** The nodes of one host after the other begin to join. Yields how many have begun so far. */
  async *launch(nodeFlag: string): AsyncGenerator<number> {
    let begun = 0;
    for (const [host, names] of this.#layout) {
      this.#fleets.set(host, await launchFleet(this.#lab, host, names, [nodeFlag], this.#checkout));
      yield (begun += names.length);
    }
  }

  /** Cuts the power of the last host. Its connections are not closed. */
  async loseTenth(): Promise<void> {
    const host = this.hosts.at(-1) ?? '';
    for (const name of this.#layout.get(host) ?? []) this.lost.add(name);
    this.#layout.delete(host);
    this.#fleets.delete(host);
    await this.#lab.powerOff(host);
  }

  /** Returns an answer for each of `hosts`. */
  async ask<Order extends FleetOrder>(order: Order): Promise<FleetAnswers[Order][]> {
    const answers = Promise.all([...this.#fleets.values()].map((fleet) => fleet(order)));
    if (await resolvesWithin(new SystemClock(), ANSWER_WITHIN, answers)) return answers;
    throw new Error(`the simulated nodes have not answered for ${ANSWER_WITHIN / 1000} s: this machine is overloaded`);
  }

  async count(): Promise<FleetState> {
    const { hosts } = this;
    const states = await this.ask('count');
    for (const [index, host] of hosts.entries()) this.#lastStates.set(host, must(states[index], 'an answer'));
    const all = [...this.#lastStates.values()];
    const ended = all.map((state) => state.sessionsEndedAt).filter((counts) => counts !== undefined);
    return {
      running: sum(states.map((state) => state.running)),
      unconfirmed: sum(states.map((state) => state.unconfirmed)),
      sessionsAt: merged(states.map((state) => state.sessionsAt)),
      sessionsBegun: sum(all.map((state) => state.sessionsBegun)),
      ...(ended.length === all.length && { sessionsEndedAt: merged(ended) }),
    };
  }
}
