/**
 * Sends raft messages to one other member. It keeps a queue of messages and the stream (`PeerLink`) that carries them,
 * and reconnects with a backoff.
 *
 * The queue never exceeds its limit, and is emptied after a failed connection attempt, since raft will send the
 * messages again.
 */
import type { Cancel, Clock, Millis } from '../lib/clock.js';
import type { SwarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import type { Log } from '../lib/log.js';
import type { ManagerDialer } from '../proto/rpc/transport.js';
import type { PeerMessage } from './messages.js';
import { PeerLink, type PeerLinkEnd } from './peer-link.js';
import { estimateMessageSize } from './wire.js';

/** Retries can be frequent because there are at most six peers. So a peer is reconnected soon after it comes back. */
const RETRY_FIRST_MS: Millis = 50;
const RETRY_MAX_MS: Millis = 500;
/**
 * A commit notice is an append without entries, which only carries the commit index. It waits this long for the next
 * append to the same member, which supersedes it. This saves half of all messages while one write follows the other.
 * Reads do not depend on the notice: a member that has to answer a read requests the index itself.
 */
const COMMIT_NOTICE_DELAY_MS: Millis = 2;
/** A rejection by a peer is usually permanent, so retries are slow. */
const RETRY_REJECTED_MS: Millis = 5_000;
/** The delay before retrying to replace a stream after a certificate renewal. The old stream still works meanwhile. */
const RETRY_RENEWAL_MS: Millis = 5_000;

export interface RaftPeerOptions {
  readonly id: string;
  /** Returns the first message of a stream: this member's id, its raft group and its address. */
  readonly hello: () => { from: string; group: string; addr: string };
  /** Possible addresses, the most likely one first. */
  readonly addresses: () => readonly string[];
  readonly dialer: ManagerDialer;
  readonly clock: Clock;
  readonly log: Log;
  readonly onLost: () => void;
  readonly onRefused: (error: SwarmError) => void;
}

export class RaftPeer {
  readonly #options: RaftPeerOptions;
  #queue: PeerMessage[] = [];
  #queuedBytes = 0;
  /** The pending commit notice. */
  #commitNotice: PeerMessage | undefined;
  #cancelCommitNotice: Cancel | undefined;
  /** The current stream, open or connecting. */
  #link: PeerLink | undefined;
  /** A stream with a new certificate, which connects while `#link` is still in use. */
  #replacementLink: PeerLink | undefined;
  #cancelRetry: Cancel | undefined;
  #cancelRenewal: Cancel | undefined;
  #failures = 0;
  /** The error with which the peer rejects this member. */
  #rejection: SwarmError | undefined;
  #staysConnected = false;
  #closed = false;
  #onIdle: () => void = () => undefined;

  constructor(options: RaftPeerOptions) {
    this.#options = options;
  }
  /** Queues a message, or drops it if the queue is full. `flush` sends it. */
  queue(message: PeerMessage): void {
    const notice = this.#commitNotice;
    this.#commitNotice = undefined;
    if (isCommitNotice(message)) {
      this.#commitNotice = message;
      this.#cancelCommitNotice ??= this.#options.clock.after(COMMIT_NOTICE_DELAY_MS, () => this.#sendCommitNotice());
      return;
    }
    if (notice && message.kind !== 'append') this.#push(notice);
    this.#push(message);
  }
  #sendCommitNotice(): void {
    this.#cancelCommitNotice = undefined;
    if (this.#commitNotice) this.#push(this.#commitNotice);
    this.#commitNotice = undefined;
    this.flush();
  }
  #push(message: PeerMessage): void {
    const bytes = estimateMessageSize(message);
    if (this.#closed || this.#queuedBytes + bytes > limits.raft_queue_bytes_max) return;
    this.#queue.push(message);
    this.#queuedBytes += bytes;
  }
  get queuedBytes(): number {
    return this.#queuedBytes;
  }
  flush(): void {
    while (this.#queue.length > 0 && this.#link?.isWritable) this.#link.write(this.#takeBatch());
    if (this.#queue.length > 0) this.#connect();
  }
  /**
   * Sets whether to keep a connection even if there is nothing to send, so that an election need not wait for a
   * handshake.
   */
  setStayConnected(staysConnected: boolean): void {
    this.#staysConnected = staysConnected;
    if (staysConnected) this.#connect();
  }
  /**
   * Called when the peer has just connected to this member: it is alive, and its current address is now first in
   * `addresses`.
   */
  handleHello(): void {
    const { addresses } = this.#options;
    if (this.#rejection || this.#closed) return;
    this.#failures = 0;
    if (this.#link && !this.#link.isAccepted && this.#link.addr !== addresses()[0]) this.#link.destroy();
    else if (this.#cancelRetry) this.#retry();
  }
  /** Replaces a stream with an earlier certificate by one that uses the current one, without interruption. */
  renew(): void {
    if (!this.#link?.isAccepted || !this.#link.isOutdated || this.#replacementLink) return;
    const replacement = this.#open(this.#link.addr, () => {
      const previous = this.#link;
      this.#replacementLink = undefined;
      this.#link = replacement;
      previous?.end();
      this.flush();
    });
    this.#replacementLink = replacement;
  }
  /** Closes the stream. Messages already written have `graceMs` to arrive. */
  async close(graceMs: Millis): Promise<void> {
    this.#closed = true;
    this.#clearQueue();
    this.#cancelRetry?.();
    this.#cancelRenewal?.();
    this.#cancelCommitNotice?.();
    this.#replacementLink?.destroy();
    const link = this.#link;
    if (!link) return;
    const ended = new Promise<void>((resolve) => (this.#onIdle = resolve));
    const cancel = this.#options.clock.after(graceMs, () => link.destroy());
    if (link.isAccepted) link.end();
    else link.destroy();
    await ended;
    cancel();
  }

  #takeBatch(): PeerMessage[] {
    let bytes = 0;
    let count = 0;
    for (const message of this.#queue) {
      if (bytes >= limits.raft_batch_bytes_max) break;
      bytes += estimateMessageSize(message);
      count++;
    }
    this.#queuedBytes -= bytes;
    if (count < this.#queue.length) return this.#queue.splice(0, count);
    const all = this.#queue;
    this.#queue = [];
    return all;
  }
  #clearQueue(): void {
    this.#queue = [];
    this.#queuedBytes = 0;
  }
  #connect(): void {
    if (this.#link || this.#cancelRetry || this.#closed) return;
    const addresses = this.#options.addresses();
    const addr = addresses[this.#failures % Math.max(1, addresses.length)];
    if (addr === undefined) return this.#scheduleRetry(RETRY_MAX_MS);
    this.#link = this.#open(addr, () => {
      this.#failures = 0;
      this.#rejection = undefined;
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
      onWritable: () => this.flush(),
      onEnd: (end) => this.#handleLinkEnd(link, end),
    });
    return link;
  }
  #handleLinkEnd(link: PeerLink, end: PeerLinkEnd): void {
    if (link === this.#replacementLink) {
      this.#replacementLink = undefined;
      this.#cancelRenewal?.();
      if (!this.#closed) this.#cancelRenewal = this.#options.clock.after(RETRY_RENEWAL_MS, () => this.renew());
    }
    if (link !== this.#link) return; // a replacement that failed, or a stream that was already replaced
    this.#link = undefined;
    this.#onIdle();
    if (this.#closed) return;
    const { id, log, onLost, onRefused } = this.#options;
    const reason = 'error' in end ? end.error.message : end.kind;
    log.debug({ peer: id, addr: link.addr, reason }, 'the stream to a raft member ended');
    this.#scheduleRetry(
      end.kind === 'refused' ? RETRY_REJECTED_MS : Math.min(RETRY_MAX_MS, RETRY_FIRST_MS * 2 ** this.#failures),
    );
    this.#failures++;
    if (end.kind === 'broken') onLost();
    if (end.kind !== 'refused') return;
    const isNewReason = end.error.code !== this.#rejection?.code;
    this.#rejection = end.error;
    if (isNewReason) onRefused(end.error);
  }
  #scheduleRetry(ms: Millis): void {
    this.#clearQueue();
    this.#cancelRetry = this.#options.clock.after(ms, () => this.#retry());
  }
  #retry(): void {
    this.#cancelRetry?.();
    this.#cancelRetry = undefined;
    if (this.#staysConnected || this.#queue.length > 0) this.#connect();
  }
}

function isCommitNotice(message: PeerMessage): boolean {
  return message.kind === 'append' && message.entries.length === 0;
}
