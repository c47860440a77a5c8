/**
 * One end of a TCP connection. A packet is a function that runs at the other end. Packets arrive in order and with a
 * delay. Those sent during a cut arrive after it, since the kernel would repeat them.
 */
import type { Cancel, Millis } from '../../../lib/clock.js';
import type { Process } from '../host/process.js';
import type { Network } from './network.js';

/** After a cut, the kernel's next attempt comes within this time. */
const RESEND: Millis = 200;

export interface SocketOptions {
  network: Network;
  owner: Process;
  from: string;
  to: string;
  /** How long a cut must last until this end gives the connection up. */
  patience: Millis;
}

export class Socket {
  /** Called once, unless the owner has ended. */
  onClose: () => void = () => undefined;
  /** Set by the handshake. */
  peer: Socket | undefined;
  readonly #options: SocketOptions;
  readonly #unwatch: Cancel;
  readonly #disown: Cancel;
  #packets: (() => void)[] = [];
  #isOpen = true;
  #isDue = false;
  /** Set during a cut. */
  #cancelGivingUp: Cancel | undefined;

  constructor(options: SocketOptions) {
    this.#options = options;
    this.#unwatch = options.network.watch(() => this.#noteCut());
    this.#disown = options.owner.holds(() => this.close());
    this.#noteCut();
  }
  get isOpen(): boolean {
    return this.#isOpen && this.#options.owner.isAlive;
  }
  /** Whether the other host has confirmed all packets. */
  get isAcknowledged(): boolean {
    return this.#packets.length === 0;
  }

  send(arrive: () => void): void {
    if (this.isOpen) this.#post(() => this.peer?.isOpen !== false && arrive());
  }
  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#disown();
    this.#post(() => {
      this.#unwatch();
      this.peer?.close();
    });
    if (this.#options.owner.isAlive) this.onClose();
  }

  #post(packet: () => void): void {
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
    for (const packet of packets) packet();
  };
  #noteCut(): void {
    const { network, from, to, patience } = this.#options;
    if (network.isCut(from, to)) {
      this.#cancelGivingUp ??= network.around.clock.after(patience, () => this.close());
    } else if (this.#cancelGivingUp) {
      this.#cancelGivingUp();
      this.#cancelGivingUp = undefined;
      this.#deliverWithin(RESEND);
    }
  }
}
