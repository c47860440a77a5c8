import { UNCONFIRMED_BYTES_MAX } from '../../protocol/terminal.js';

/** Small enough that the first chunks of a paste are acknowledged while later ones are still in transit. */
const PIECE_BYTES = 16 * 1024;

/**
 * Sends what the user types or pastes to a shell. It limits the unacknowledged bytes, so it sends no faster than the
 * shell reads.
 */
export class Keys {
  readonly #send: (base64: string) => void;
  readonly #waiting: Uint8Array[] = [];
  #room = 0;

  constructor(send: (base64: string) => void) {
    this.#send = send;
  }

  add(bytes: Uint8Array): void {
    if (bytes.length > 0) this.#waiting.push(bytes);
    this.#pass();
  }
  /** Opens the send window. Until then, input is only queued. */
  open(): void {
    this.confirm(UNCONFIRMED_BYTES_MAX);
  }
  confirm(bytes: number): void {
    this.#room += bytes;
    this.#pass();
  }

  #pass(): void {
    for (let bytes = this.#waiting[0]; bytes && this.#room > 0; bytes = this.#waiting[0]) {
      const piece = bytes.subarray(0, Math.min(this.#room, PIECE_BYTES));
      if (piece.length === bytes.length) this.#waiting.shift();
      else this.#waiting[0] = bytes.subarray(piece.length);
      this.#room -= piece.length;
      this.#send(btoa(String.fromCharCode(...piece)));
    }
  }
}

/** Converts a string in which each character stands for one byte. */
export const bytesOf = (binary: string): Uint8Array => Uint8Array.from(binary, (each) => each.charCodeAt(0));
