/**
 * One end of a TCP connection. A packet is a function that runs at the other end. Packets arrive in order and with a
 * delay. Those sent during a cut arrive after it, since the kernel would repeat them. The other kernel acknowledges a
 * packet at once, also while its process reads none.
 */
import type { Cancel, Millis } from '../../../lib/clock.js';
import type { TcpConnection } from '../../../proto/rpc/tcp-connection.js';
import type { Process } from '../host/process.js';
import type { Network } from './network.js';

/** After a cut, the kernel's next attempt comes within this time. */
const RESEND: Millis = 200;
/** By then, the kernel has repeated a packet twice without an acknowledgement. */
const RETRANSMITTED: Millis = 800;

/** How one end notices a cut while it has nothing else to send. */
export interface Keepalive {
  /** Between two pings, or probes of the kernel. */
  period: Millis;
  /** How long a cut must last until this end gives the connection up. */
  timeout: Millis;
}

export interface SocketOptions {
  network: Network;
  owner: Process;
  from: string;
  to: string;
  keepalive: Keepalive;
}

export class Socket implements TcpConnection {
  /** Called once, unless the owner has ended. */
  onClose: () => void = () => undefined;
  /** Set when the other kernel accepts the connection. */
  peer: Socket | undefined;
  readonly owner: Process;
  readonly #options: SocketOptions;
  readonly #unwatch: Cancel;
  readonly #disown: Cancel;
  #packets: (() => void)[] = [];
  /** Since when a packet or a ping has waited for its acknowledgement. */
  #unacknowledgedSince: Millis = Infinity;
  #isOpen = true;
  #isDue = false;
  #hasTimedOut = false;
  /** Set during a cut. */
  #cancelGivingUp: Cancel | undefined;

  constructor(options: SocketOptions) {
    this.#options = options;
    this.owner = options.owner;
    this.#unwatch = options.network.watch(() => this.#noteCut());
    this.#disown = options.owner.holds(() => this.destroy());
    this.#noteCut();
  }
  get isOpen(): boolean {
    return this.#isOpen && this.owner.isAlive;
  }
  get #now(): Millis {
    return this.owner.clock.monotonic();
  }

  isHostResponsive(): Promise<boolean> {
    return Promise.resolve(this.isOpen && this.#now - this.#unacknowledgedSince < RETRANSMITTED);
  }
  hasTimedOut(): boolean {
    return this.#hasTimedOut;
  }
  /** `onRead` runs in the other process, and `onAcknowledged` in this one. */
  send(onRead: () => void, onAcknowledged?: () => void): void {
    this.sendToKernel(() => {
      const { peer } = this;
      if (!peer?.isOpen) return;
      peer.owner.handle(() => peer.isOpen && onRead());
      if (onAcknowledged) this.owner.handle(onAcknowledged);
    });
  }
  /** `onArrival` runs without the other process. */
  sendToKernel(onArrival: () => void): void {
    if (this.isOpen) this.#post(onArrival);
  }
  destroy(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#disown();
    this.#post(() => {
      this.#unwatch();
      this.peer?.reset();
    });
    if (this.owner.isAlive) this.onClose();
  }
  /** The other host has closed or refused the connection. The owner first reads what has arrived before. */
  reset(): void {
    this.owner.handle(() => this.destroy());
  }

  #post(packet: () => void): void {
    this.#unacknowledgedSince = Math.min(this.#unacknowledgedSince, this.#now);
    this.#packets.push(packet);
    this.#deliverWithin(5);
  }
  #deliverWithin(ms: Millis): void {
    if (this.#isDue || this.#cancelGivingUp || this.#packets.length === 0) return;
    const { clock, dice } = this.#options.network.around;
    this.#isDue = true;
    clock.after(dice.span(0.1, ms), this.#deliver);
  }
  readonly #deliver = (): void => {
    this.#isDue = false;
    if (this.#cancelGivingUp) return;
    const packets = this.#packets;
    this.#packets = [];
    this.#unacknowledgedSince = Infinity;
    for (const packet of packets) packet();
  };
  #noteCut(): void {
    const { network, from, to, keepalive } = this.#options;
    if (network.isCut(from, to)) {
      this.#unacknowledgedSince = Math.min(this.#unacknowledgedSince, this.#now + keepalive.period);
      this.#cancelGivingUp ??= this.owner.clock.after(keepalive.timeout, () => {
        this.#hasTimedOut = true;
        this.destroy();
      });
    } else if (this.#cancelGivingUp) {
      this.#cancelGivingUp();
      this.#cancelGivingUp = undefined;
      if (this.#packets.length === 0) this.#unacknowledgedSince = Infinity;
      this.#deliverWithin(RESEND);
    }
  }
}
