import { UNCONFIRMED_BYTES_MAX } from '../../protocol/terminal.js';

/** Small enough that the first chunks of a paste are acknowledged while later ones are still in transit. */
const CHUNK_BYTES = 16 * 1024;

/**
 * Sends what the user types or pastes to a shell. It limits the unacknowledged bytes, so it sends no faster than the
 * shell reads.
 */
export class TerminalInputSender {
  readonly #send: (base64: string) => void;
  readonly #queue: Uint8Array[] = [];
  #windowBytes = 0;

  constructor(send: (base64: string) => void) {
    this.#send = send;
  }

  add(bytes: Uint8Array): void {
    if (bytes.length > 0) this.#queue.push(bytes);
    this.#flush();
  }
  /** Opens the send window. Until then, input is only queued. */
  open(): void {
    this.acknowledge(UNCONFIRMED_BYTES_MAX);
  }
  acknowledge(bytes: number): void {
    this.#windowBytes += bytes;
    this.#flush();
  }

  #flush(): void {
    for (let bytes = this.#queue[0]; bytes && this.#windowBytes > 0; bytes = this.#queue[0]) {
      const chunk = bytes.subarray(0, Math.min(this.#windowBytes, CHUNK_BYTES));
      if (chunk.length === bytes.length) this.#queue.shift();
      else this.#queue[0] = bytes.subarray(chunk.length);
      this.#windowBytes -= chunk.length;
      this.#send(btoa(String.fromCharCode(...chunk)));
    }
  }
}

/** Converts a string in which each character stands for one byte. */
export const decodeBinaryString = (binary: string): Uint8Array =>
  Uint8Array.from(binary, (character) => character.charCodeAt(0));
