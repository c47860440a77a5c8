/**
 * Forwards the DNS queries that we cannot answer. Tries one upstream server after the other, and returns the first
 * useful answer unchanged, except for its id.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { connectionsMax } from '../../../lib/open-files.js';
import type { Random } from '../../../lib/random.js';
import { askTcp, askUdp, type Outcome } from './exchange.js';
import { cutShort, idOf, isTruncated, type Query, rcodeOf, rcodes, repliesTo, withId } from './message.js';

/** Timeout for each name server. The client's C library gives up after 5 s, which is enough for two of them. */
const PATIENCE: Millis = 2_000;

export interface ForwardContext {
  /** The id of the container that sent the query. Each container may have only a share of the open queries. */
  asker: string;
  nameservers: readonly string[];
  overTcp: boolean;
}

export class Forwarder {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #port: number;
  readonly #underWay = new Set<AbortController>();
  readonly #ofAsker = new Map<string, number>();
  #count = 0;
  #closed = false;

  /** `port` is the port of all upstream servers. */
  constructor(options: { clock: Clock; random: Random; port: number }) {
    this.#clock = options.clock;
    this.#random = options.random;
    this.#port = options.port;
  }

  /** Resolves with `err` if no server has answered, which clients see as SERVFAIL. */
  async ask(query: Query, errand: ForwardContext): Promise<Outcome> {
    const { asker, nameservers, overTcp } = errand;
    const own = this.#ofAsker.get(asker) ?? 0;
    const most = connectionsMax('nameForwards');
    if (own >= Math.min(limits.name_forwards_per_asker_max, most / 2) || this.#count >= most)
      return { err: `too many open DNS queries: ${own} from this container, ${this.#count} in all` };
    this.#count++;
    this.#ofAsker.set(asker, own + 1);
    try {
      const outcome = await this.#askInTurn(query, nameservers, overTcp);
      if (!('reply' in outcome)) return outcome;
      const reply = withId(outcome.reply, idOf(query.bytes));
      return { reply: overTcp || reply.length <= query.udpBytes ? reply : cutShort(query, reply) };
    } finally {
      this.#count--;
      const left = (this.#ofAsker.get(asker) ?? 1) - 1;
      if (left === 0) this.#ofAsker.delete(asker);
      else this.#ofAsker.set(asker, left);
    }
  }
  close(): void {
    this.#closed = true;
    for (const attempt of this.#underWay) attempt.abort();
  }

  async #askInTurn(query: Query, nameservers: readonly string[], overTcp: boolean): Promise<Outcome> {
    const problems: string[] = [];
    for (const address of nameservers) {
      if (this.#closed) break;
      const outcome = await this.#askOne(query, address, overTcp);
      if ('err' in outcome) problems.push(`${address}: ${outcome.err}`);
      else if (isRefusal(outcome.reply)) problems.push(`${address}: answers with code ${rcodeOf(outcome.reply)}`);
      else return outcome;
    }
    return { err: problems.length === 0 ? 'there is no name server to ask' : problems.join('; ') };
  }
  async #askOne(query: Query, address: string, overTcp: boolean): Promise<Outcome> {
    const id = this.#random.int(0x10000);
    const attempt = new AbortController();
    const cancel = this.#clock.after(PATIENCE, () => attempt.abort());
    this.#underWay.add(attempt);
    const exchange = {
      address,
      port: this.#port,
      message: withId(query.bytes, id),
      isReply: (bytes: Buffer) => repliesTo(query, id, bytes),
      signal: attempt.signal,
    };
    try {
      if (overTcp) return await askTcp(exchange);
      const short = await askUdp(exchange);
      if ('err' in short || !isTruncated(short.reply)) return short;
      // The full reply may still fit, because the server's limit for UDP can be lower than the client's.
      const whole = await askTcp(exchange);
      return 'reply' in whole && whole.reply.length <= query.udpBytes ? whole : short;
    } finally {
      cancel();
      this.#underWay.delete(attempt);
    }
  }
}

/** Whether the server has failed or refused. Another server may answer. */
const isRefusal = (reply: Buffer): boolean => ([rcodes.SERVFAIL, rcodes.REFUSED] as number[]).includes(rcodeOf(reply));
