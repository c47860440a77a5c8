/**
 * Carries raft's messages over the cluster port, with mutual TLS. Each pair of members has two streams, one in each
 * direction.
 *
 * Owns: the streams to and from the other members; each member's latest known address.
 * Watches: this member's certificate (a new one is adopted without interruption); the members of the group.
 * Never: waits, inspects a message, or guarantees its delivery.
 */
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import type { SwarmError } from '../lib/errors.js';
import { newId } from '../lib/id.js';
import type { Log } from '../lib/log.js';
import type { Random } from '../lib/random.js';
import type { RaftHandlers } from '../proto/gen/swarm/v1/Raft.js';
import type { Dialer } from '../proto/rpc/transport.js';
import { InboundStreams } from './inbound-streams.js';
import type { Message } from './messages.js';
import { Peer } from './peer.js';
import type { RaftTransport } from './transport.js';

/** How long the connection to a removed member remains, so that it can learn of its removal. */
const FAREWELL_MS: Millis = 60_000;
const CLOSE_GRACE_MS: Millis = 200;

export interface GrpcRaftTransportOptions {
  readonly id: string;
  /** This member's incarnation of the group. Members of other incarnations are rejected. */
  readonly group: () => string;
  readonly dialer: Dialer;
  /** host:port where other members reach this one. */
  readonly advertiseAddr: string;
  /**
   * The member's address as the cluster knows it. If the member has connected to this one, the address in its hello
   * takes precedence.
   */
  readonly addrOf: (id: string) => string | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /**
   * Called when a member rejects this one, for example with NODE_REMOVED or RAFT_OTHER_GROUP. It is called once, and
   * again only for another reason or after a successful connection.
   */
  readonly onRefused?: (peer: string, error: SwarmError) => void;
}

export class GrpcRaftTransport implements RaftTransport {
  /** Handlers to serve on the cluster port. */
  readonly handlers: RaftHandlers;
  readonly #options: GrpcRaftTransportOptions;
  /** A random id for this process of the member. */
  readonly #life: string;
  readonly #inbound: InboundStreams;
  readonly #peers = new Map<string, Peer>();
  readonly #farewells = new Map<string, Cancel>();
  readonly #heardAt = new Map<string, string>();
  readonly #unwatch: Cancel;
  #listener: { receive(message: Message): void; lost(peer: string): void } | undefined;
  #closed = false;

  constructor(options: GrpcRaftTransportOptions) {
    const { id, group, dialer } = options;
    this.#options = options;
    this.#life = newId(options.random);
    this.#inbound = new InboundStreams({
      id,
      group,
      onHello: (from, addr) => this.#onHello(from, addr),
      onMessage: (message) => this.#listener?.receive(message),
      onLost: (from) => this.#listener?.lost(from),
    });
    this.handlers = this.#inbound.handlers;
    this.#unwatch = dialer.identity.watch(() => {
      for (const peer of this.#peers.values()) peer.renew();
    });
  }
  send(messages: readonly Message[]): void {
    const touched = new Set<Peer>();
    for (const message of messages) {
      const peer = this.#peer(message.to);
      peer.queue(message);
      touched.add(peer);
    }
    for (const peer of touched) peer.flush();
  }
  listen(receive: (message: Message) => void, lost: (peer: string) => void): Cancel {
    const listener = { receive, lost };
    this.#listener = listener;
    return () => {
      if (this.#listener === listener) this.#listener = undefined;
    };
  }
  members(ids: Iterable<string>): void {
    if (this.#closed) return;
    const wanted = new Set(ids);
    wanted.delete(this.#options.id);
    for (const id of wanted) {
      this.#farewells.get(id)?.();
      this.#farewells.delete(id);
      this.#peer(id).keep(true);
    }
    for (const [id, peer] of this.#peers) {
      if (wanted.has(id) || this.#farewells.has(id)) continue;
      peer.keep(false);
      this.#farewells.set(
        id,
        this.#options.clock.after(FAREWELL_MS, () => this.#forget(id)),
      );
    }
  }
  /** Returns the address (host:port) from the member's latest hello, or else the one that the cluster knows. */
  addressOf(id: string): string | undefined {
    return this.#heardAt.get(id) ?? this.#options.addrOf(id);
  }
  /**
   * Closes all streams from `id`, and drops messages that were not handled yet. Needed for a member that returns with
   * an empty log: its earlier votes and acknowledgements, which may still be in flight, must not count for its new log.
   * The member may connect again.
   */
  hangUp(id: string): void {
    this.#inbound.hangUp(id);
  }
  /** Bytes in the queue for a member. */
  queuedBytes(id: string): number {
    return this.#peers.get(id)?.queuedBytes ?? 0;
  }
  /** Ends all streams. Messages already sent may still arrive. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#unwatch();
    this.#listener = undefined;
    for (const cancel of this.#farewells.values()) cancel();
    this.#inbound.close();
    await Promise.all([...this.#peers.values()].map((peer) => peer.close(CLOSE_GRACE_MS)));
  }

  #peer(id: string): Peer {
    const known = this.#peers.get(id);
    if (known) return known;
    const { id: from, group, advertiseAddr, addrOf, dialer, clock, log, onRefused } = this.#options;
    const peer = new Peer({
      id,
      hello: () => ({ from, group: group(), addr: advertiseAddr, life: this.#life }),
      addresses: () => [...new Set([this.#heardAt.get(id), addrOf(id)])].filter((addr) => addr !== undefined),
      dialer,
      clock,
      log,
      onLost: () => this.#listener?.lost(id),
      onRefused: (error) => onRefused?.(id, error),
    });
    this.#peers.set(id, peer);
    return peer;
  }
  #onHello(from: string, addr: string): void {
    this.#heardAt.set(from, addr);
    this.#peers.get(from)?.heardOf();
  }
  #forget(id: string): void {
    void this.#peers.get(id)?.close(CLOSE_GRACE_MS);
    this.#peers.delete(id);
    this.#farewells.delete(id);
    this.#inbound.hangUp(id); // the server decides whether it may connect again
  }
}
