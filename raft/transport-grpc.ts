/**
 * Carries raft's messages over the cluster port, with mutual TLS. Each pair of members has two streams, one in each
 * direction. A stream begins with a hello message, which names the sender, its address, its raft group and a random id
 * of its process (`life`), which reveals a restart.
 *
 * This class owns those streams, and keeps each member's latest known address.
 * It follows changes of the group's members and of this member's certificate, and adopts a new certificate without
 * interruption. It never blocks, does not inspect messages, and does not guarantee their delivery.
 */
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import type { SwarmError } from '../lib/errors.js';
import { generateId } from '../lib/id.js';
import type { Log } from '../lib/log.js';
import type { Random } from '../lib/random.js';
import type { RaftHandlers } from '../proto/gen/swarm/v1/Raft.js';
import type { ManagerDialer } from '../proto/rpc/transport.js';
import { InboundStreams } from './inbound-streams.js';
import type { PeerMessage } from './messages.js';
import { RaftPeer } from './peer.js';
import type { RaftTransport } from './transport.js';

/** How long the connection to a removed member remains, so that it can learn of its removal. */
const REMOVED_LINGER_MS: Millis = 60_000;
const CLOSE_GRACE_MS: Millis = 200;

export interface GrpcRaftTransportOptions {
  readonly id: string;
  /**
   * Returns the id of this member's raft group, which changes if the group is rebuilt after a disaster. Members with
   * another id are rejected.
   */
  readonly group: () => string;
  readonly dialer: ManagerDialer;
  /** host:port where other members reach this one. */
  readonly advertiseAddr: string;
  /**
   * The member's address as the cluster knows it. If the member has connected to this one, the address in its hello
   * takes precedence.
   */
  readonly findStoredAddress: (id: string) => string | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /**
   * Called when a member rejects this one, for example with NODE_REMOVED or RAFT_OTHER_GROUP. It is called once, and
   * again only for another reason or after a successful connection.
   */
  readonly onRefused: (peer: string, error: SwarmError) => void;
}

export class GrpcRaftTransport implements RaftTransport {
  /** Handlers to serve on the cluster port. */
  readonly handlers: RaftHandlers;
  readonly #options: GrpcRaftTransportOptions;
  /** A random id for this process of the member. */
  readonly #incarnation: string;
  readonly #inbound: InboundStreams;
  readonly #peers = new Map<string, RaftPeer>();
  readonly #lingerTimers = new Map<string, Cancel>();
  readonly #helloAddresses = new Map<string, string>();
  readonly #unwatch: Cancel;
  #listener: { receive(message: PeerMessage): void; lost(peer: string): void } | undefined;
  #closed = false;

  constructor(options: GrpcRaftTransportOptions) {
    const { id, group, dialer } = options;
    this.#options = options;
    this.#incarnation = generateId(options.random);
    this.#inbound = new InboundStreams({
      id,
      group,
      onHello: (from, addr) => this.#handleHello(from, addr),
      onMessage: (message) => this.#listener?.receive(message),
      onLost: (from) => this.#listener?.lost(from),
    });
    this.handlers = this.#inbound.handlers;
    this.#unwatch = dialer.identity.watch(() => {
      for (const peer of this.#peers.values()) peer.renew();
    });
  }
  send(messages: readonly PeerMessage[]): void {
    const touched = new Set<RaftPeer>();
    for (const message of messages) {
      const peer = this.#getOrCreatePeer(message.to);
      peer.queue(message);
      touched.add(peer);
    }
    for (const peer of touched) peer.flush();
  }
  listen(receive: (message: PeerMessage) => void, lost: (peer: string) => void): Cancel {
    const listener = { receive, lost };
    this.#listener = listener;
    return () => {
      if (this.#listener === listener) this.#listener = undefined;
    };
  }
  setMembers(ids: Iterable<string>): void {
    if (this.#closed) return;
    const memberIds = new Set(ids);
    memberIds.delete(this.#options.id);
    for (const id of memberIds) {
      this.#lingerTimers.get(id)?.();
      this.#lingerTimers.delete(id);
      this.#getOrCreatePeer(id).setStayConnected(true);
    }
    for (const [id, peer] of this.#peers) {
      if (memberIds.has(id) || this.#lingerTimers.has(id)) continue;
      peer.setStayConnected(false);
      this.#lingerTimers.set(
        id,
        this.#options.clock.after(REMOVED_LINGER_MS, () => this.#removePeer(id)),
      );
    }
  }
  /** Returns the address (host:port) from the member's latest hello, or else the one that the cluster knows. */
  findAddress(id: string): string | undefined {
    return this.#helloAddresses.get(id) ?? this.#options.findStoredAddress(id);
  }
  /**
   * Closes all streams from `id`, and drops messages that were not handled yet. Needed for a member that returns with
   * an empty log: its earlier votes and acknowledgements, which may still be in flight, must not count for its new log.
   * The member may connect again.
   */
  disconnect(id: string): void {
    this.#inbound.disconnect(id);
  }
  /** Bytes in the queue for a member. */
  getQueuedBytes(id: string): number {
    return this.#peers.get(id)?.queuedBytes ?? 0;
  }
  /** Ends all streams. Messages already sent may still arrive. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#unwatch();
    this.#listener = undefined;
    for (const cancel of this.#lingerTimers.values()) cancel();
    this.#inbound.close();
    await Promise.all([...this.#peers.values()].map((peer) => peer.close(CLOSE_GRACE_MS)));
  }

  #getOrCreatePeer(id: string): RaftPeer {
    const existing = this.#peers.get(id);
    if (existing) return existing;
    const { id: from, group, advertiseAddr, findStoredAddress, dialer, clock, log, onRefused } = this.#options;
    const peer = new RaftPeer({
      id,
      hello: () => ({ from, group: group(), addr: advertiseAddr, life: this.#incarnation }),
      addresses: () =>
        [...new Set([this.#helloAddresses.get(id), findStoredAddress(id)])].filter((addr) => addr !== undefined),
      dialer,
      clock,
      log,
      onLost: () => this.#listener?.lost(id),
      onRefused: (error) => onRefused(id, error),
    });
    this.#peers.set(id, peer);
    return peer;
  }
  #handleHello(from: string, addr: string): void {
    this.#helloAddresses.set(from, addr);
    this.#peers.get(from)?.handleHello();
  }
  #removePeer(id: string): void {
    void this.#peers.get(id)?.close(CLOSE_GRACE_MS);
    this.#peers.delete(id);
    this.#lingerTimers.delete(id);
    this.#inbound.disconnect(id); // the server decides whether it may connect again
  }
}
