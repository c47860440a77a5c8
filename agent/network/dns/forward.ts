/**
 * Forwards the DNS queries that we cannot answer. Tries one upstream server after the other, and returns the first
 * useful answer unchanged, except for its id.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { getConnectionLimit } from '../../../lib/open-files.js';
import type { Random } from '../../../lib/random.js';
import { queryOverTcp, queryOverUdp, type DnsExchangeResult } from './exchange.js';
import {
  buildTruncatedReply,
  readMessageId,
  isTruncated,
  type DnsQuery,
  readRcode,
  rcodes,
  isReplyTo,
  withId,
} from './message.js';

/** Timeout for each name server. The client's C library gives up after 5 s, which is enough for two of them. */
const UPSTREAM_TIMEOUT: Millis = 2_000;

export interface ForwardContext {
  /** The id of the container that sent the query. Each container may have only a share of the open queries. */
  containerId: string;
  nameservers: readonly string[];
  overTcp: boolean;
}

export class DnsForwarder {
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #port: number;
  readonly #inFlight = new Set<AbortController>();
  readonly #openByClient = new Map<string, number>();
  #openCount = 0;
  #closed = false;

  /** `port` is the port of all upstream servers. */
  constructor(options: { clock: Clock; random: Random; port: number }) {
    this.#clock = options.clock;
    this.#random = options.random;
    this.#port = options.port;
  }

  /** Resolves with `err` if no server has answered, which clients see as SERVFAIL. */
  async forward(query: DnsQuery, context: ForwardContext): Promise<DnsExchangeResult> {
    const { containerId, nameservers, overTcp } = context;
    const clientCount = this.#openByClient.get(containerId) ?? 0;
    const totalMax = getConnectionLimit('nameForwards');
    if (clientCount >= Math.min(limits.name_forwards_per_asker_max, totalMax / 2) || this.#openCount >= totalMax)
      return { err: `too many open DNS queries: ${clientCount} from this container, ${this.#openCount} in all` };
    this.#openCount++;
    this.#openByClient.set(containerId, clientCount + 1);
    try {
      const result = await this.#tryServersInOrder(query, nameservers, overTcp);
      if (!('reply' in result)) return result;
      const reply = withId(result.reply, readMessageId(query.bytes));
      return { reply: overTcp || reply.length <= query.udpBytes ? reply : buildTruncatedReply(query, reply) };
    } finally {
      this.#openCount--;
      const remaining = (this.#openByClient.get(containerId) ?? 1) - 1;
      if (remaining === 0) this.#openByClient.delete(containerId);
      else this.#openByClient.set(containerId, remaining);
    }
  }
  close(): void {
    this.#closed = true;
    for (const attempt of this.#inFlight) attempt.abort();
  }

  async #tryServersInOrder(
    query: DnsQuery,
    nameservers: readonly string[],
    overTcp: boolean,
  ): Promise<DnsExchangeResult> {
    const problems: string[] = [];
    for (const address of nameservers) {
      if (this.#closed) break;
      const result = await this.#queryServer(query, address, overTcp);
      if ('err' in result) problems.push(`${address}: ${result.err}`);
      else if (isRefusal(result.reply)) problems.push(`${address}: answers with code ${readRcode(result.reply)}`);
      else return result;
    }
    return { err: problems.length === 0 ? 'there is no name server to ask' : problems.join('; ') };
  }
  async #queryServer(query: DnsQuery, address: string, overTcp: boolean): Promise<DnsExchangeResult> {
    const id = this.#random.int(0x10000);
    const attempt = new AbortController();
    const cancel = this.#clock.after(UPSTREAM_TIMEOUT, () => attempt.abort());
    this.#inFlight.add(attempt);
    const exchange = {
      address,
      port: this.#port,
      message: withId(query.bytes, id),
      isReply: (bytes: Buffer) => isReplyTo(query, id, bytes),
      signal: attempt.signal,
    };
    try {
      if (overTcp) return await queryOverTcp(exchange);
      const udpResult = await queryOverUdp(exchange);
      if ('err' in udpResult || !isTruncated(udpResult.reply)) return udpResult;
      // The full reply may still fit, because the server's limit for UDP can be lower than the client's.
      const tcpResult = await queryOverTcp(exchange);
      return 'reply' in tcpResult && tcpResult.reply.length <= query.udpBytes ? tcpResult : udpResult;
    } finally {
      cancel();
      this.#inFlight.delete(attempt);
    }
  }
}

/** Whether the server has failed or refused. Another server may answer. */
const isRefusal = (reply: Buffer): boolean =>
  ([rcodes.SERVFAIL, rcodes.REFUSED] as number[]).includes(readRcode(reply));
