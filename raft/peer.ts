/**
 * Sends raft messages to one other member.
 *
 * Owns: a queue of messages, the stream that carries them, and the backoff before the next attempt to connect.
 * Watches: that stream, the clock.
 * Never: keeps messages after a failed attempt, since raft resends them by the next one; lets the queue exceed its
 * limit.
 */
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import type { SwarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import type { Dialer } from '../proto/rpc/transport.js';
import type { Message } from './messages.js';
import { PeerLink, type LinkEnd } from './peer-link.js';
import { messageBytes } from './wire.js';

/** Retries are frequent because there are at most six peers. So each is found soon after it returns. */
const RETRY_FIRST_MS: Millis = 50;
const RETRY_MOST_MS: Millis = 500;
/**
 * A commit notice is an append without entries, which only carries the commit index. It waits this long for the next
 * append to the same member, which supersedes it. This saves half of all messages while one write follows the other.
 * Reads do not depend on the notice: a member that has to answer a read requests the index itself.
 */
const NOTICE_MS: Millis = 2;
/** A rejection by a peer is usually permanent, so retries are slow. */
const REFUSED_MS: Millis = 5_000;
/** The delay before retrying to replace a stream after a certificate renewal. The old stream still works meanwhile. */
const RENEW_AGAIN_MS: Millis = 5_000;

export interface PeerOptions {
  readonly id: string;
  readonly hello: () => { from: string; group: string; addr: string };
  /** Possible addresses, the most likely one first. */
  readonly addresses: () => readonly string[];
  readonly dialer: Dialer;
  readonly clock: Clock;
  readonly log: Log;
  readonly onLost: () => void;
  readonly onRefused: (error: SwarmError) => void;
}

export class Peer {
  readonly #options: PeerOptions;
  #queue: Message[] = [];
  #queuedBytes = 0;
  /** The pending commit notice. */
  #notice: Message | undefined;
  #cancelNotice: Cancel | undefined;
  /** The current stream, open or connecting. */
  #link: PeerLink | undefined;
  /** A stream with a new certificate, which connects while `#link` is still in use. */
  #successor: PeerLink | undefined;
  #cancelRetry: Cancel | undefined;
  #cancelRenewal: Cancel | undefined;
  #failures = 0;
  /** The error with which the peer rejects this member. */
  #refused: SwarmError | undefined;
  #kept = false;
  #closed = false;
  #onIdle: () => void = () => undefined;

  constructor(options: PeerOptions) {
    this.#options = options;
  }
  /** Queues a message, or drops it if the queue is full. `flush` sends it. */
  queue(message: Message): void {
    const notice = this.#notice;
    this.#notice = undefined;
    if (isNotice(message)) {
      this.#notice = message;
      this.#cancelNotice ??= this.#options.clock.after(NOTICE_MS, () => this.#sendNotice());
      return;
    }
    if (notice && message.kind !== 'append') this.#push(notice);
    this.#push(message);
  }
  #sendNotice(): void {
    this.#cancelNotice = undefined;
    if (this.#notice) this.#push(this.#notice);
    this.#notice = undefined;
    this.flush();
  }
  #push(message: Message): void {
    const bytes = messageBytes(message);
    if (this.#closed || this.#queuedBytes + bytes > limits.raft_queue_bytes_max) return;
    this.#queue.push(message);
    this.#queuedBytes += bytes;
  }
  get queuedBytes(): number {
    return this.#queuedBytes;
  }
  flush(): void {
    while (this.#queue.length > 0 && this.#link?.hasRoom) this.#link.write(this.#take());
    if (this.#queue.length > 0) this.#connect();
  }
  /**
   * Sets whether to keep a connection even if there is nothing to send, so that an election need not wait for a
   * handshake.
   */
  keep(kept: boolean): void {
    this.#kept = kept;
    if (kept) this.#connect();
  }
  /** Called when the peer has just connected to this member: it is alive, and at its first address. */
  heardOf(): void {
    const { addresses } = this.#options;
    if (this.#refused || this.#closed) return;
    this.#failures = 0;
    if (this.#link && !this.#link.accepted && this.#link.addr !== addresses()[0]) this.#link.destroy();
    else if (this.#cancelRetry) this.#retry();
  }
  /** Replaces a stream with an earlier certificate by one that uses the current one, without interruption. */
  renew(): void {
    if (!this.#link?.accepted || !this.#link.isOutdated || this.#successor) return;
    const successor = this.#open(this.#link.addr, () => {
      const before = this.#link;
      this.#successor = undefined;
      this.#link = successor;
      before?.end();
      this.flush();
    });
    this.#successor = successor;
  }
  /** Closes the stream. Messages already written have `graceMs` to arrive. */
  async close(graceMs: Millis): Promise<void> {
    this.#closed = true;
    this.#drop();
    this.#cancelRetry?.();
    this.#cancelRenewal?.();
    this.#cancelNotice?.();
    this.#successor?.destroy();
    const link = this.#link;
    if (!link) return;
    const ended = new Promise<void>((resolve) => (this.#onIdle = resolve));
    const cancel = this.#options.clock.after(graceMs, () => link.destroy());
    if (link.accepted) link.end();
    else link.destroy();
    await ended;
    cancel();
  }

  #take(): Message[] {
    let bytes = 0;
    let count = 0;
    for (const message of this.#queue) {
      if (bytes >= limits.raft_batch_bytes_max) break;
      bytes += messageBytes(message);
      count++;
    }
    this.#queuedBytes -= bytes;
    if (count < this.#queue.length) return this.#queue.splice(0, count);
    const all = this.#queue;
    this.#queue = [];
    return all;
  }
  #drop(): void {
    this.#queue = [];
    this.#queuedBytes = 0;
  }
  #connect(): void {
    if (this.#link || this.#cancelRetry || this.#closed) return;
    const addresses = this.#options.addresses();
    const addr = addresses[this.#failures % Math.max(1, addresses.length)];
    if (addr === undefined) return this.#giveUp(RETRY_MOST_MS);
    this.#link = this.#open(addr, () => {
      this.#failures = 0;
      this.#refused = undefined;
      this.flush();
    });
  }
  #open(addr: string, onAccepted: () => void): PeerLink {
    const { id, hello, dialer, clock } = this.#options;
    const link: PeerLink = new PeerLink({
      addr,
      hello: { ...hello(), to: id },
      dialer,
      clock,
      onAccepted: () => {
        onAccepted();
        this.renew(); // the certificate may have changed meanwhile
      },
      onRoom: () => this.flush(),
      onEnd: (end) => this.#ended(link, end),
    });
    return link;
  }
  #ended(link: PeerLink, end: LinkEnd): void {
    if (link === this.#successor) {
      this.#successor = undefined;
      this.#cancelRenewal?.();
      if (!this.#closed) this.#cancelRenewal = this.#options.clock.after(RENEW_AGAIN_MS, () => this.renew());
    }
    if (link !== this.#link) return; // a successor that failed, or a stream that was already replaced
    this.#link = undefined;
    this.#onIdle();
    if (this.#closed) return;
    const { id, log, onLost, onRefused } = this.#options;
    const reason = 'error' in end ? end.error.message : end.kind;
    log.debug({ peer: id, addr: link.addr, reason }, 'the stream to a raft member ended');
    this.#giveUp(end.kind === 'refused' ? REFUSED_MS : Math.min(RETRY_MOST_MS, RETRY_FIRST_MS * 2 ** this.#failures));
    this.#failures++;
    if (end.kind === 'broken') onLost();
    if (end.kind !== 'refused') return;
    const isNews = end.error.code !== this.#refused?.code;
    this.#refused = end.error;
    if (isNews) onRefused(end.error);
  }
  #giveUp(ms: Millis): void {
    this.#drop();
    this.#cancelRetry = this.#options.clock.after(ms, () => this.#retry());
  }
  #retry(): void {
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    if (this.#kept || this.#queue.length > 0) this.#connect();
  }
}

function isNotice(message: Message): boolean {
  return message.kind === 'append' && message.entries.length === 0;
}
